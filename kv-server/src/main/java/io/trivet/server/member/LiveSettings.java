package io.trivet.server.member;

import io.trivet.server.config.BackupOptions;
import io.trivet.server.config.BadValueException;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.KeyspaceOptions;
import io.trivet.server.config.MemoryOptions;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.Option;
import io.trivet.server.config.Setting;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.net.ConnectionLimits;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StoreLimits;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the parts of a member at what its configuration says while it runs: CONFIG SET.
///
/// Threads: made by one; observers are told by the thread that changes the configuration.
public final class LiveSettings {

  private static final Logger LOG = LoggerFactory.getLogger(LiveSettings.class);

  private final Config config;
  private volatile ConnectionLimits connectionLimits;

  LiveSettings(Config config) {
    this.config = config;
    this.connectionLimits = Settings.connectionLimits(config);
    for (Option<?> option :
        List.of(
            NetworkOptions.PROTO_MAX_BULK_LEN,
            NetworkOptions.CLIENT_QUERY_BUFFER_LIMIT,
            NetworkOptions.TCP_KEEPALIVE,
            NetworkOptions.MAX_CLIENTS)) {
      follow(option, () -> connectionLimits = Settings.connectionLimits(config));
    }
    config.observe(
        NetworkOptions.MAX_CLIENTS, clients -> requireDescriptors(clients, mostClients()));
    config.observe(
        TlsOptions.TLS_PORT,
        _ -> {
          throw new BadValueException("change it in the configuration file, and start again");
        });
  }

  /// Lowers maxclients to what the process has file descriptors for.
  public static void fitMaxClients(Config config) throws IOException {
    DescriptorLimit limit = DescriptorLimit.ofProcess();
    lowerMaxClients(config, limit.clients(), limit.files());
  }

  /// Lowers maxclients if it is above what so many files allow, with a warning.
  static void lowerMaxClients(Config config, long possible, long files) {
    long wanted = config.get(NetworkOptions.MAX_CLIENTS);
    if (wanted > possible) {
      LOG.warn(
          "maxclients lowered from {} to {} because ulimit -n is {}. Raise that limit to"
              + " allow more clients",
          wanted,
          possible,
          files);
      set(config, List.of(new Setting("maxclients", Long.toString(possible))));
    }
  }

  /// Changes options as this member wants them, not as a client asks.
  void set(List<Setting> settings) {
    set(config, settings);
  }

  /// The same for any configuration.
  static void set(Config config, List<Setting> settings) {
    try {
      config.set(settings, ConfigAccess.LOCAL);
    } catch (ConfigSetException e) {
      throw new IllegalStateException("refused here: " + settings, e);
    }
  }

  /// What connections are held to now. One volatile read.
  ConnectionLimits connectionLimits() {
    return connectionLimits;
  }

  /// Brings storage, which has been started, to the configuration, and keeps it there.
  public void apply(Storage storage, Shares shares) {
    for (Option<?> option :
        List.of(
            MemoryOptions.MAXMEMORY,
            MemoryOptions.MAXMEMORY_POLICY,
            MemoryOptions.MAXMEMORY_SAMPLES,
            MemoryOptions.HZ,
            MemoryOptions.ACTIVE_EXPIRE_EFFORT)) {
      follow(option, () -> storage.housekeeping(Settings.housekeeping(config)));
    }
    for (Option<?> option :
        List.of(
            MemoryOptions.MAXMEMORY_POLICY,
            MemoryOptions.LFU_LOG_FACTOR,
            MemoryOptions.LFU_DECAY_TIME)) {
      follow(option, () -> Settings.countAccess(config, storage.keyspace().accessClock()));
    }
    for (Option<?> option :
        List.of(
            KeyspaceOptions.HASH_MAX_LISTPACK_ENTRIES,
            KeyspaceOptions.HASH_MAX_LISTPACK_VALUE,
            KeyspaceOptions.HLL_SPARSE_MAX_BYTES,
            KeyspaceOptions.LIST_MAX_LISTPACK_SIZE,
            KeyspaceOptions.SET_MAX_INTSET_ENTRIES,
            KeyspaceOptions.SET_MAX_LISTPACK_ENTRIES,
            KeyspaceOptions.SET_MAX_LISTPACK_VALUE,
            KeyspaceOptions.ZSET_MAX_LISTPACK_ENTRIES,
            KeyspaceOptions.ZSET_MAX_LISTPACK_VALUE,
            KeyspaceOptions.STREAM_NODE_MAX_ENTRIES,
            KeyspaceOptions.STREAM_NODE_MAX_BYTES)) {
      follow(option, () -> storage.keyspace().limits(Settings.encodingLimits(config)));
    }
    for (Option<?> option :
        List.of(KeyspaceOptions.STREAM_IDMP_DURATION, KeyspaceOptions.STREAM_IDMP_MAXSIZE)) {
      follow(
          option,
          () -> storage.keyspace().idempotencyDefaults(Settings.idempotencyDefaults(config)));
    }
    follow(
        DurabilityOptions.APPENDFSYNC,
        () -> storage.log().setSyncPolicy(Settings.syncPolicy(config)));
    follow(
        DurabilityOptions.WAL_KEEP_SIZE,
        () -> storage.log().retainedBytes(Settings.retainedLogBytes(config, shares.share())));
    follow(
        BackupOptions.MIRROR_KEEP_SIZE,
        () -> storage.linkRetention().maxBytes(config.get(BackupOptions.MIRROR_KEEP_SIZE)));
    follow(
        DurabilityOptions.DISK_RESERVE_SIZE,
        () -> storage.diskReserve().bytes(Settings.diskReserveBytes(config)));
    follow(
        DurabilityOptions.CHECKPOINT_INTERVAL_MS,
        () -> storage.checkpointOptions(Settings.checkpoint(config, shares.share())));
  }

  /// Brings storage, which has been started, to another share of the node.
  void resize(Storage storage, Shares.Share share) {
    storage.log().retainedBytes(Settings.retainedLogBytes(config, share));
    storage.checkpointOptions(Settings.checkpoint(config, share));
    try {
      new StoreLimits(share.writeBufferBytes(), share.openFiles()).applyTo(storage);
    } catch (IOException e) {
      LOG.warn(
          "cannot resize RocksDB's write buffer and open files; they may keep their sizes until"
              + " this copy restarts dir={} reason={}",
          config.get(DurabilityOptions.DIR),
          e.getMessage());
    }
  }

  /// Does something now and whenever an option has changed.
  private <T> void follow(Option<T> option, Runnable action) {
    action.run();
    config.observe(option, value -> action.run());
  }

  /// Refuses more clients than there are file descriptors for.
  static void requireDescriptors(long clients, long possible) throws BadValueException {
    if (clients > possible) {
      throw new BadValueException(
          "The operating system is not able to handle the specified number of clients, try with "
              + possible);
    }
  }

  private static long mostClients() throws BadValueException {
    try {
      return DescriptorLimit.ofProcess().clients();
    } catch (IOException tooFew) {
      throw new BadValueException(String.valueOf(tooFew.getMessage()));
    }
  }
}
