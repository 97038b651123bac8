package io.trivet.server.link.runner;

import io.trivet.server.link.KeyOwnership;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.MirrorConnection;
import io.trivet.server.link.MirrorFields;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The primaries of a node, group or cluster, with one connection to each.
public final class LinkSite implements Closeable {
  private final String name;
  private final SortedMap<Integer, MirrorConnection.Factory> primaries;
  private final RandomGenerator random;
  private final Map<Integer, MirrorConnection> connections = new TreeMap<>();

  /// @param name for messages
  /// @param primaries by [ShardPosition#numberOf]
  /// @param random draws tokens and epochs
  public LinkSite(
      String name, SortedMap<Integer, MirrorConnection.Factory> primaries, RandomGenerator random) {
    this.name = name;
    this.primaries = primaries;
    this.random = random;
  }

  public String name() {
    return name;
  }

  public SortedMap<Integer, MirrorConnection.Factory> primaries() {
    return primaries;
  }

  /// A random id other than 0.
  public long newId() {
    return random.nextLong(1, Long.MAX_VALUE);
  }

  /// The report of each shard.
  ///
  /// @throws IOException also while a split or a change of rules is in progress
  public List<LinkReport> reports() throws IOException {
    for (int shard : primaries.keySet()) {
      send(shard, new LinkRequest.Report());
    }
    List<LinkReport> reports = receiveAll();
    if (!KeyOwnership.coverAllSlots(reports.stream().map(each -> each.keys().slots()))
        || reports.stream().map(each -> each.keys().rules()).distinct().count() > 1) {
      throw new IOException(name + " is splitting a shard or changing its placement rules");
    }
    return reports;
  }

  void send(int shard, LinkRequest request) throws IOException {
    connection(shard).send(request);
  }

  /// The reply of each shard, all of which have one request in flight.
  List<LinkReport> receiveAll() throws IOException {
    List<LinkReport> reports = new ArrayList<>();
    for (int shard : primaries.keySet()) {
      reports.add(MirrorFields.decode(connection(shard).receive().getFirst(), LinkReport::read));
      if (reports.getLast().shard() != shard) {
        throw new IOException(name + " has moved the port of shard " + shard);
      }
    }
    return reports;
  }

  List<Bytes> call(int shard, LinkRequest request) throws IOException {
    send(shard, request);
    return connection(shard).receive();
  }

  private MirrorConnection connection(int shard) throws IOException {
    MirrorConnection open = connections.get(shard);
    if (open == null) {
      open = Objects.requireNonNull(primaries.get(shard)).connect();
      connections.put(shard, open);
    }
    return open;
  }

  @Override
  public void close() throws IOException {
    for (MirrorConnection connection : connections.values()) {
      connection.close();
    }
  }
}
