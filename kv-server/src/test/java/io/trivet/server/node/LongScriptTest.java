package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Scripts on a real node: one that does not end, and what they find on its disk.
@Timeout(60)
@Tag("servers")
final class LongScriptTest {
  private static final String LIBRARY =
      "#!lua name=l\n"
          + "redis.register_function('f', function(keys) return redis.call('incr', keys[1]) end)";

  @TempDir Path folder;

  @Test
  void anEndlessScriptHoldsUpOnlyThoseWhoNeedItsKeys() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "busy-reply-threshold 50");
        RedisTalk runner = node.talk();
        RedisTalk other = node.talk()) {
      begin(runner, "redis.call('get','held') while true do end");
      RunningServer.await(() -> other.ask("GET", "held").startsWith("BUSY"));
      assertThat(other.ask("PING")).startsWith("BUSY");
      assertThat(other.ask("DBSIZE")).startsWith("BUSY");
      assertThat(other.ask("MSET", "free", "1", "held", "1")).startsWith("BUSY");
      assertThat(other.ask("EVAL", "return redis.call('incr','free')", "0")).isEqualTo("1");
      assertThat(other.ask("FUNCTION", "KILL")).contains("SCRIPT KILL");
      RunningServer.await(() -> other.ask("SCRIPT", "KILL").equals("OK"));
      assertThat(runner.next()).startsWith("ERR Script killed by user");
      assertThat(other.ask("INCR", "held")).isEqualTo("1");
    }
  }

  @Test
  void anEndlessFunctionHoldsUpChangesOfLibrariesAndNoOtherFunction() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "busy-reply-threshold 50");
        RedisTalk runner = node.talk();
        RedisTalk other = node.talk()) {
      String endless = " redis.register_function('g', function() while true do end end)";
      assertThat(other.ask("FUNCTION", "LOAD", LIBRARY + endless)).isEqualTo("l");
      runner.send("FCALL g 1 held\r\n".getBytes(StandardCharsets.US_ASCII));
      RunningServer.await(() -> other.ask("GET", "held").startsWith("BUSY"));

      assertThat(other.ask("FCALL", "f", "1", "free")).isEqualTo("1");
      assertThat(other.ask("FUNCTION", "DELETE", "l")).startsWith("BUSY");

      RunningServer.await(() -> other.ask("FUNCTION", "KILL").equals("OK"));
      assertThat(runner.next()).startsWith("ERR Script killed by user");
      assertThat(other.ask("FUNCTION", "DELETE", "l")).isEqualTo("OK");
    }
  }

  @Test
  void theEndOfTheNodeTakesAnEndlessWriterBackAndKeepsTheFunctions() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "busy-reply-threshold 50");
        RedisTalk runner = node.talk();
        RedisTalk other = node.talk()) {
      assertThat(other.ask("FUNCTION", "LOAD", LIBRARY)).isEqualTo("l");
      begin(runner, "redis.call('set','n',7) while true do end");
      RunningServer.await(() -> other.ask("GET", "n").startsWith("BUSY"));
      assertThat(other.ask("SCRIPT", "KILL")).startsWith("UNKILLABLE");
    }
    try (RunningServer node = RunningServer.restart(folder);
        RedisTalk client = node.talk()) {
      assertThat(client.ask("FCALL", "f", "1", "n")).isEqualTo("1");
    }
  }

  @Test
  void aLongScriptReadsKeysAndCollectionsFromTheDisk() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "enable-debug-command yes");
        RedisTalk client = node.talk()) {
      String fill = "for k=1,20 do for i=1,200 do redis.call('sadd','s'..k,'m'..i) end end";
      client.ask("EVAL", fill, "0");
      assertThat(client.ask("DEBUG", "RELOAD")).isEqualTo("OK");
      String count =
          "local n=0 for k=1,20 do redis.call('expire','s'..k,1000)"
              + " n=n+redis.call('srem','s'..k,'m1')+redis.call('scard','s'..k) end return n";
      assertThat(client.ask("EVAL", count, "0")).isEqualTo("4000");
      assertThat(client.ask("DEBUG", "RELOAD")).isEqualTo("OK");
      assertThat(client.ask("EVAL", count, "0")).isEqualTo("3980");
    }
  }

  @Test
  void timeStandsStillForEachScript() throws IOException {
    try (RunningServer node = RunningServer.start(folder);
        RedisTalk client = node.talk()) {
      String script =
          "local function now() return table.concat(redis.call('time'), '.') end local first ="
              + " now() for i=1,1e5 do end return now() == first and first or 'moved'";
      String first = client.ask("EVAL", script, "0");
      assertThat(first).matches("[0-9.]+");
      assertThat(client.ask("EVAL", script, "0")).isNotEqualTo(first);
    }
  }

  private static void begin(RedisTalk client, String script) throws IOException {
    client.send(("EVAL \"" + script + "\" 0\r\n").getBytes(StandardCharsets.US_ASCII));
  }
}
