package io.trivet.server.pubsub;

import io.trivet.raft.NodeId;
import io.trivet.server.bytes.GlobPattern;
import io.trivet.storage.value.Bytes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How many subscribers the other nodes have, as they have announced it. PUBLISH and PUBSUB read
/// it, and so wait for no other node (ADR 0090).
///
/// A node's table belongs to the connection over which it was announced, and ends with that. Each
/// query takes the nodes that are reachable now: messages reach no others.
///
/// Threads: any reads; a table is written by its connection's event loop. Bounded: names beyond the
/// limit are left out, and their table is then incomplete.
public final class RemoteSubscriptions {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteSubscriptions.class);

  /// What an entry takes of the heap besides its name, about.
  private static final int ENTRY_BYTES = 112;

  /// @param pattern null for a channel
  private record Entry(long subscribers, @Nullable GlobPattern pattern) {}

  private final Map<NodeId, Table> tables = new ConcurrentHashMap<>();
  private final AtomicLong heapBytes = new AtomicLong();
  private final long maxHeapBytes;

  RemoteSubscriptions(long maxHeapBytes) {
    this.maxHeapBytes = maxHeapBytes;
  }

  /// An empty table, which replaces that of a node's earlier connection.
  ///
  /// @param connection higher for a later one
  Table open(NodeId node, long connection) {
    Table table = new Table(node, connection);
    tables.merge(node, table, (old, _) -> old.connection > connection ? old : table);
    return table;
  }

  /// How many messages the other nodes deliver for one that is published to a channel.
  ///
  /// @param kind CHANNEL or SHARD
  public long receivers(ChannelKind kind, Bytes channel, Predicate<NodeId> isReachable) {
    long sum = 0;
    for (Table table : tables.values()) {
      long count = table.subscribers(kind, channel);
      count += kind == ChannelKind.CHANNEL ? table.matching(channel) : 0;
      sum += count > 0 && isReachable.test(table.node) ? count : 0;
    }
    return sum;
  }

  /// The subscribers of exactly this channel or pattern.
  public long subscribers(ChannelKind kind, Bytes name, Predicate<NodeId> isReachable) {
    return tables.values().stream()
        .filter(table -> isReachable.test(table.node))
        .mapToLong(table -> table.subscribers(kind, name))
        .sum();
  }

  /// Adds the channels or patterns that have subscribers to a set.
  public void addNames(ChannelKind kind, Predicate<NodeId> isReachable, Set<Bytes> names) {
    tables.values().stream()
        .filter(table -> isReachable.test(table.node))
        .forEach(table -> names.addAll(table.entries(kind).keySet()));
  }

  /// A node some of whose subscriptions did not fit; null if there is none.
  public @Nullable NodeId incomplete(Predicate<NodeId> isReachable) {
    return tables.values().stream()
        .filter(table -> table.isIncomplete && isReachable.test(table.node))
        .map(table -> table.node)
        .findAny()
        .orElse(null);
  }

  /// The subscriptions of one node.
  public final class Table {
    private final NodeId node;
    private final long connection;
    private final Map<Bytes, Entry> channels = new ConcurrentHashMap<>();
    private final Map<Bytes, Entry> patterns = new ConcurrentHashMap<>();
    private final Map<Bytes, Entry> shardChannels = new ConcurrentHashMap<>();
    private long ownBytes;
    private volatile boolean isIncomplete;

    /// The memory of all tables when this one became incomplete.
    private long fullBytes;

    private Table(NodeId node, long connection) {
      this.node = node;
      this.connection = connection;
    }

    /// Records the present number of subscribers, which may be 0.
    public void put(ChannelKind kind, Bytes name, long subscribers) {
      Map<Bytes, Entry> entries = entries(kind);
      Entry old = entries.get(name);
      boolean isPattern = kind == ChannelKind.PATTERN;
      long bytes = ENTRY_BYTES + name.length() + (isPattern ? GlobPattern.heapBytes(name) : 0L);
      if (subscribers == 0) {
        count(entries.remove(name) == null ? 0 : -bytes);
      } else if (old != null) {
        entries.put(name, new Entry(subscribers, old.pattern()));
      } else if (heapBytes.get() + bytes <= maxHeapBytes) {
        entries.put(name, new Entry(subscribers, isPattern ? GlobPattern.of(name) : null));
        count(bytes);
      } else if (!isIncomplete) {
        isIncomplete = true;
        fullBytes = heapBytes.get();
        LOG.warn(
            "too many subscriptions on other nodes; PUBLISH counts too few and PUBSUB fails until"
                + " there are fewer. Enlarge the heap node={} limitBytes={}",
            node,
            maxHeapBytes);
      }
    }

    /// Whether the node should announce everything again, because what was left out may fit now.
    public boolean needsRefresh() {
      return isIncomplete && heapBytes.get() < fullBytes / 2;
    }

    private void count(long moreBytes) {
      ownBytes += moreBytes;
      heapBytes.addAndGet(moreBytes);
    }

    private long subscribers(ChannelKind kind, Bytes name) {
      Entry entry = entries(kind).get(name);
      return entry == null ? 0 : entry.subscribers();
    }

    private long matching(Bytes channel) {
      long sum = 0;
      if (!patterns.isEmpty()) {
        for (Entry entry : patterns.values()) {
          GlobPattern pattern = entry.pattern();
          sum += pattern != null && pattern.matches(channel) ? entry.subscribers() : 0;
        }
      }
      return sum;
    }

    private Map<Bytes, Entry> entries(ChannelKind kind) {
      return switch (kind) {
        case CHANNEL -> channels;
        case PATTERN -> patterns;
        case SHARD -> shardChannels;
      };
    }

    /// The connection has ended.
    void close() {
      tables.remove(node, this);
      count(-ownBytes);
    }
  }
}
