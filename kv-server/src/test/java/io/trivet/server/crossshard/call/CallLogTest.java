package io.trivet.server.crossshard.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandTable;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.node.AllCommands;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.ReplyHints;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Scripts are Java functions here, and the shards are counters that INCRBY changes.
@Timeout(30)
final class CallLogTest {
  private static final CommandTable COMMANDS = CommandTable.of(AllCommands.declared());

  private interface Calls {
    long add(String key, long amount);

    long get(String key);

    void flush();

    void publish(long message);

    void poll();
  }

  /// A store on which scripts run to their end, with restarts.
  private static final class Server {
    private final boolean predicts;
    private final ReplyHints hints = new ReplyHints();
    private Map<String, Long> data = new HashMap<>();
    private final List<Long> published = new ArrayList<>();
    private int batches;
    private int restarts;
    private int passes;

    Server(boolean predicts) {
      this.predicts = predicts;
    }

    long run(ToLongFunction<Calls> script) {
      batches = 0;
      passes = 0;
      Map<String, Long> before = new HashMap<>(data);
      published.clear();
      try {
        return attempt(script, predicts);
      } catch (CallLog.DivergedException _) {
        restarts++;
        data = before;
        published.clear();
        return attempt(script, false);
      }
    }

    private long attempt(ToLongFunction<Calls> script, boolean mayPredict) {
      boolean[] hasEnded = {false};
      CallLog.Shards shards =
          (commands, isLast) -> {
            assertThat(hasEnded[0]).as("a batch after the last").isFalse();
            hasEnded[0] = isLast;
            batches++;
            return commands.stream().map(this::execute).toList();
          };
      CallLog log = new CallLog(shards, new ReplyPredictor(hints, null), mayPredict);
      while (true) {
        passes++;
        log.beginPass();
        try {
          long result = script.applyAsLong(calls(log));
          log.endPass();
          return result;
        } catch (CallLog.ReplayException _) {
          // again
        }
      }
    }

    private Reply execute(Command command) {
      Request request = command.request();
      return Reply.integer(
          switch (command.spec().name()) {
            case "get" -> data.getOrDefault(request.word(1).toString(), 0L);
            case "incrby" -> data.merge(request.word(1).toString(), request.int64(2), Long::sum);
            default -> {
              data.clear();
              yield 0L;
            }
          });
    }

    private static Command command(String... arguments) {
      Request request = Request.of(arguments);
      return new Command(0, COMMANDS.find(request), request);
    }

    private static long call(CallLog log, int key, String... arguments) {
      ReplyHints.Site site = new ReplyHints.Site("sha", "user", arguments[0], key, 0);
      return ((Reply.Int64) log.call(command(arguments), site)).value();
    }

    private Calls calls(CallLog log) {
      return new Calls() {
        @Override
        public long add(String key, long amount) {
          return call(log, key.charAt(0), "incrby", key, "" + amount);
        }

        @Override
        public long get(String key) {
          return call(log, key.charAt(0), "get", key);
        }

        @Override
        public void flush() {
          call(log, -1, "flushdb");
        }

        @Override
        public void publish(long message) {
          Command command = command("publish", "c", "" + message);
          var _ = log.callOnce(command, () -> Reply.oneIf(published.add(message)));
        }

        @Override
        public void poll() {
          log.poll();
        }
      };
    }
  }

  @Test
  void predictionsNeverChangeTheReplyTheDataOrTheMessages() {
    int restarts = 0;
    for (int seed = 0; seed < 400; seed++) {
      ToLongFunction<Calls> script = randomScript(seed);
      Server plain = new Server(false);
      Server predicting = new Server(true);
      for (int run = 0; run < 8; run++) {
        assertThat(predicting.run(script)).as("seed %d", seed).isEqualTo(plain.run(script));
        assertThat(predicting.data).as("seed %d", seed).isEqualTo(plain.data);
        assertThat(predicting.published).as("seed %d", seed).isEqualTo(plain.published);
      }
      restarts += predicting.restarts;
    }
    assertThat(restarts).isGreaterThan(100);
  }

  /// Each reply is dropped, returned, published, or decides a later key, amount or the end.
  private static ToLongFunction<Calls> randomScript(int seed) {
    return calls -> {
      SplittableRandom random = new SplittableRandom(seed);
      long result = 0;
      for (int left = random.nextInt(1, 10); left > 0; left--) {
        long reply = calls.add("" + (char) ('a' + random.nextInt(6)), random.nextInt(2));
        switch (random.nextInt(8)) {
          case 0 -> result = 31 * result + reply;
          case 1 -> calls.publish(reply / 2);
          case 2 -> calls.add("x" + reply / 3, 1);
          case 3 -> calls.add("y", reply % 2);
          case 4 -> left = reply % 3 == 0 ? 0 : left;
          default -> {}
        }
      }
      return result;
    };
  }

