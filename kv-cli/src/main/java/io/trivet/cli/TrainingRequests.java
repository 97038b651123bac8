package io.trivet.cli;

import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.util.List;

/// Requests of every data type, as applications send them, for [AotTraining]. A method gets quick
/// code at its first call only if the training has called it a few hundred times (ADR 0143).
final class TrainingRequests {
  private static final int ROUNDS = 300;
  private static final int TIMEOUT_MS = 30_000;

  /// `@` stands for the prefix of the keys, and `#` for the round.
  private static final List<String> REQUESTS =
      """
      SET @lock# owner NX PX 500
      SETEX @cached# 60 value
      GET @cached#
      EXISTS @cached#
      TTL @cached#
      TYPE @cached#
      MSET @a# 1 @b# 2
      MGET @a# @b# @c#
      DEL @a# @b#
      UNLINK @cached#
      HSET @session# user # seen 1
      HINCRBY @session# seen 1
      HMGET @session# user seen
      HGETALL @session#
      HDEL @session# seen
      EXPIRE @session# 60
      HSET @index field# #
      LPUSH @queue a b c
      RPUSH @queue d e
      RPOP @queue
      BRPOP @urgent @queue 1
      LMOVE @queue @active RIGHT LEFT
      LRANGE @queue 0 9
      LLEN @queue
      LREM @active -1 c
      SADD @tags tag# other
      SISMEMBER @tags tag#
      SREM @tags other
      SCARD @tags
      ZADD @ranking # player# 0 first 1 second
      ZINCRBY @ranking 1.5 player#
      ZSCORE @ranking player#
      ZREVRANK @ranking player#
      ZRANGEBYSCORE @ranking 0 # WITHSCORES LIMIT 0 5
      ZREM @ranking second
      BZPOPMIN @ranking 1
      XADD @events MAXLEN ~ 100 * event #
      XREAD COUNT 2 STREAMS @events 0
      SETBIT @days # 1
      PFADD @visitors #
      PUBLISH channel #
      WATCH @count
      MULTI
      INCR @count
      PEXPIRE @count 60000
      SET @last #
      EXEC
      PING
      """
          .lines()
          .toList();

  private static final String SCRIPT =
      """
      local id = redis.call('INCR', KEYS[1])
      local job = cmsgpack.unpack(cmsgpack.pack(cjson.decode(ARGV[1])))
      redis.call('HSET', KEYS[2], 'data', cjson.encode(job), 'id', id)
      return {id, redis.call('HGETALL', KEYS[2])}
      """;

  private TrainingRequests() {}

  /// Sends them to a local port.
  ///
  /// @throws IOException if one gets an error
  static void send(int port, String keyPrefix) throws IOException {
    try (RespClient client = RespClient.connect("127.0.0.1", port, TIMEOUT_MS)) {
      String sha = client.call("SCRIPT", "LOAD", SCRIPT).text();
      for (int round = 0; round < ROUNDS; round++) {
        for (String request : REQUESTS) {
          client.send(request.replace("@", keyPrefix).replace("#", "" + round).split(" ", -1));
        }
        String job = "{\"name\":\"mail\",\"to\":[1,2.5,true]}";
        client.send("EVALSHA", sha, "2", keyPrefix + "id", keyPrefix + "job" + round, job);
        client.flush();
        for (int i = 0; i <= REQUESTS.size(); i++) {
          if (client.read() instanceof RespValue.Failure(String message)) {
            throw new IOException("training request " + (i + 1) + " failed: " + message);
          }
        }
      }
    }
  }
}
