package io.trivet.server.reply;

import io.trivet.storage.value.Bytes;

/// The texts of all error answers, word for word as Redis clients know them.
///
/// `%s` marks a place for a value; texts with one place and no value get the name of the command
/// when the parser throws them.
public enum ErrorText {
  // Any command
  SYNTAX_ERROR("ERR syntax error"),
  WRONG_ARITY("ERR wrong number of arguments for '%s' command"),
  UNKNOWN_COMMAND("ERR unknown command '%s', with args beginning with: %s"),
  UNKNOWN_SUBCOMMAND("ERR unknown subcommand '%s'. Try %s HELP."),
  UNKNOWN_SUBCOMMAND_OR_ARITY(
      "ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP."),
  WRONG_TYPE("WRONGTYPE Operation against a key holding the wrong kind of value"),
  NO_SUCH_KEY("ERR no such key"),
  INDEX_OUT_OF_RANGE("ERR index out of range"),
  NOT_AN_INTEGER("ERR value is not an integer or out of range"),
  NOT_A_FLOAT("ERR value is not a valid float"),
  OUT_OF_RANGE("ERR value is out of range"),
  OUT_OF_RANGE_POSITIVE("ERR value is out of range, must be positive"),
  OUT_OF_RANGE_BETWEEN("ERR value is out of range, value must between %s and %s"),
  STRING_TOO_LONG("ERR string exceeds maximum allowed size (proto-max-bulk-len)"),
  UNSUPPORTED_OPTION("ERR Unsupported option %s"),
  SAME_OBJECT("ERR source and destination objects are the same"),
  INVALID_CURSOR("ERR invalid cursor"),
  TIMEOUT_NOT_A_FLOAT("ERR timeout is not a float or out of range"),
  TIMEOUT_NOT_AN_INTEGER("ERR timeout is not an integer or out of range"),
  TIMEOUT_NEGATIVE("ERR timeout is negative"),
  TIMEOUT_OUT_OF_RANGE("ERR timeout is out of range"),

  // Who may do what, and when
  NO_AUTH("NOAUTH Authentication required."),
  NO_AUTH_HELLO(
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
          + " <proto> AUTH <user> <pass> option can be used to authenticate the client and select"
          + " the RESP protocol version at the same time"),
  WRONG_PASSWORD("WRONGPASS invalid username-password pair or user is disabled."),
  NO_PASSWORD_CONFIGURED(
      "ERR AUTH <password> called without any password configured for the default user. Are you"
          + " sure your configuration is correct?"),
  PROTECTED_MODE(
      "DENIED Trivet is running in protected mode because no password is set for the default user"
          + " and connections are only accepted from the loopback interface. Set a password, bind"
          + " to loopback only, or set protected-mode to no if the network is trusted."),
  MAX_CLIENTS("ERR max number of clients reached"),
  OUT_OF_MEMORY("OOM command not allowed when used memory > 'maxmemory'."),
  /// Starts with the text of [#OUT_OF_MEMORY], which clients match.
  OVER_MEMORY_LIMIT(
      "OOM command not allowed when used memory > 'maxmemory'. The request is too large for the"
          + " current memory limit: use less data, or raise the limit."),
  TOO_MANY_PAGES(
      "OOM command not allowed when it needs more of a collection in memory than fits at once:"
          + " read or change fewer elements per command, or give the node more memory."),
  TOO_MANY_COLD_KEYS(
      "OOM command not allowed when its patterns lead to more keys on disk than fit in memory at"
          + " once: use LIMIT or fewer patterns."),
  COLLECTION_FULL(
      "OOM command not allowed when a collection has reached its memory limit: remove elements"
          + " from it, or give the node more memory."),
  WORD_TOO_LONG(
      "OOM a key or an element is too long for this node's heap: they may have %s and %s bytes"),
  REQUEST_TOO_LARGE(
      "OOM the arguments of '%s' would take more than %s bytes of this node's heap: nothing was"
          + " executed, send fewer or shorter arguments"),
  CLIENT_STATE_TOO_LARGE(
      "OOM this connection's subscriptions, tracked prefixes, watched keys, queued commands and"
          + " awaited keys would take more than %s bytes: nothing was executed, use fewer of them"),
  PATTERN_TOO_LONG("ERR pattern is too long: the limit is %s bytes, and %s between two asterisks"),
  LOADING("LOADING Redis is loading the dataset in memory"),
  COLD_READ_FAILED("ERR reading the key from disk failed: %s"),
  TIER_DOWN("TIERDOWN the value is in the object store, which is unavailable. See kv tier status"),
  TIER_CORRUPT(
      "TIERCORRUPT the value is missing or corrupt in the object store. Run kv tier verify"),
  TIER_OFF("ERR this node has no tier-to"),
  TIER_FAILED("TIERDOWN %s"),
  COLD_KEYS_DO_NOT_STAY(
      "ERR the keys of this command leave memory as fast as they are read from disk: raise"
          + " maxmemory"),
  COLD_KEY_IN_TRANSACTION(
      "ERR the transaction came to need a key that is on disk, and cannot be restarted: move"
          + " commands such as PING and CLIENT to its end"),
  LONG_READ_IN_THE_WAY(
      "ERR the command was rolled back: it read from disk too long for a standby, or while the"
          + " server changed its role or stopped; retry it on the primary"),
  CHANGE_TOO_LARGE(
      "ERR changes exceed what one command or transaction may make (1 GiB): nothing was changed"),

  OVER_REQUEST_BUDGET(
      "OOM the request needs more memory than a node has for requests: nothing was changed; split it,"
          + " or give the nodes more memory"),
  REQUEST_BUDGET_CONTENDED(
      "OOM too many large requests are in progress on a node: nothing was changed; try again, or"
          + " use less data in one request"),
  REPLY_TOO_LARGE(
      "ERR the answer would take more memory than the node has for answers: ask for less at a"
          + " time"),
  DISK_RESERVE(
      "MISCONF the disk has less free space than disk-reserve-size: writes are refused until there"
          + " is more"),
  NO_DISK_SPACE_FOR_COPY(
      "ERR renaming, moving or copying this collection needs free disk space of twice its size,"
          + " beyond disk-reserve-size"),
  NO_REPLICAS("NOREPLICAS Not enough good replicas to write."),
  READ_ONLY("READONLY You can't write against a read only replica."),
  MASTER_DOWN("MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."),
  SUBSCRIBED_CONTEXT(
      "ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are"
          + " allowed in this context"),
  PROTECTED_COMMAND(
      "ERR %s command not allowed. If the %s option is set to \"local\", you can run it from a"
          + " local connection, otherwise you need to set this option in the configuration file,"
          + " and then restart the server."),

