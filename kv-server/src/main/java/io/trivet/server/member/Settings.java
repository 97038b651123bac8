package io.trivet.server.member;

import io.netty.util.NetUtil;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.KeyspaceOptions;
import io.trivet.server.config.MaxMemoryPolicy;
import io.trivet.server.config.MemoryOptions;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.Option;
import io.trivet.server.config.TieringOptions;
import io.trivet.server.config.Transport;
import io.trivet.server.net.ConnectionLimits;
import io.trivet.server.net.IoTransport;
import io.trivet.server.net.ListenAddress;
import io.trivet.server.resp.RequestLimits;
import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.cold.ReaderThreads;
import io.trivet.storage.keyspace.AccessClock;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.upkeep.EvictionPolicy;
import io.trivet.storage.upkeep.HousekeepingOptions;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.Idempotency;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the parts need, read from the configuration.
public final class Settings {

  private static final Logger LOG = LoggerFactory.getLogger(Settings.class);

  private static final int MS_PER_SECOND = 1_000;

  /// Segments of the log that a volume can hold at least; two are always there.
  private static final int SEGMENTS = 16;

  private static final long SMALLEST_SEGMENT_BYTES = 1 << 20;

  /// With `persistence none` the segments are in memory and hold the backlog, so the ring is small.
  private static final int VOLATILE_RING_BYTES = 8 << 20;

  private static final int VOLATILE_SEGMENT_BYTES = 4 << 20;

  private Settings() {}

  static StorageOptions storage(Config config, Shares.Share share, MemoryBudget memory) {
    long segmentBytes =
        volume(config).atMost(config.get(DurabilityOptions.WAL_SEGMENT_SIZE), SEGMENTS);
    LogOptions log =
        LogOptions.defaults()
            .withRingBytes((int) share.logRingBytes())
            .withSegmentBytes((int) Math.max(SMALLEST_SEGMENT_BYTES, segmentBytes))
            .withRetainedBytes(retainedLogBytes(config, share))
            .withForceTruncate(config.get(DurabilityOptions.FORCE_TRUNCATE_LOG))
            .withSyncPolicy(syncPolicy(config));
    if (DurabilityOptions.isVolatile(config)) {
      log =
          log.withRingBytes(Math.min(log.ringBytes(), VOLATILE_RING_BYTES))
              .withSegmentBytes(Math.min(log.ringBytes() / 2, VOLATILE_SEGMENT_BYTES));
    }
    ThreadCounts threads = ThreadCounts.ofMachine(share.copies());
    RocksOptions rocks =
        RocksOptions.defaults()
            .withCache(share.cache())
            .withWriteBufferBytes(share.writeBufferBytes())
            .withBackgroundJobs(threads.rocksJobs())
            .withOpenFiles(share.openFiles());
    return StorageOptions.defaults()
        .withDatabases(config.get(KeyspaceOptions.DATABASES))
        .withLog(log)
        .withCheckpoint(checkpoint(config, share))
        .withRocks(rocks)
        .withColdReadThreads(coldReaders(config, threads))
        .withMaxMemoryBytes(config.get(MemoryOptions.MAXMEMORY))
        .withStageThreads(threads.stageThreads())
        .withMemory(memory)
        .withEncodingLimits(encodingLimits(config));
  }

  /// The default follows the machine and the disk; any other number is taken as it is.
  private static ReaderThreads coldReaders(Config config, ThreadCounts threads) {
    int count = config.get(DurabilityOptions.COLD_READ_THREADS);
    return count == DurabilityOptions.COLD_READ_THREADS.defaultValue()
        ? threads.coldReaders()
        : ReaderThreads.fixed(count);
  }

  /// Log that is kept for standbys: at most a quarter of the volume, and half of it for all copies.
  /// In memory it is at most `log-ring-size`, and a single node keeps none.
  static long retainedLogBytes(Config config, Shares.Share share) {
    if (DurabilityOptions.isVolatile(config)) {
      long keptBytes = Math.min(config.get(DurabilityOptions.WAL_KEEP_SIZE), share.logRingBytes());
      return isMember(config) ? keptBytes : 0;
    }
    int parts = Math.max(4, 2 * share.copies()) * (isTiered(config) ? 8 : 1);
    return volume(config).atMost(config.get(DurabilityOptions.WAL_KEEP_SIZE), parts);
  }

  /// Free space below which writes are refused: at most an eighth of the volume. Tiering keeps
  /// more, because it frees space only by rewriting files.
  public static long diskReserveBytes(Config config) {
    long wanted = config.get(DurabilityOptions.DISK_RESERVE_SIZE);
    if (isTiered(config) && wanted == DurabilityOptions.DISK_RESERVE_SIZE.defaultValue()) {
      return volume(config).atMost(4 * wanted, 4);
    }
    return volume(config).atMost(wanted, 8);
  }

