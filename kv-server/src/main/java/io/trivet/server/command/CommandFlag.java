package io.trivet.server.command;

/// What session and dispatcher have to know of a command. COMMAND INFO shows those that Redis has
/// and tells of.
public enum CommandFlag {
  /// Changes keys.
  WRITE("write"),
  /// Reads keys and changes none.
  READONLY("readonly"),
  /// Refused when memory is used up.
  DENY_OOM("denyoom"),
  /// Administrative.
  ADMIN("admin"),
  /// Belongs to publishing and subscribing.
  PUBSUB("pubsub"),
  /// Refused inside scripts.
  NOSCRIPT("noscript"),
  /// May park its connection.
  BLOCKING("blocking"),
  /// Allowed while the data set is being loaded.
  LOADING("loading"),
  /// Allowed on a standby whose data are stale.
  STALE("stale"),
  /// Not shown by MONITOR.
  SKIP_MONITOR("skip_monitor"),
  /// Not shown by SLOWLOG.
  SKIP_SLOWLOG("skip_slowlog"),
  /// Served for a slot that is being imported, as if ASKING had come before.
  ASKING("asking"),
  /// Takes constant or logarithmic time.
  FAST("fast"),
  /// Allowed before authentication.
  NO_AUTH("no_auth"),
  /// Allowed before authentication to a client of Sentinel, which looks for the primary.
  SENTINEL,
  /// May send effects although it is not marked as a write.
  MAY_REPLICATE,
  /// Its counted keys may be none.
  NO_MANDATORY_KEYS("no_mandatory_keys"),
  /// Off unless the configuration allows it.
  PROTECTED,
  /// Refused while a replica loads asynchronously.
  NO_ASYNC_LOADING("no_async_loading"),
  /// Refused inside MULTI.
  NO_MULTI("no_multi"),
  /// Derived, never declared: its keys are not all at fixed places.
  MOVABLE_KEYS("movablekeys"),
  /// Allowed while a script has been running too long.
  ALLOW_BUSY("allow_busy"),
  /// Refused while a script has been running too long, although it needs nothing that the script
  /// holds: clients find out by it.
  TELLS_BUSY,
  /// Needs the function libraries, whose slot is locked with those of its keys.
  USES_LIBRARIES,
  /// Its first argument is the text of a script, which is known from then on.
  BRINGS_SCRIPT,
  /// Names scripts by their SHA-1: in its first argument, a subcommand in all.
  NAMES_SCRIPTS,
  /// Empties the cache of scripts.
  FORGETS_SCRIPTS,
  /// Executed at once inside MULTI, where others are queued.
  NOT_QUEUED,
  /// Allowed to a RESP2 client that listens to channels: its reply can be told from messages.
  WHILE_SUBSCRIBED,
  /// Does the same in a transaction whichever session of the cluster executes that.
  ANY_SESSION,
  /// Uses no data, and changes at most the names of its client, so its transaction can restart.
  REPEATABLE,
  /// Later commands are queued until EXEC.
  OPENS_TRANSACTION,
  /// May read keys that patterns name, beside those that it declares.
  READS_BY_PATTERN,
  /// Sets the access clocks of its keys also for a client whose commands leave them.
  ALWAYS_TOUCHES;

  private final String wireName;

  /// One that is not told.
  CommandFlag() {
    this("");
  }

  CommandFlag(String wireName) {
    this.wireName = wireName;
  }

  /// Whether COMMAND INFO shows it.
  public boolean isTold() {
    return !wireName.isEmpty();
  }

  /// The name in COMMAND INFO.
  public String wireName() {
    return wireName;
  }

  /// Its bit in a set of flags.
  @SuppressWarnings("EnumOrdinal") // never stored or sent
  long bit() {
    return 1L << ordinal();
  }
}