  // Transactions
  EXEC_ABORTED("EXECABORT Transaction discarded because of previous errors."),
  EXEC_ABORTED_BECAUSE("EXECABORT Transaction discarded because of: %s"),
  NESTED_MULTI("ERR MULTI calls can not be nested"),
  EXEC_WITHOUT_MULTI("ERR EXEC without MULTI"),
  DISCARD_WITHOUT_MULTI("ERR DISCARD without MULTI"),
  WATCH_INSIDE_MULTI("ERR WATCH inside MULTI is not allowed"),
  NOT_IN_MULTI("ERR Command not allowed inside a transaction"),

  // Cluster
  MOVED("MOVED %s %s"),
  ASK("ASK %s %s"),
  CLUSTER_DOWN("CLUSTERDOWN The cluster is down"),
  CUT_OFF("CLUSTERDOWN This node hears no majority of the cluster; see kv cluster status"),
  SLOT_NOT_SERVED("CLUSTERDOWN Hash slot not served"),
  CROSS_SLOT("CROSSSLOT Keys in request don't hash to the same slot"),
  INVALID_SLOT("ERR Invalid slot"),
  SLOT_OUT_OF_RANGE("ERR Invalid or out of range slot"),
  SLOT_RANGE_REVERSED("ERR Start slot number %s is greater than end slot number %s"),
  SLOT_STATS_METRIC("ERR Unrecognized sort metric for ORDERBY."),
  SLOT_STATS_LIMIT("ERR Limit has to lie in between 1 and 16384 (maximum number of slots)."),
  SLOT_STATS_REPEATED("ERR Multiple filters of the same type are disallowed."),
  CLUSTER_CURSOR("ERR Invalid cursor"),
  CLUSTER_CURSOR_SLOT("ERR Cursor slot mismatch with SLOT argument"),
  UNKNOWN_TYPE_NAME("ERR unknown type name '%s'"),
  REDIRECT("REDIRECT %s"),
  INVALID_SLOT_OR_COUNT("ERR Invalid slot or number of keys"),
  UNKNOWN_NODE("ERR Unknown node %s"),
  NOT_A_MASTER("ERR The specified node is not a master"),
  NO_MAP(
      "ERR the node is in no cluster yet: make one with kv cluster create, or from a backup with kv cluster restore"),
  MAP_DECIDES(
      "ERR %s is not served: use kv cluster create, add-node, remove-node, rebalance or reshard"),
  QUORUM_NOT_REBUILT("ERR the quorum is not rebuilt: %s"),
  TRANSACTIONS_NEED_PRIMARY(
      "ERR this is not the shard port of a primary. Use kv cluster transactions"),
  TRANSACTION_UNKNOWN("ERR this shard has no such prepared transaction"),
  TRANSACTION_NOT_OVERDUE(
      "ERR the transaction is not overdue, so its coordinator may still resolve it"),
  RESOLUTION_IN_DOUBT(
      "INDOUBT the resolution is not yet on the disks of all in-sync copies. List the transactions"
          + " again"),
  MAP_REFUSED("ERR the map is not taken: %s"),
  CHANGE_INVALID("ERR syntax error: %s"),
  CHANGE_REFUSED("ERR cannot change the cluster: %s"),
  CHANGE_NOT_NOW("TRYAGAIN %s"),
  CHANGE_IN_DOUBT(
      "INDOUBT %s: the request may have been applied, or not. Send it again with the same AFTER"),
  BAD_ROUND_TRIP_ADDRESSES("ERR give at most %d addresses, each as HOST:PORT"),
  JOIN_REFUSED("ERR cannot join the cluster: %s"),
  RESTORE_REFUSED("ERR restore refused: %s"),
  CONVERSION_REFUSED("ERR conversion refused: %s"),
  FAILOVER_TO_MASTER("ERR You should send CLUSTER FAILOVER to a replica"),
  FAILOVER_BY_ITSELF(
      "ERR a shard without its primary fails over automatically, unless"
          + " cluster-replica-no-failover is yes; if that would lose writes, FAILOVER"
          + " FORCE tells which"),
  NOT_IN_CLUSTER("ERR %s is not allowed in cluster mode"),
  SORT_IN_CLUSTER(
      "ERR %s option of SORT denied in cluster mode when keys formed by the pattern may be in"
          + " different slots"),
  CANNOT_FINALIZE(
      "ERR cannot finalize the upgrade: all nodes must be reachable and upgraded, without"
          + " max-peer-version. In a standalone group, ask the primary"),
  DATABASE_NEEDS_UPGRADE(
      "ERR %s is not allowed in cluster mode with a database other than 0 before peer version 3:"
          + " upgrade all nodes and remove max-peer-version"),
  CROSS_SHARD("CROSSSLOT The keys of this command are in different shards"),
  NOT_ACROSS_SHARDS("ERR '%s' is not possible in a request that uses several shards"),
  RULES_INVALID("ERR %s"),
  RULES_NO_PRIMARY(
      "TRYAGAIN Send this command to the node port of a node that has the primary of a shard"),
  RULES_INTERRUPTED(
      "TRYAGAIN A failover or another change interrupted the change of placement rules"),
  RULES_TOO_MANY_KEYS(
      "ERR The change would move more than %s keys, or too many long ones; nothing was changed. Delete some, or use a narrower pattern"),
  RULES_TOO_MANY_BYTES(
      "ERR The change would move more than %s MiB, during which all shards wait; nothing was changed. Delete some keys, or use a narrower pattern"),
  RULES_NOT_SERVED(
      "ERR The rules have changed, but a shard does not serve yet; see kv cluster status"),
  RULES_IN_DOUBT("INDOUBT The placement rules may or may not have changed. Repeat the command"),
  RULES_TOO_SLOW(
      "ERR Reading the keys to move took over %s s, during which all shards wait; nothing was"
          + " changed. Try again under less load, or delete some keys"),
  RULES_TOO_LARGE(
      "ERR The keys to move exceed the size limit of a transaction across shards; nothing was changed. Delete some, or use a narrower pattern"),
  CROSS_SHARD_TOO_LARGE(
      "ERR the request moves or changes too much data for a transaction across shards: nothing was"
          + " changed, split it. This limit also applies to large requests within one shard;"
          + " a hash tag helps only if the keys are in several shards"),
  CROSS_SHARD_TOO_SLOW(
      "ERR the request took too long for a transaction across shards: nothing was changed, split it"
          + ". This limit also applies to large requests within one shard;"
          + " a hash tag helps only if the keys are in several shards"),
  NOT_FORWARDED_IN_MULTI(
      "ERR '%s' is not possible in a transaction whose keys are on another node: nothing was"
          + " executed"),
  IN_DOUBT(
      "INDOUBT The connection to the primary of this shard broke: the command may have been"
          + " executed, or not"),
  MEMBER_STOPPED(
      "INDOUBT The shard member that ran this command has stopped or stepped down: the command may"
          + " have been executed, or not"),
  SHARD_DOWN(
      "SHARDDOWN No primary serves shard %s at the moment: nothing of this command was executed"
          + " there"),
  SHARD_NOT_RESTORED(
      "SHARDDOWN Shard %s waits for its restored data from node %s. Start that node; if it is"
          + " running, see kv cluster status"),
  LOST_WITH_TWO_PRIMARIES(
      "SHARDDOWN Two primaries in a row failed while this command was in flight: it had no effect,"
          + " and is not sent again because it may be the cause"),
  SHARD_WITHOUT_COPIES(
      "SHARDDOWN Shard %s takes no writes, it has fewer copies in sync than min-in-sync: nothing of"
          + " this command was executed there"),
  CLUSTER_DISABLED("ERR This instance has cluster support disabled"),
  FAILOVER_NOT_CONFIRMED("ERR the primary did not confirm the failover: %s"),
  FAILOVER_RUNNING("INPROG Failover already in progress"),
  NO_FAILOVER_RUNNING("ERR No failover in progress."),