  private static boolean isTiered(Config config) {
    return !TieringOptions.location(config).isEmpty();
  }

  private static Volume volume(Config config) {
    return Volume.of(config.get(DurabilityOptions.DIR));
  }

  /// The log that waits for a checkpoint takes at most an eighth of the volume, and a quarter of it
  /// for all copies.
  static CheckpointOptions checkpoint(Config config, Shares.Share share) {
    CheckpointOptions defaults = CheckpointOptions.defaults();
    if (DurabilityOptions.isVolatile(config)) {
      return defaults.withIntervalMs(MS_PER_SECOND); // it only frees memory, and costs nothing
    }
    return defaults
        .withRedoBytes(
            volume(config)
                .atMost(
                    defaults.redoBytes(),
                    Math.max(8, 4 * share.copies()) * (isTiered(config) ? 2 : 1)))
        .withIntervalMs(config.get(DurabilityOptions.CHECKPOINT_INTERVAL_MS));
  }

  /// Event loops: what is configured, or by `auto` one for each processor but one, which is left to
  /// the log, the checkpoint and the collector (docs/internals/performance.md).
  public static int eventLoops(Config config) {
    int threads = config.get(NetworkOptions.IO_THREADS);
    return threads > 0 ? threads : Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
  }

  /// How sockets are driven. Connections between members change their event loop, and Netty does
  /// not go on reading those of io_uring then.
  ///
  /// @throws IOException if the transport that is asked for does not work here; the message says
  ///   what to change
  public static IoTransport transport(Config config) throws IOException {
    Transport wanted = config.get(NetworkOptions.TRANSPORT);
    if (wanted == Transport.IO_URING && isMember(config)) {
      IoTransport nextBest = IoTransport.of(Transport.AUTO);
      LOG.warn("transport={} because io_uring is supported only on single nodes", nextBest.name());
      return nextBest;
    }
    try {
      return IoTransport.of(wanted);
    } catch (IllegalStateException e) {
      throw new IOException(
          "transport: " + e.getMessage() + " on this machine: " + e.getCause() + "; use auto", e);
    }
  }

  static boolean isMember(Config config) {
    return config.get(ClusterOptions.CLUSTER_ENABLED) || GroupSettings.of(config) != null;
  }

  static SyncPolicy syncPolicy(Config config) {
    return switch (config.get(DurabilityOptions.APPENDFSYNC)) {
      case ALWAYS -> SyncPolicy.ALWAYS;
      case EVERYSEC -> SyncPolicy.EVERYSEC;
      case NO -> SyncPolicy.NO;
    };
  }

  static ConnectionLimits connectionLimits(Config config) {
    return new ConnectionLimits(
        RequestLimits.withWordBytes(toInt(config, NetworkOptions.PROTO_MAX_BULK_LEN)),
        config.get(NetworkOptions.CLIENT_QUERY_BUFFER_LIMIT),
        config.get(NetworkOptions.TCP_KEEPALIVE),
        config.get(NetworkOptions.MAX_CLIENTS));
  }

  static HousekeepingOptions housekeeping(Config config) {
    return new HousekeepingOptions(
        config.get(MemoryOptions.MAXMEMORY),
        evictionPolicy(
            isTiered(config)
                ? MaxMemoryPolicy.NOEVICTION
                : config.get(MemoryOptions.MAXMEMORY_POLICY)),
        config.get(MemoryOptions.MAXMEMORY_SAMPLES),
        Math.max(1, MS_PER_SECOND / config.get(MemoryOptions.HZ)),
        config.get(MemoryOptions.ACTIVE_EXPIRE_EFFORT));
  }

  /// Has accesses counted as the policy needs it: how recently, or how often.
  static void countAccess(Config config, AccessClock clock) {
    clock.countFrequency(
        evictionPolicy(config.get(MemoryOptions.MAXMEMORY_POLICY)).countsFrequency(),
        config.get(MemoryOptions.LFU_LOG_FACTOR),
        config.get(MemoryOptions.LFU_DECAY_TIME));
  }

  private static EvictionPolicy evictionPolicy(MaxMemoryPolicy policy) {
    return switch (policy) {
      case VOLATILE_LRU -> EvictionPolicy.VOLATILE_LRU;
      case VOLATILE_LFU -> EvictionPolicy.VOLATILE_LFU;
      case VOLATILE_RANDOM -> EvictionPolicy.VOLATILE_RANDOM;
      case VOLATILE_TTL -> EvictionPolicy.VOLATILE_TTL;
      case ALLKEYS_LRU -> EvictionPolicy.ALLKEYS_LRU;
      case ALLKEYS_LFU -> EvictionPolicy.ALLKEYS_LFU;
      case ALLKEYS_RANDOM -> EvictionPolicy.ALLKEYS_RANDOM;
      case NOEVICTION -> EvictionPolicy.NOEVICTION;
    };
  }

