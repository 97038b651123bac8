package io.trivet.server.acl;

import java.util.Set;

/// The rules that a node of peer version 2 can read. Such a node stops serving if the cluster map
/// has any other, so others wait for version 3 (ADR-0050).
final class OlderRules {
  private static final Set<String> OF_VERSION_4 =
      Set.of(
          "cluster|colocate",
          "cluster|restore-begin",
          "cluster|restore-commit",
          "cluster|restore-status",
          "cluster|restore-write",
          "cluster|round-trip",
          "backup|pack",
          "tier",
          "tier|check",
          "tier|discard",
          "tier|help",
          "tier|holders",
          "tier|lists",
          "tier|lost",
          "tier|packs",
          "mirror",
          "mirror|ack",
          "mirror|apply",
          "mirror|export",
          "mirror|help",
          "mirror|keys",
          "mirror|read",
          "mirror|report",
          "mirror|stage",
          "mirror|update",
          "upgrade",
          "upgrade|finalize",
          "upgrade|help",
          "upgrade|status");

  /// Its categories, commands and subcommands. Persistent: never change, never reuse.
  private static final String TEXT =
      """
      @admin @all @bitmap @blocking @connection @dangerous @fast @geo @hash @hyperloglog @keyspace
      @list @pubsub @read @scripting @set @slow @sortedset @stream @string @transaction @write acl
      acl|cat acl|deluser acl|dryrun acl|genpass acl|getuser acl|help acl|list acl|load acl|log
      acl|save acl|setuser acl|users acl|whoami append asking auth backup backup|cut backup|digest
      backup|done backup|frames backup|help backup|hold backup|open backup|primaries backup|read
      backup|sum bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos blmove blmpop blpop
      brpop brpoplpush bzmpop bzpopmax bzpopmin client client|caching client|getname client|getredir
      client|help client|id client|info client|kill client|list client|no-evict client|no-touch
      client|pause client|reply client|setinfo client|setname client|tracking client|trackinginfo
      client|unblock client|unpause cluster cluster|addslots cluster|addslotsrange cluster|adopt
      cluster|bumpepoch cluster|count-failure-reports cluster|countkeysinslot cluster|delslots
      cluster|delslotsrange cluster|failover cluster|flushslots cluster|forget cluster|getkeysinslot
      cluster|help cluster|info cluster|keyslot cluster|links cluster|map cluster|meet cluster|myid
      cluster|myshardid cluster|nodes cluster|replicas cluster|replicate cluster|reset
      cluster|saveconfig cluster|self cluster|set-config-epoch cluster|setslot cluster|shards
      cluster|slaves cluster|slots command command|count command|docs command|getkeys
      command|getkeysandflags command|help command|info command|list config config|get config|help
      config|resetstat config|rewrite config|set copy dbsize debug decr decrby del discard dump echo
      eval eval_ro evalsha evalsha_ro exec exists expire expireat expiretime failover fcall fcall_ro
      flushall flushdb function function|delete function|dump function|flush function|help
      function|kill function|list function|load function|restore function|stats geoadd geodist
      geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch
      geosearchstore get getbit getdel getex getrange getset hdel hello hexists hexpire hexpireat
      hexpiretime hget hgetall hincrby hincrbyfloat hkeys hlen hmget hmset hpersist hpexpire
      hpexpireat hpexpiretime hpttl hrandfield hscan hset hsetnx hstrlen httl hvals incr incrby
      incrbyfloat info keys lastsave latency latency|doctor latency|graph latency|help
      latency|histogram latency|history latency|latest latency|reset lcs lindex linsert llen lmove
      lmpop lolwut lpop lpos lpush lpushx lrange lrem lset ltrim memory memory|census memory|doctor
      memory|help memory|malloc-stats memory|purge memory|stats memory|usage metrics mget migrate
      module module|help module|list module|load module|loadex module|unload monitor move mset
      msetnx multi object object|encoding object|freq object|help object|idletime object|refcount
      persist pexpire pexpireat pexpiretime pfadd pfcount pfdebug pfmerge pfselftest ping psetex
      psubscribe psync pttl publish pubsub pubsub|channels pubsub|event pubsub|help pubsub|numpat
      pubsub|numsub pubsub|shardchannels pubsub|shardnumsub punsubscribe quit randomkey readonly
      readwrite rename renamenx replconf replicaof reset restore restore-asking role rpop rpoplpush
      rpush rpushx sadd save scan scard script script|debug script|exists script|flush script|help
      script|kill script|load sdiff sdiffstore select sentinel sentinel|ckquorum sentinel|failover
      sentinel|flushconfig sentinel|get-master-addr-by-name sentinel|help sentinel|master
      sentinel|masters sentinel|monitor sentinel|myid sentinel|pending-scripts sentinel|remove
      sentinel|replicas sentinel|reset sentinel|sentinels sentinel|set sentinel|slaves set setbit
      setex setnx setrange shutdown sinter sintercard sinterstore sismember slaveof slowlog
      slowlog|get slowlog|help slowlog|len slowlog|reset smembers smismember smove sort sort_ro spop
      spublish srandmember srem sscan ssubscribe strlen subscribe substr sunion sunionstore
      sunsubscribe swapdb sync time touch ttl type unlink unsubscribe unwatch verify wait waitaof
      watch xack xadd xautoclaim xclaim xdel xgroup xgroup|create xgroup|createconsumer
      xgroup|delconsumer xgroup|destroy xgroup|help xgroup|setid xinfo xinfo|consumers xinfo|groups
      xinfo|help xinfo|stream xlen xpending xrange xread xreadgroup xrevrange xsetid xtrim zadd
      zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount zmpop zmscore
      zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem
      zremrangebylex zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore
      zrevrank zscan zscore zunion zunionstore
      """;

  private static final Set<String> NAMES = Set.of(TEXT.strip().split("\\s+", -1));

  private OlderRules() {}

  /// Whether a rule names a command that nodes of peer version 3 do not know.
  static boolean needsVersion4(String rule) {
    return OF_VERSION_4.contains(rule.substring(1));
  }

  /// Whether it can read `+NAME` or `-NAME`.
  static boolean includes(String commandRule) {
    String name = commandRule.substring(1);
    int bar = name.indexOf('|');
    return NAMES.contains(name) || (bar > 0 && takesFirstArgument(name.substring(0, bar)));
  }

  private static boolean takesFirstArgument(String command) {
    return NAMES.contains(command)
        && NAMES.stream().noneMatch(name -> name.startsWith(command + "|"));
  }
}