  // Strings and numbers
  INCREMENT_OVERFLOW("ERR increment or decrement would overflow"),
  DECREMENT_OVERFLOW("ERR decrement would overflow"),
  INCREMENT_NOT_FINITE("ERR increment would produce NaN or Infinity"),
  VALUE_NOT_FINITE("ERR value is NaN or Infinity"),
  OFFSET_OUT_OF_RANGE("ERR offset is out of range"),
  INVALID_EXPIRE("ERR invalid expire time in '%s' command"),
  DIGEST_LENGTH("ERR must be exactly 16 hexadecimal characters"),
  DELEX_CONDITION("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE"),
  DELEX_NOT_STRING("ERR Key should be of string type if conditions are specified"),
  MSETEX_NUMKEYS("ERR invalid numkeys value"),
  MSETEX_PAIRS("ERR wrong number of key-value pairs"),
  INCREX_INCREMENT_NOT_AN_INTEGER("ERR Increment is not an integer or out of range"),
  INCREX_BOUND_NOT_AN_INTEGER("ERR %s is not an integer or out of range"),
  INCREX_NOT_A_FLOAT("ERR %s is not a valid float"),
  INCREX_INFINITE("ERR %s cannot be Infinity"),
  INCREX_BOUNDS("ERR LBOUND can't be greater than UBOUND"),
  INCREX_ENX("ERR ENX flag requires an expiration"),
  INCREX_APPLIED_OVERFLOW("ERR applied increment would overflow"),
  INCREX_APPLIED_INFINITE("ERR applied increment would be Infinity"),
  LCS_NOT_STRINGS("ERR The specified keys must contain string values"),
  LCS_LEN_AND_IDX("ERR If you want both the length and indexes, please just use IDX."),
  LCS_TOO_LARGE("ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len"),

  // Bitmaps
  BIT_OFFSET("ERR bit offset is not an integer or out of range"),
  BIT_VALUE("ERR bit is not an integer or out of range"),
  BIT_ARGUMENT("ERR The bit argument must be 1 or 0."),
  BITOP_NOT_SOURCES("ERR BITOP NOT must be called with a single source key."),
  BITOP_TWO_SOURCES("ERR BITOP %s must be called with at least two source keys."),
  BITFIELD_TYPE(
      "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64"
          + " is."),
  BITFIELD_OVERFLOW("ERR Invalid OVERFLOW type specified"),
  BITFIELD_RO_GET("ERR BITFIELD_RO only supports the GET subcommand"),

  // Keys and expiry
  EXPIRE_NX_AND_OTHERS("ERR NX and XX, GT or LT options at the same time are not compatible"),
  EXPIRE_GT_AND_LT("ERR GT and LT options at the same time are not compatible"),
  DB_INDEX("ERR DB index is out of range"),
  FIRST_DB_INDEX("ERR invalid first DB index"),
  SECOND_DB_INDEX("ERR invalid second DB index"),
  NOT_LFU(
      "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that"
          + " when switching between policies at runtime LRU and LFU data will take some time to"
          + " adjust."),
  IS_LFU(
      "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when"
          + " switching between policies at runtime LRU and LFU data will take some time to"
          + " adjust."),
  SORT_NOT_DOUBLE("ERR One or more scores can't be converted into double"),

  // HyperLogLog
  HLL_WRONG_TYPE("WRONGTYPE Key is not a valid HyperLogLog string value."),
  HLL_CORRUPT("INVALIDOBJ Corrupted HLL object detected"),
  HLL_NO_KEY("ERR The specified key does not exist"),
  HLL_NOT_SPARSE("ERR HLL encoding is not sparse"),
  HLL_SUBCOMMAND("ERR Unknown PFDEBUG subcommand '%s'"),
  HLL_TEST_FAILED("ERR TESTFAILED the estimates of %s elements differ or are far off"),

  // Payloads
  BUSY_KEY("BUSYKEY Target key name already exists."),
  PAYLOAD_FOOTER("ERR DUMP payload version or checksum are wrong"),
  PAYLOAD_FORMAT("ERR Bad data format"),
  RESTORE_TTL("ERR Invalid TTL value, must be >= 0"),
  RESTORE_IDLETIME("ERR Invalid IDLETIME value, must be >= 0"),
  RESTORE_FREQ("ERR Invalid FREQ value, must be >= 0 and <= 255"),
  MIGRATE_KEY_NOT_EMPTY(
      "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string"),
  MIGRATE_CONNECT("IOERR error or timeout connecting to the client"),
  MIGRATE_IO("IOERR error or timeout %s to target instance"),
  MIGRATE_TARGET("ERR Target instance replied with error: %s"),
  MIGRATE_CHANGED(
      "ERR %s of the keys changed on their way and stay as they are here; the target has them as"
          + " they were: migrate them again with REPLACE"),
  ERRAND_UNDER_LOCKS("ERR '%s' is not possible in a transaction or a script"),
  TOO_MANY_ERRANDS("TRYAGAIN too many keys are being migrated to other servers"),

