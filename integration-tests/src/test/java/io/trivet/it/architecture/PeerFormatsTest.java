package io.trivet.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.PeerVersions;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Whoever adds something that one node writes and another one reads is sent to ADR-0028.
final class PeerFormatsTest {
  private static final int PEER_VERSION = 4;

  /// How many alternatives each type has in that version.
  private static final Map<String, Integer> ALTERNATIVES =
      Map.ofEntries(
          Map.entry("storage.effect.EffectType", 30),
          Map.entry("storage.key.RecordKind", 20),
          Map.entry("storage.value.StreamChange", 15),
          Map.entry("storage.value.ValueType", 6),
          Map.entry("raft.Proposal", 15),
          Map.entry("raft.RosterChange", 10),
          Map.entry("raft.peer.HandshakeMessage", 4),
          Map.entry("raft.jraft.RpcMessageType", 16),
          Map.entry("raft.jraft.JoinRequest", 7),
          Map.entry("server.crossshard.protocol.TransactionMessage", 14),
          Map.entry("server.crossshard.protocol.TransactionRecord", 3),
          Map.entry("server.crossshard.protocol.Refusal", 8),
          Map.entry("server.replication.LinkMessage", 26),
          Map.entry("server.replication.LinkRefusal", 7),
          Map.entry("server.cluster.leader.ControlMessage", 4),
          Map.entry("server.cluster.TalkMessage", 12));

  @Test
  void whatAnOlderNodeCannotReadComesWithANewPeerVersion() throws ClassNotFoundException {
    Map<String, Integer> found = new TreeMap<>();
    for (String name : ALTERNATIVES.keySet()) {
      Class<?> type = Class.forName("io.trivet." + name);
      found.put(
          name, (type.isEnum() ? type.getEnumConstants() : type.getPermittedSubclasses()).length);
    }
    assertThat(found)
        .as(
            "see 'Something that an older node cannot read' in docs/internals/extending.md; then correct this table")
        .isEqualTo(new TreeMap<>(ALTERNATIVES));
    assertThat(PeerVersions.KNOWN.newest()).isEqualTo(PEER_VERSION);
  }
}