  @Test
  void prefetchedReadsNeverChangeTheReplyTheDataOrTheMessages() {
    int plainBatches = 0;
    int prefetchingBatches = 0;
    for (int seed = 0; seed < 60; seed++) {
      ToLongFunction<Calls> script = randomLoop(seed);
      Server plain = new Server(false);
      Server predicting = new Server(true);
      for (int run = 0; run < 4; run++) {
        assertThat(predicting.run(script)).as("seed %d", seed).isEqualTo(plain.run(script));
        assertThat(predicting.data).as("seed %d", seed).isEqualTo(plain.data);
        assertThat(predicting.published).as("seed %d", seed).isEqualTo(plain.published);
      }
      plainBatches += plain.batches;
      prefetchingBatches += predicting.batches;
    }
    assertThat(prefetchingBatches).isLessThan(plainBatches / 2);
  }

  /// Branches on many reads, and writes keys that it reads later.
  private static ToLongFunction<Calls> randomLoop(int seed) {
    return calls -> {
      SplittableRandom random = new SplittableRandom(seed);
      long sum = 0;
      for (int i = 0; i < 200; i++) {
        long value = calls.get("k" + random.nextInt(300));
        String other = "k" + random.nextInt(300);
        int action = random.nextInt(200);
        sum = 3 * sum + value;
        if (action < 40 && value % 2 == 0) {
          calls.add(other, action + 1);
        } else if (action < 50 && value % 2 == 1) {
          sum += calls.get("k" + value % 300);
        } else if (action == 50) {
          calls.publish(value);
        } else if (action == 51 && value % 2 == 1) {
          calls.flush();
        }
      }
      return sum;
    };
  }

  @Test
  void aLoopThatBranchesOnEachReadNeedsFewBatches() {
    ToLongFunction<Calls> purge =
        calls -> {
          long purged = 0;
          for (int i = 0; i < 2_000; i++) {
            if (calls.get("k" + i) == 1) {
              purged += calls.add("k" + i, -1) + 1;
            }
          }
          return purged;
        };
    Server server = new Server(true);
    for (int run = 0; run < 2; run++) {
      for (int i = 0; i < 2_000; i += 2) {
        server.data.put("k" + i, 1L);
      }
      assertThat(server.run(purge)).isEqualTo(1_000);
    }
    assertThat(server.batches).isLessThan(ReadPrefetch.MIN_WAITS + 10);
  }

  @Test
  void aScriptThatFollowsPointersRunsAheadOnlyAFewTimes() {
    Server server = new Server(true);
    for (long i = 0; i < 2_000; i++) {
      server.data.put("k" + i, i + 1);
    }
    ToLongFunction<Calls> follow =
        calls -> {
          long last = 0;
          for (long next = calls.get("k0"); next != 0; next = calls.get("k" + next)) {
            last = next;
          }
          return last;
        };
    server.run(follow);

    assertThat(server.run(follow)).isEqualTo(2_000);
    assertThat(server.passes).isEqualTo(ReadPrefetch.MAX_RUNS + 1);
  }

  @Test
  void aQueueScriptLearnsToWaitOnlyForTheIdOfItsJob() {
    ToLongFunction<Calls> addJob =
        calls -> {
          long id = calls.add("id", 1);
          calls.add("paused", 0);
          calls.add("job:" + id, 1);
          calls.add("events", 1);
          return calls.add("waiting", 1);
        };
    Server server = new Server(true);
    for (int job = 1; job <= 20; job++) {
      assertThat(server.run(addJob)).isEqualTo(job);
    }
    assertThat(server.batches).isEqualTo(2);
    assertThat(server.restarts).isEqualTo(1);
  }

  @Test
  void aLoopOfWritesNeedsFewBatchesAndPasses() {
    Server server = new Server(true);
    server.run(calls -> {
      for (int i = 0; i < 10_000; i++) {
        calls.add("list", 1);
      }
      return 0;
    });
    assertThat(server.data).containsEntry("list", 10_000L);
    assertThat(server.batches).isLessThan(12);
    assertThat(server.passes).isLessThan(12);
  }

  @Test
  void aScriptThatOutgrowsTheLogContinuesOneCommandAtATime() {
    Server server = new Server(true);
    long sum =
        server.run(calls -> {
          long total = 0;
          for (int i = 0; i < 20_000; i++) {
            total += calls.add("list", 1);
          }
          return total;
        });
    assertThat(sum).isEqualTo(20_000L * 20_001 / 2);
    assertThat(server.batches).isGreaterThan(1_000);
  }

  @Test
  void aWrongPredictionCannotMakeAScriptLoopForever() {
    Server server = new Server(true);
    server.run(calls -> calls.add("flag", 0));
    server.data.put("flag", 1L);
    long flag =
        server.run(calls -> {
          long seen = calls.add("flag", 0);
          while (seen == 0) {
            calls.poll();
          }
          return seen;
        });
    assertThat(flag).isEqualTo(1);
  }
}