  // Counted keys
  NUMKEYS_NOT_POSITIVE("ERR numkeys should be greater than 0"),
  NO_INPUT_KEY("ERR at least 1 input key is needed for '%s' command"),
  MORE_KEYS_THAN_ARGUMENTS("ERR Number of keys can't be greater than number of args"),
  NEGATIVE_KEYS("ERR Number of keys can't be negative"),
  COUNT_NOT_POSITIVE("ERR count should be greater than 0"),
  LIMIT_NEGATIVE("ERR LIMIT can't be negative"),

  // Lists
  LPOS_RANK(
      "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use"
          + " negative to start from the end of the list"),
  LPOS_RANK_RANGE("ERR value is out of range, value must between %s and %s"),
  LPOS_COUNT("ERR COUNT can't be negative"),
  LPOS_MAXLEN("ERR MAXLEN can't be negative"),

  // Hashes
  HASH_NOT_AN_INTEGER("ERR hash value is not an integer"),
  HASH_NOT_A_FLOAT("ERR hash value is not a float"),
  FIELD_EXPIRE_NEGATIVE("ERR invalid expire time, must be >= 0"),
  FIELD_EXPIRE_MISSING("ERR missing expire time"),
  FIELD_EXPIRE_REPEATED("ERR Only one of EX, PX, EXAT, PXAT or %s arguments can be specified"),
  FIELD_EXPIRE_CONDITIONS("ERR Multiple condition flags specified"),
  FIELD_CONDITIONS("ERR Only one of FXX or FNX arguments can be specified"),
  FIELDS_ABSENT("ERR missing FIELDS argument"),
  FIELDS_REPEATED("ERR FIELDS keyword specified multiple times"),
  FIELDS_CUT_SHORT("ERR FIELDS requires at least numfields and one field argument"),
  FIELDS_TOO_FEW("ERR wrong number of arguments"),
  FIELDS_UNKNOWN_ARGUMENT("ERR unknown argument: %s"),
  NUMFIELDS_INVALID("ERR invalid number of fields"),
  FIELDS_MISSING("ERR Mandatory argument FIELDS is missing or not at the right position"),
  FIELDS_MISCOUNTED("ERR The `numfields` parameter must match the number of arguments"),
  NUMFIELDS_NOT_ABOVE_ZERO("ERR Parameter `numFields` should be greater than 0"),
  NUMFIELDS_NOT_POSITIVE("ERR Number of fields must be a positive integer"),

  // Sorted sets and places
  MIN_MAX_NOT_A_FLOAT("ERR min or max is not a float"),
  MIN_MAX_NOT_A_STRING_RANGE("ERR min or max not valid string range item"),
  SCORE_NOT_A_NUMBER("ERR resulting score is not a number (NaN)"),
  XX_AND_NX("ERR XX and NX options at the same time are not compatible"),
  GT_LT_NX("ERR GT, LT, and/or NX options at the same time are not compatible"),
  INCR_TAKES_ONE_PAIR("ERR INCR option supports a single increment-element pair"),
  LIMIT_WITHOUT_BY(
      "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"),
  WITHSCORES_WITH_BYLEX("ERR syntax error, WITHSCORES not supported in combination with BYLEX"),
  WEIGHT_NOT_A_FLOAT("ERR weight value is not a float"),
  GEO_UNIT("ERR unsupported unit provided. please use M, KM, FT, MI"),
  GEO_POSITION("ERR invalid longitude,latitude pair %s,%s"),
  GEO_NOT_NUMERIC("ERR need numeric %s"),
  GEO_NEGATIVE_RADIUS("ERR radius cannot be negative"),
  GEO_NEGATIVE_BOX("ERR height or width cannot be negative"),
  GEO_COUNT("ERR COUNT must be > 0"),
  GEO_ANY("ERR the ANY argument requires COUNT argument"),
  GEO_NO_MEMBER("ERR could not decode requested zset member"),
  GEO_NO_CENTER("ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for %s"),
  GEO_NO_SHAPE("ERR exactly one of BYRADIUS and BYBOX can be specified for %s"),
  GEO_VERTEX_COUNT("ERR invalid number of vertices"),
  GEO_TOO_FEW_VERTICES("ERR GEOSEARCH BYPOLYGON must have at least 3 vertices"),
  GEO_TOO_MANY_VERTICES("ERR BYPOLYGON takes at most %s vertices. Simplify or split the polygon"),
  GEO_STORE_WITH("ERR %s is not compatible with WITHDIST, WITHHASH and WITHCOORD options"),

