package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A node that takes part in a conversion, as it was when it was asked.
///
/// @param fields of CLUSTER CONVERSION, by name
/// @param map that it runs with or is prepared for; null if there is none
record ConversionNode(ClientPort port, Map<String, List<String>> fields, @Nullable ClusterMap map) {
  /// Longer than a busy disk takes to sync a page.
  private static final int TIMEOUT_MS = 10_000;

  /// Asks a node.
  ///
  /// @param idIfUnnamed the `node-id` that a single node without one is to get
  /// @throws IOException if it does not answer, or is too old
  static ConversionNode ask(ClientPort port, NodeId idIfUnnamed) throws IOException {
    RespValue reply = port.call(TIMEOUT_MS, "CLUSTER", "CONVERSION", idIfUnnamed.text());
    if (!(reply instanceof RespValue.Array(List<RespValue> items))) {
      String answer = reply instanceof RespValue.Failure(String message) ? message : reply.text();
      throw new IOException(
          ("%s cannot take part in a conversion: it answers '%s'. If it runs an earlier release,"
                  + " upgrade it first; to copy from Redis, use kv import")
              .formatted(port.address(), answer));
    }
    Map<String, List<String>> fields = new HashMap<>();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      fields
          .computeIfAbsent(items.get(i).text(), _ -> new ArrayList<>())
          .add(items.get(i + 1).text());
    }
    ConversionNode node = new ConversionNode(port, fields, null);
    return new ConversionNode(
        port, fields, node.isClusterNode() ? Founder.map(port) : node.prepared());
  }

  private @Nullable ClusterMap prepared() throws IOException {
    try {
      return field("prepared").isEmpty() ? null : MapText.decode(field("prepared"));
    } catch (MalformedMapException e) {
      throw new IOException(this + " is prepared with an unreadable map: " + e.getMessage(), e);
    }
  }

  /// The first value of a field; empty if there is none.
  String field(String name) {
    return all(name).isEmpty() ? "" : all(name).getFirst();
  }

  /// All values of a field.
  List<String> all(String name) {
    return fields.getOrDefault(name, List.of());
  }

  /// A numeric field; 0 if there is none.
  long number(String name) {
    return field(name).matches("\\d{1,18}") ? Long.parseLong(field(name)) : 0;
  }

  NodeId id() {
    return new NodeId(field("id"));
  }

  /// Whether it runs with `cluster-enabled yes`.
  boolean isClusterNode() {
    return field("kind").equals("cluster");
  }

  /// Whether it runs as a member of a standalone group.
  boolean isGroupMember() {
    return field("kind").equals("group");
  }

  /// The settings that it would have a new map carry, by name.
  Map<String, String> settings() {
    Map<String, String> settings = new TreeMap<>();
    for (String line : all("setting")) {
      String[] words = line.split(" ", 2);
      settings.put(words[0], words.length == 2 ? words[1] : "");
    }
    return settings;
  }

  /// Has its next start with `cluster-enabled yes` convert its directory.
  void prepare(ClusterMap first) throws IOException {
    require(port.call(TIMEOUT_MS, "CLUSTER", "PREPARE-CONVERSION", MapText.encode(first)));
  }

  /// Undoes [#prepare]; a new node forgets its map at its next start.
  void cancel() throws IOException {
    require(port.call(TIMEOUT_MS, "CLUSTER", "CANCEL-CONVERSION"));
  }

  /// Shuts it down, without waiting for the end of its process.
  void stop() throws IOException {
    RespValue reply;
    try {
      reply = port.call(TIMEOUT_MS, "SHUTDOWN", "NOSAVE", "NOW");
    } catch (IOException closed) {
      return; // success has no reply
    }
    require(reply);
  }

  private void require(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(this + " answers: " + message);
    }
  }

  /// Its name and address. The fields have password hashes, which are for no message.
  @Override
  public String toString() {
    return field("id") + " (" + port.address() + ")";
  }
}
