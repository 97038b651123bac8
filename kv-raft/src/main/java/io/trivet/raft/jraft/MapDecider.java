package io.trivet.raft.jraft;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapMachine;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapText;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keepers decide on the cluster's map. Persistent: never change, never reuse.
///
/// A proposal and a snapshot are a [MapText] in UTF-8; a snapshot from before the first map is
/// empty.
///
/// @param known the newest map that this node has, from the quorum or by gossip
record MapDecider(Supplier<ClusterMap> known) implements Decider<ClusterMap, MapOutcome> {

  /// Before the first map.
  static final ClusterMap NONE =
      new ClusterMap("", 0, List.of(), List.of(), List.of(), new TreeMap<>());

  /// Of a map in a [SealedFile].
  static final int FILE_KIND = 6;

  @Override
  public ClusterMap first() {
    return NONE;
  }

  @Override
  public long version(ClusterMap map) {
    return map.version();
  }

  @Override
  public MapOutcome decide(ClusterMap map, byte[] proposal) throws MalformedMapException {
    ClusterMap next = read(proposal);
    String refusal = MapMachine.refusal(map.equals(NONE) ? null : map, next);
    return refusal == null ? new MapOutcome.Committed(next) : new MapOutcome.Refused(refusal);
  }

  @Override
  public @Nullable ClusterMap made(MapOutcome outcome) {
    return outcome instanceof MapOutcome.Committed(ClusterMap map) ? map : null;
  }

  @Override
  public MapOutcome unknown() {
    return new MapOutcome.Unknown();
  }

  @Override
  public ClusterMap rebuilt(ClusterMap last) {
    ClusterMap heard = known.get();
    return (heard.version() > last.version() ? heard : last).recovered();
  }

  @Override
  public @Nullable TargetMembers target(ClusterMap map) {
    return map.isElastic()
        ? new TargetMembers(0, new MemberSet(members(map, map.wantedKeepers()), List.of()))
        : null;
  }

  /// Nodes of a map as members of its quorum, with generation 0.
  static List<PeerAddress> members(ClusterMap map, List<NodeId> keepers) {
    return keepers.stream()
        .map(keeper -> PeerAddress.of(Objects.requireNonNull(map.node(keeper)).peer(), true))
        .toList();
  }

  @Override
  public int fileKind() {
    return FILE_KIND;
  }

  @Override
  public byte[] encode(ClusterMap map) {
    return map.equals(NONE) ? new byte[0] : write(map);
  }

  @Override
  public ClusterMap decode(byte[] bytes) throws MalformedMapException {
    return bytes.length == 0 ? NONE : read(bytes);
  }

  /// A map as it stands in the log and in files.
  static byte[] write(ClusterMap map) {
    return MapText.encode(map).getBytes(StandardCharsets.UTF_8);
  }

  /// Reads what write() wrote.
  static ClusterMap read(byte[] text) throws MalformedMapException {
    return MapText.decode(new String(text, StandardCharsets.UTF_8));
  }
}