  // Streams
  NEEDS_PEER_VERSION(
      "ERR %s needs peer version %s, which is not active yet: upgrade every node, remove"
          + " max-peer-version if it is set, and run kv finalize-upgrade"),
  STREAM_NUMIDS("ERR Number of IDs must be a positive integer"),
  STREAM_NUMIDS_MISMATCH("ERR The `numids` parameter must match the number of arguments"),
  STREAM_NO_IDS("ERR IDS option is required"),
  XNACK_MODE("ERR mode must be SILENT, FAIL, or FATAL"),
  XNACK_OPTION("ERR Unrecognized XNACK option '%s'"),
  XNACK_NUMIDS("ERR numids must be a positive integer"),
  XNACK_NUMIDS_MISMATCH("ERR number of IDs doesn't match numids"),
  XNACK_NO_IDS("ERR syntax error, expected IDS keyword"),
  XNACK_RETRYCOUNT("ERR Invalid RETRYCOUNT value, must be >= 0"),
  CLAIM_NOT_AN_INTEGER("ERR min-idle-time is not an integer or out of range"),
  CLAIM_NEGATIVE("ERR min-idle-time must be a positive integer"),
  IDMP_TWICE("ERR syntax error, IDMP/IDMPAUTO specified multiple times"),
  IDMP_EMPTY("ERR syntax error, %s requires a non-empty %s ID"),
  IDMP_EXPLICIT_ID("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs"),
  XCFGSET_NO_OPTION("ERR At least one parameter must be specified"),
  XCFGSET_TWICE("ERR %s specified multiple times"),
  XCFGSET_RANGE("ERR %s must be between 1 and %s %s"),
  XIDMPRECORD_EMPTY("ERR %s ID must be non-empty"),
  XIDMPRECORD_NO_ENTRY("ERR No such message in stream"),
  XIDMPRECORD_CONFLICT("ERR IID already exists for this producer with a different stream ID"),
  STREAM_MAXLEN_AND_MINID(
      "ERR syntax error, MAXLEN and MINID options at the same time are not compatible"),
  STREAM_INVALID_ID("ERR Invalid stream ID specified as stream command argument"),
  STREAM_START_ID("ERR invalid start ID for the interval"),
  STREAM_END_ID("ERR invalid end ID for the interval"),
  STREAM_NEGATIVE("ERR The %s argument must be >= 0."),
  STREAM_LIMIT_ALONE(
      "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy"),
  STREAM_LIMIT_EXACT("ERR syntax error, LIMIT cannot be used without the special ~ option"),
  STREAM_NO_STRATEGY("ERR syntax error, XTRIM must be called with a trimming strategy"),
  STREAM_ID_ZERO("ERR The ID specified in XADD must be greater than 0-0"),
  STREAM_ID_NOT_GREATER(
      "ERR The ID specified in XADD is equal or smaller than the target stream top item"),
  STREAM_EXHAUSTED("ERR The stream has exhausted the last possible ID, unable to add more items"),
  STREAM_ENTRY_TOO_LARGE("ERR Elements are too large to be stored"),
  STREAM_TOO_MANY("OOM so many entries are too much for this node's heap: ask for fewer at a time"),
  STREAM_UNBALANCED(
      "ERR Unbalanced '%s' list of streams: for each stream key an ID or '%s' must be specified."),
  STREAM_GROUP_OPTION(
      "ERR The %s option is only supported by XREADGROUP. You called XREAD instead."),
  STREAM_MISSING_GROUP("ERR Missing GROUP option for XREADGROUP"),
  STREAM_NEW_WITHOUT_GROUP(
      "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
          + " <consumer> option."),
  STREAM_LAST_IN_GROUP(
      "ERR The %s ID is meaningless in the context of XREADGROUP: you want to read the history of"
          + " this consumer by specifying a proper ID, or use the > ID to get new messages. The %s"
          + " ID would just return an empty result set."),
  STREAM_NO_GROUP("NOGROUP No such consumer group '%s' for key name '%s'"),
  STREAM_NO_KEY_OR_GROUP("NOGROUP No such key '%s' or consumer group '%s'"),
  STREAM_NO_GROUP_TO_READ(
      "NOGROUP No such key '%s' or consumer group '%s' in XREADGROUP with GROUP option"),
  STREAM_ARGUMENT("ERR Invalid %s argument for %s"),
  XCLAIM_OPTION("ERR Unrecognized XCLAIM option '%s'"),
  XAUTOCLAIM_COUNT("ERR COUNT must be > 0"),
  XGROUP_EXISTS("BUSYGROUP Consumer Group name already exists"),
  XGROUP_ENTRIES_READ("ERR value for ENTRIESREAD must be positive or -1"),
  XGROUP_NO_KEY(
      "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to"
          + " use the MKSTREAM option to create an empty stream automatically."),
  XSETID_NEGATIVE("ERR entries_added must be positive"),
  XSETID_BELOW_GIVEN(
      "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id"),
  XSETID_BELOW_DELETED(
      "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id"),
  XSETID_BELOW_TOP("ERR The ID specified in XSETID is smaller than the target stream top item"),
  XSETID_BELOW_LENGTH(
      "ERR The entries_added specified in XSETID is smaller than the target stream length"),

  // Connections and publishing
  PROTOCOL_NOT_AN_INTEGER("ERR Protocol version is not an integer or out of range"),
  PROTOCOL_UNSUPPORTED("NOPROTO unsupported protocol version"),
  HELLO_OPTION("ERR Syntax error in HELLO option '%s'"),
  CLIENT_NAME("ERR Client names cannot contain spaces, newlines or special characters."),
  CLIENT_NAME_TOO_LONG("ERR Client names and library names cannot be longer than %s bytes."),
  CLIENT_LIBRARY("ERR %s cannot contain spaces, newlines or special characters."),
  CLIENT_UNRECOGNIZED_OPTION("ERR Unrecognized option '%s'"),
  NO_SUCH_CLIENT("ERR No such client"),
  CLIENT_ID("ERR client-id should be greater than 0"),
  CLIENT_FILTER_NUMBER("ERR %s is not an integer or out of range"),
  CLIENT_FILTER_SECONDS("ERR %s should be greater than 0"),
  CLIENT_FILTER_DATABASE("ERR %s number should be between 0 and %s"),
  CLIENT_FILTER_LETTER("ERR Unknown %s found in the %s filter: %s"),
  NO_IMPORT_MODE("ERR Server is not in import mode"),
  INVALID_CLIENT_ID("ERR Invalid client ID"),
  UNKNOWN_CLIENT_TYPE("ERR Unknown client type '%s'"),
  NO_SUCH_USER("ERR No such user '%s'"),
  CLIENT_PAUSE_MODE("ERR CLIENT PAUSE mode must be WRITE or ALL"),
  CLIENT_UNBLOCK_REASON("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"),
  UNBLOCKED("UNBLOCKED client unblocked via CLIENT UNBLOCK"),
  TRACKING_ONLY_ON_PRIMARY("ERR CLIENT TRACKING is served by a primary only"),
  TRACKING_IN_MULTI("ERR CLIENT TRACKING is not allowed in a transaction on a node port"),
  REDIRECT_TO_NOBODY("ERR The client ID you want redirect to does not exist"),