  /// Looks whether the port of clients could be had now.
  ///
  /// @throws IOException if not, on an address that is not optional
  public static void requireFreePort(Config config) throws IOException {
    requireFreePort(config, NetworkOptions.mainPort(config));
  }

  /// The same for another port on the addresses of `bind`.
  public static void requireFreePort(Config config, int port) throws IOException {
    for (ListenAddress each : addresses(config.get(NetworkOptions.BIND), port, "bind")) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.bind(each.address());
      } catch (IOException e) {
        if (!each.isOptional()) {
          throw new IOException(
              "cannot listen on %s: %s; change port or bind"
                  .formatted(NetUtil.toSocketAddressString(each.address()), e.getMessage()),
              e);
        }
      }
    }
  }

  /// Where a node of a cluster listens for the others: on all addresses of its clients, for any of
  /// them may be the one in the map.
  ///
  /// @throws IOException if one is no address of any machine
  public static List<InetSocketAddress> peerAddresses(Config config, int port) throws IOException {
    List<InetSocketAddress> here = new ArrayList<>();
    for (ListenAddress each : addresses(config.get(NetworkOptions.BIND), port, "bind")) {
      if (!each.isOptional() || isHere(each.address().getAddress())) {
        here.add(each.address());
      }
    }
    return here.stream()
        .filter(each -> each.getAddress().isAnyLocalAddress())
        .findFirst()
        .map(List::of)
        .orElse(here);
  }

  private static boolean isHere(InetAddress address) throws IOException {
    InetAddress one = isEverything(address) ? address("::1") : address;
    return address.equals(address("*")) || NetworkInterface.getByInetAddress(one) != null;
  }

  /// The addresses to listen on: `*` is every IPv4 and `::*` every IPv6 address.
  ///
  /// @throws IOException if a word is no address of any machine; the message names `directive`
  public static List<ListenAddress> addresses(List<String> words, int port, String directive)
      throws IOException {
    List<ListenAddress> addresses = new ArrayList<>();
    for (String word : words) {
      boolean isOptional = word.startsWith("-");
      String host = isOptional ? word.substring(1) : word;
      try {
        addresses.add(new ListenAddress(new InetSocketAddress(address(host), port), isOptional));
      } catch (UnknownHostException e) {
        if (!isOptional) {
          throw new IOException(directive + ": " + host + " is no address of this machine", e);
        }
      }
    }
    addresses.sort(Comparator.comparing(each -> !isEverything(each.address().getAddress())));
    return addresses;
  }

  /// Whether it is `::*`, which goes first: it takes `*` in.
  private static boolean isEverything(InetAddress address) {
    return address.isAnyLocalAddress() && address instanceof Inet6Address;
  }

  private static InetAddress address(String host) throws UnknownHostException {
    return switch (host) {
      case "*" -> InetAddress.getByName("0.0.0.0");
      case "::*" -> InetAddress.getByName("::");
      default -> InetAddress.getByName(host);
    };
  }

  /// The limits up to which collections stay packed.
  static EncodingLimits encodingLimits(Config config) {
    return new EncodingLimits(
        toInt(config, KeyspaceOptions.HASH_MAX_LISTPACK_ENTRIES),
        toInt(config, KeyspaceOptions.HASH_MAX_LISTPACK_VALUE),
        config.get(KeyspaceOptions.LIST_MAX_LISTPACK_SIZE),
        toInt(config, KeyspaceOptions.SET_MAX_INTSET_ENTRIES),
        toInt(config, KeyspaceOptions.SET_MAX_LISTPACK_ENTRIES),
        toInt(config, KeyspaceOptions.SET_MAX_LISTPACK_VALUE),
        toInt(config, KeyspaceOptions.ZSET_MAX_LISTPACK_ENTRIES),
        toInt(config, KeyspaceOptions.ZSET_MAX_LISTPACK_VALUE),
        toInt(config, KeyspaceOptions.HLL_SPARSE_MAX_BYTES),
        toInt(config, KeyspaceOptions.STREAM_NODE_MAX_ENTRIES),
        toInt(config, KeyspaceOptions.STREAM_NODE_MAX_BYTES));
  }

  /// The settings for idempotent producers of a stream that has none of its own.
  static Idempotency idempotencyDefaults(Config config) {
    return new Idempotency(
        config.get(KeyspaceOptions.STREAM_IDMP_DURATION),
        config.get(KeyspaceOptions.STREAM_IDMP_MAXSIZE),
        0,
        0);
  }

  private static int toInt(Config config, Option<Long> option) {
    return (int) Math.min(Integer.MAX_VALUE, config.get(option));
  }
}