  PREFIX_WITHOUT_BCAST("ERR PREFIX option requires BCAST mode to be enabled"),
  BCAST_SWITCHED(
      "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and"
          + " then re-enabling it with a different mode."),
  BCAST_WITH_OPTION("ERR OPTIN and OPTOUT are not compatible with BCAST"),
  OPTIN_AND_OPTOUT("ERR You can't specify both OPTIN mode and OPTOUT mode"),
  OPTIN_SWITCHED(
      "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and"
          + " then re-enabling it with a different mode."),
  PREFIX_OVERLAPS_EXISTING(
      "ERR Prefix '%s' overlaps with an existing prefix '%s'. Prefixes for a single client must"
          + " not overlap."),
  PREFIX_OVERLAPS_PROVIDED(
      "ERR Prefix '%s' overlaps with another provided prefix '%s'. Prefixes for a single client"
          + " must not overlap."),
  CACHING_YES_WITHOUT_OPTIN(
      "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode."),
  CACHING_NO_WITHOUT_OPTOUT(
      "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode."),
  ONLY_BETWEEN_NODES("ERR this command is only for the nodes of a cluster"),
  TOO_MANY_SUBSCRIPTIONS(
      "OOM this node has no room to count the subscriptions of node %s: ask the shard ports"),
  NODE_DOWN(
      "NODEDOWN A node did not answer, and only the others are sure to have executed this command."
          + " Shard ports answer for single members"),
  MONITOR_IN_MULTI("ERR MONITOR isn't allowed for DENY BLOCKING client"),
  MONITOR_KEYSPACE("ERR Replica can't interact with the keyspace"),
  CACHING_NOT_ALLOWED(
      "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
          + " OPTOUT mode enabled"),

  // Scripts and functions
  NO_SCRIPT("NOSCRIPT No matching script. Please use EVAL."),
  NO_SCRIPT_TO_SHOW("NOSCRIPT No matching script."),
  SCRIPT_ENGINE("ERR No scripting engine found with name '%s' to enable debug"),
  LIBRARY_NEEDS_UPGRADE(
      "ERR the library uses 'server' or 'os' while it loads, which older nodes cannot do: upgrade"
          + " all nodes to peer version 3 first, or use 'redis'"),
  BUSY("BUSY Redis is busy running a script. You can only call %s KILL or SHUTDOWN NOSAVE."),
  NOT_BUSY("NOTBUSY No scripts in execution right now."),
  UNKILLABLE(
      "UNKILLABLE Sorry the script already executed write commands against the dataset. You can"
          + " either wait the script termination or kill the server in a hard way using the"
          + " SHUTDOWN NOSAVE command."),
  SCRIPT_KILLED("ERR Script killed by user with SCRIPT KILL..."),
  SCRIPT_OVER_MEMORY("ERR Script needs more memory than its limit allows: nothing was changed"),
  SCRIPT_IN_THE_WAY(
      "ERR the script was rolled back: it ran too long for a standby, or while the"
          + " server changed its role or stopped"),

  SCRIPT_KEYS_NEGATIVE("ERR Number of keys can't be negative"),
  SCRIPT_KEYS_TOO_MANY("ERR Number of keys can't be greater than number of args"),
  SCRIPT_UNKNOWN_COMMAND("ERR Unknown Redis command called from script"),
  SCRIPT_WRONG_ARITY("ERR Wrong number of args calling Redis command from script"),
  SCRIPT_COMMAND_DENIED("ERR This Redis command is not allowed from script"),
  SCRIPT_ON_STALE_DATA("ERR Can not execute the command on a stale replica"),
  SCRIPT_READS_ONLY("ERR Write commands are not allowed from read-only scripts."),
  SCRIPT_WRITES("ERR Can not execute a script with write flag using *_ro command."),
  SCRIPT_NO_CLUSTER("ERR Can not run script on cluster, 'no-cluster' flag is set."),
  SCRIPT_NON_LOCAL_KEY("ERR Script attempted to access a non local key in a cluster node"),
  SCRIPT_OTHER_SHARD(
      "ERR Script attempted to access a non local key: '%s' needs a key of another shard. The"
          + " script was rolled back and changed nothing. Give all its keys the same hash tag, such"
          + " as {app}, and pass one of them in KEYS"),
  SCRIPT_ALL_SHARDS(
      "ERR Script attempted to run '%s', which needs the keys of all shards, but a script runs in"
          + " one shard. The script was rolled back and changed nothing. Send that command from the"
          + " client, or run the script on each shard's port"),
  SCRIPT_CROSS_SLOT("ERR Script attempted to access keys that do not hash to the same slot"),
  SCRIPT_FLUSH_MODE("ERR SCRIPT FLUSH only support SYNC|ASYNC option"),
  SCRIPT_DEBUG_MODE("ERR Use SCRIPT DEBUG YES/SYNC/NO"),
  SCRIPT_NO_DEBUGGER("ERR this server has no Lua debugger"),
  SHEBANG_INVALID("ERR Invalid script shebang"),
  SHEBANG_ENGINE("ERR Unexpected engine in script shebang: %s"),
  SHEBANG_OPTION("ERR Unknown lua shebang option: %s"),
  SHEBANG_FLAG("ERR Unexpected flag in script shebang: %s"),
  FUNCTION_NOT_FOUND("ERR Function not found"),
  FUNCTION_KEY_COUNT("ERR Bad number of keys provided"),
  FUNCTION_EXISTS("ERR Function %s already exists"),
  FUNCTION_LOAD_OPTION("ERR Unknown option given: %s"),
  FUNCTION_LOAD_TIMEOUT("ERR FUNCTION LOAD timeout"),
  FUNCTION_LIST_OPTION("ERR Unknown argument %s"),
  FUNCTION_LIST_PATTERN("ERR library name argument was not given"),
  FUNCTION_FLUSH_MODE("ERR FUNCTION FLUSH only supports SYNC|ASYNC option"),
  FUNCTION_RESTORE_POLICY(
      "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE."),
  FUNCTION_RESTORE_EXISTS("ERR Library %s already exists"),
  FUNCTION_RESTORE_TYPE("ERR given type is not a function"),
  FUNCTION_RESTORE_PRE_GA("ERR Pre-GA function format not supported"),
  LIBRARY_NOT_FOUND("ERR Library not found"),
  LIBRARY_EXISTS("ERR Library '%s' already exists"),
  LIBRARY_EMPTY("ERR No functions registered"),
  LIBRARY_NO_METADATA("ERR Missing library metadata"),
  LIBRARY_METADATA("ERR Invalid library metadata"),
  LIBRARY_METADATA_VALUE("ERR Invalid metadata value given: %s"),
  LIBRARY_NAMED_TWICE("ERR Invalid metadata value, name argument was given multiple times"),
  LIBRARY_UNNAMED("ERR Library name was not given"),
  LIBRARY_NAME(
      "ERR Library names can only contain letters, numbers, or underscores(_) and must be at least"
          + " one character long"),
  LIBRARY_ENGINE("ERR Engine '%s' not found"),
  LIBRARIES_TOO_LARGE("ERR the code of all libraries may have %s bytes"),

  // The server itself
  ACL_UNKNOWN_CATEGORY("ERR Unknown category '%s'"),
  ACL_GENPASS_BITS(
      "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
          + " number up to %s"),
  NO_PERMISSION("NOPERM %s"),
  NO_PERMISSION_AT_EXEC(
      "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC"
          + " call. This command is no longer allowed for the following reason: %s"),
  NO_PERMISSION_IN_SCRIPT("ERR ACL failure in script: %s"),
  NO_PERMISSION_TO_SORT("ERR %s option of SORT denied due to insufficient ACL permissions."),
  ACL_BAD_RULE("ERR Error in ACL SETUSER modifier '%s': %s"),
  ACL_OPEN_SELECTOR("ERR Unmatched parenthesis in acl selector starting at '%s'."),
  ACL_NOT_SAVED(
      "ERR There was an error trying to save the ACLs. Please check the server logs for more"
          + " information"),
  ACL_MAP_FULL("ERR the cluster's map has room for %s bytes of users"),
  ACL_NEEDS_UPGRADE(
      "ERR older nodes cannot read the ACL rule '%s', so no user was changed: upgrade all nodes and"
          + " run kv finalize-upgrade first"),
  ACL_TOO_LARGE(
      "OOM the users would take more than %s bytes of this node's heap: nothing was changed, delete"
          + " some users first"),
  ACL_IN_DOUBT(
      "ERR the metadata voters have not confirmed the change, which may or may not be"
          + " applied: check with ACL GETUSER"),
  ACL_DEFAULT_USER("ERR The 'default' user cannot be removed"),
  ACL_USER_NOT_FOUND("ERR User '%s' not found"),
  ACL_COMMAND_NOT_FOUND("ERR Command '%s' not found"),
  ACL_NO_FILE(
      "ERR This Redis instance is not configured to use an ACL file. You may want to specify users"
          + " via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a"
          + " Redis configuration file set) in order to store users in the Redis configuration."),
  SLOWLOG_COUNT("ERR count should be greater than or equal to -1"),
  COMMANDLOG_TYPE("ERR type should be one of the following: slow, large-request, large-reply"),
  LATENCY_NO_EVENT("ERR No samples available for event '%s'"),
  KEYS_NO_ARGUMENTS("ERR The command has no key arguments"),
  KEYS_INVALID_COMMAND("ERR Invalid command specified"),
  KEYS_INVALID_ARITY("ERR Invalid number of arguments specified for command"),
  KEYS_INVALID_ARGUMENTS("ERR Invalid arguments specified for command"),
  BACKGROUND_SAVE_RUNNING("ERR Background save already in progress"),
  NO_BACKGROUND_SAVE("ERR Background saving is currently not in progress or scheduled"),
  SAVE_GOES_ON(
      "ERR a checkpoint cannot be cancelled, because WAL pruning depends on it; clients are served"
          + " meanwhile"),
  SAVE_FAILED("ERR the checkpoint failed: %s"),
  NO_PERSISTENCE("ERR %s is not available because persistence is none"),
  NO_REDIS_REPLICA(
      "ERR no Redis replica can follow this server: redis-cli --rdb and kv export take a copy"),
  REPLCONF_OPTION("ERR Unrecognized REPLCONF option: %s"),
  REPLCONF_FILTER("ERR Unsupported rdb-filter-only option: %s"),
  SYNC_WITH_MESSAGES("ERR SYNC is not possible for a client that subscribes, tracks or monitors"),
  SYNC_WITHOUT_DATA(
      "NOMASTERLINK Can't SYNC: this member is neither primary nor a standby that follows one"),
  SYNC_FAILED("ERR SYNC failed: %s"),
  FAILOVER_NO_REPLICAS("ERR FAILOVER requires connected replicas."),
  FAILOVER_BUSY("ERR FAILOVER already in progress."),
  FAILOVER_ON_REPLICA("ERR FAILOVER is not valid when server is a replica."),
  FAILOVER_TIMEOUT("ERR FAILOVER timeout must be greater than 0"),
  FAILOVER_FORCE("ERR FAILOVER with force option requires both a timeout and target HOST and IP."),
  FAILOVER_TARGET("ERR FAILOVER target HOST and PORT is not a replica."),
  FAILOVER_TARGET_OFFLINE("ERR FAILOVER target replica is not online."),
  FAILOVER_TARGET_DIFFERS(
      "ERR FAILOVER target replica differs from this server in slot %s, and takes an image first."),
  BACKUP_ON_REPLICA("ERR BACKUP is not valid when server is not the primary."),
  BACKUP_BUSY("ERR BACKUP has a copy open for this client, or too many for others."),
  BACKUP_NOT_OPEN("ERR BACKUP OPEN comes first, on the same connection."),
  BACKUP_RANGE("ERR BACKUP argument is out of range."),
  BACKUP_FAILED("ERR BACKUP failed: %s"),
  NOT_OWNER(
      "NOTOWNER The link %s makes these keys read-only on this site; nothing was changed. Write to their owner, or see kv mirror status"),
  LINK_LEASE_EXPIRED(
      "NOTOWNER The link %s has --fence-after, and its target has not confirmed recent writes; nothing was changed. See kv mirror status"),
  LINK_FORBIDS_SWAP(
      "ERR The link %s could not repeat this SWAPDB. It must cover both databases without prefixes, and in a cluster the command must go to a node port"),
  LINK_BROKEN("LINKBROKEN %s"),
  LINK_GAP(
      "LINKBROKEN the WAL that the target needs was deleted, because of mirror-keep-size, a full disk or a full resync. Run kv mirror reseed"),
  LINK_OTHER_TIMELINE(
      "LINKBROKEN the WAL at sequence %d is not what the target has received, as after a restore or a forced failover. Run kv mirror reseed"),
  LINK_NO_DATABASE("LINKBROKEN the target has no database %d. Raise the directive databases there"),
  LINK_BUSY("TRYAGAIN the link must wait: %s"),
  LINK_CHANGED(
      "LINKCHANGED another runner or command has changed the link, or the shard's slots have changed"),
  LINK_NOT_PRIMARY("TRYAGAIN this member is not a serving primary"),
  LINK_IN_DOUBT("INDOUBT the primary's epoch ended during the link's request"),
  LINK_MALFORMED("ERR invalid MIRROR request. Use kv mirror of the same release"),
  RULES_AWAIT_LINK(
      "TRYAGAIN A link has a batch that is not applied yet. Make sure that kv mirror run is running"),
  VERIFY_BUSY("ERR VERIFY already in progress."),
  VERIFY_ON_REPLICA("ERR VERIFY is not valid when server is not the primary."),
  VERIFY_NO_REPLICAS("ERR VERIFY requires a connected replica."),
  VERIFY_SLOT("ERR VERIFY requires two slots in ascending order, from 0 to 16383."),
  POLICY_ELSEWHERE(
      "ERR CONFIG SET: appendfsync, write-policy and min-in-sync are the group's, set them on the"
          + " primary%s"),
  POLICY_OF_ALL_SHARDS(
      "ERR CONFIG SET: appendfsync, write-policy and min-in-sync are set on all shards at once, and"
          + " neither together with other options nor in a transaction"),
  SHARDS_DIFFER("ERR the shards have different values, ask the primary of each: %s"),
  POLICY_NEEDS_COPIES(
      "ERR CONFIG SET: the shard has one copy, so min-in-sync 2 would refuse all writes. Add a copy"
          + " first with kv cluster set-copies"),
  POLICY_REPLACED("ERR CONFIG SET: another change of the group's policy took its place"),
  POLICY_UNDECIDED(
      "ERR CONFIG SET: the group has not decided, it may still come into force. Look at CONFIG"
          + " GET"),
  SETTINGS_IN_DOUBT(
      "ERR CONFIG SET: this node has the new values, but the metadata voters have not confirmed"
          + " them, so other nodes may not. Repeat the command"),
  POLICY_NOT_IN_MULTI(
      "ERR CONFIG SET of the group's policy is not possible in a transaction or a script"),
  FORCE_NO_COPY("ERR FAILOVER FORCE is for a member of a group that keeps data"),
  FORCE_NOT_IN_MULTI("ERR FAILOVER FORCE ACCEPT-LOSS is not possible in a transaction or a script"),
  FORCE_NO_MAJORITY(
      "ERR FAILOVER FORCE: no majority of the group answers, nothing has changed. Bring another"
          + " member back first"),
  FORCE_CHANGED(
      "ERR FAILOVER FORCE: epoch or sequence are not as given, or another change came first;"
          + " nothing has changed. Look again with FAILOVER FORCE"),
  FORCE_NOT_NEEDED(
      "ERR FAILOVER FORCE: nothing need be lost, this member is primary or will be"
          + " promoted automatically; nothing has changed. In a cluster it waits while"
          + " cluster-replica-no-failover is yes"),
  FORCE_PRIMARY_LIVES(
      "ERR FAILOVER FORCE: the primary is heard here, nothing has changed. Use FAILOVER on the"
          + " primary"),
  FORCE_OTHER_GROUP(
      "ERR FAILOVER FORCE: the data here is that of another group or of a single node, nothing has"
          + " changed"),
  FORCE_NOT_WHOLE(
      "ERR FAILOVER FORCE: the data here is an unfinished full resync, nothing has" + " changed"),
  FORCE_BUSY(
      "ERR FAILOVER FORCE: this member is already requesting promotion, nothing has" + " changed"),
  FORCE_UNDECIDED(
      "ERR FAILOVER FORCE: no majority confirmed the outcome, it may still happen."
          + " Check INFO replication"),
  WAIT_ON_REPLICA(
      "ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a"
          + " replica is configured to be writable (which is not the default) writes to replicas"
          + " are just local and are not propagated."),
  WAITAOF_ON_REPLICA(
      "ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas"
          + " are just local and are not propagated."),
  SENTINEL_NO_GROUP("ERR this server is a single node: it belongs to no group"),
  SENTINEL_NO_MASTER("ERR No such master with that name"),
  SENTINEL_DUPLICATE("ERR Duplicate master name."),
  SENTINEL_FIXED("ERR the members of a group are set by group-member in its configuration files"),
  SENTINEL_NO_GOOD_SLAVE("NOGOODSLAVE No suitable replica to promote"),
  SENTINEL_NO_QUORUM(
      "NOQUORUM %s usable Sentinels. Not enough available Sentinels to reach the majority and"
          + " authorize a failover"),
  REPLICATION_NOT_SERVED("ERR REPLICAOF is not supported: a group chooses its own primary"),
  REPLICATION_PORT("ERR Invalid master port"),
  DEBUG_RELOAD_OPTION("ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE options."),
  DEBUG_MEMORY_VALUE("ERR argument must be a memory value bigger than 1 and smaller than 4gb"),
  DEBUG_PROTOCOL_TYPE(
      "ERR Wrong protocol type name. Please use one of the following: string|integer|double|bignum"
          + "|null|array|set|map|attrib|push|verbatim|true|false"),
  DEBUG_PROTOCOL_PUSH("ERR RESP2 is not supported by this command"),
  SHUTDOWN_UNSAFE(
      "ERR Errors trying to SHUTDOWN: %s. The node keeps running; FORCE overrides SAFE."),
  SHUTDOWN_FAILOVER_ALONE("ERR SHUTDOWN FAILOVER is only supported in cluster mode."),
  SHUTDOWN_FAILOVER_NO_TIME(
      "ERR shutdown-timeout is 0, which leaves no time for a failover: raise it, or omit FAILOVER"),
  SHUTDOWN_GOES_ON("ERR The shutdown in progress cannot be aborted."),
  NO_SHUTDOWN("ERR No shutdown in progress.");

  /// An error repeats at most so much of an argument.
  private static final int MOST_ARGUMENT_BYTES = 4096;

  private final String text;

  ErrorText(String text) {
    this.text = text;
  }

  /// The line after the minus sign, places unfilled.
  public String text() {
    return text;
  }

  /// The line with `values` in its places, in order.
  public String with(Object... values) {
    StringBuilder line = new StringBuilder(text.length() + 32);
    int from = 0;
    for (Object value : values) {
      int place = text.indexOf("%s", from);
      if (place < 0) {
        break;
      }
      line.append(text, from, place).append(shortened(value));
      from = place + 2;
    }
    return line.append(text, from, text.length()).toString();
  }

  private static Object shortened(Object value) {
    return value instanceof Bytes argument && argument.length() > MOST_ARGUMENT_BYTES
        ? argument.slice(0, MOST_ARGUMENT_BYTES) + "..."
        : value;
  }
}
