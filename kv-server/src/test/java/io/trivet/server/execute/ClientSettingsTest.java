package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.RequestDecoder;
import io.trivet.server.resp.RequestLimits;
import java.lang.foreign.Arena;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Each setting of a client holds in each context in which one shard executes its commands.
final class ClientSettingsTest {
  /// A write that creates the key `k`, and requests that read it. DBSIZE needs a worker.
  enum Context {
    NATIVE("SET k value", "GET k"),
    PLAIN("HSET k f value", "HGET k f"),
    SEVERAL_KEYS("SET k value", "MGET k k"),
    MULTI("SET k value", "MULTI;GET k;EXEC"),
    MULTI_AFTER_INSPECTION("SET k value", "MULTI;MEMORY USAGE k;GET k;EXEC"),
    MULTI_ON_WORKER("SET k value", "MULTI;DBSIZE;GET k;EXEC"),
    SCRIPT("SET k value", "EVAL return(redis.call('GET','k')) 0"),
    SCRIPT_IN_MULTI("SET k value", "MULTI;EVAL return(redis.call('GET','k')) 0;EXEC"),
    SCRIPT_ON_WORKER("SET k value", "EVAL redis.call('DBSIZE')return(redis.call('GET','k')) 0"),
    WORKER("RPUSH k value", "SORT_RO k ALPHA"),
    BLOCKING("XADD k 1 f value", "XREAD BLOCK 0 STREAMS k 0"),
    UNBLOCKED("XADD k 1 f old", "XREAD BLOCK 0 STREAMS k 1");

    private final String write;
    private final String read;

    Context(String write, String read) {
      this.write = write;
      this.read = read;
    }
  }

  private static final List<CommandSpec> COMMANDS = NativeCommands.bind(AllCommands.declared());

  private final NodeFixture node = new NodeFixture(COMMANDS);
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();
  private final Arena arena = Arena.ofConfined();

  @AfterEach
  void close() {
    node.close();
    arena.close();
  }

  @Test
  void aReadUpdatesTheAccessClockUnlessTheClientAsksForNoTouch() {
    ask(other, "CLIENT NO-TOUCH ON");
    for (Context context : Context.values()) {
      for (String noTouch : List.of("ON", "OFF")) {
        ask(client, "CLIENT NO-TOUCH " + noTouch);
        assertThat(read(context)).as("%s", context).contains("value");
        assertThat(wasTouched()).as("%s %s", context, noTouch).isEqualTo(noTouch.equals("OFF"));
      }
    }
  }

  @Test
  void touchOverridesNoTouch() {
    ask(client, "CLIENT NO-TOUCH ON;SET k v");
    for (String touch :
        List.of("TOUCH k", "MULTI;TOUCH k;EXEC", "EVAL redis.call('TOUCH','k') 0")) {
      node.pass(10_000);
      ask(client, touch);
      assertThat(wasTouched()).as(touch).isTrue();
    }
  }

  @Test
  void aReadIsTracked() {
    ask(client, "HELLO 3;CLIENT TRACKING ON");
    for (Context context : Context.values()) {
      assertThat(read(context)).as("%s", context).contains("value");
      ask(other, "DEL k");
      assertThat(client.take()).as("%s", context).endsWith("invalidate\r\n*1\r\n$1\r\nk\r\n");
    }
  }

  @Test
  void aReadUsesTheSelectedDatabase() {
    ask(other, "SELECT 3");
    ask(client, "SELECT 3");
    for (Context context : Context.values()) {
      assertThat(read(context)).as("%s", context).contains("value");
    }
  }

  @Test
  void aReadNeedsPermission() {
    ask(other, "ACL SETUSER u on nopass +@all ~allowed");
    ask(client, "AUTH u x");
    for (Context context : Context.values()) {
      assertThat(read(context))
          .as("%s", context)
          .contains("No permissions")
          .doesNotContain("value");
    }
  }

  @Test
  void repliesCanBeTurnedOff() {
    for (Context context : Context.values()) {
      ask(client, "CLIENT REPLY OFF");
      assertThat(read(context) + ask(client, "CLIENT REPLY ON"))
          .as("%s", context)
          .isEqualTo("+OK\r\n");
    }
  }

  /// Creates `k`, lets time pass, and returns the replies to the client's read.
  private String read(Context context) {
    ask(other, "DEL k;" + context.write);
    node.pass(10_000);
    String replies = ask(client, context.read);
    if (context == Context.UNBLOCKED) {
      node.pass(10_000);
      ask(other, "XADD k 2 f value");
    }
    return replies + client.take();
  }

  private boolean wasTouched() {
    return ask(other, "OBJECT IDLETIME k").equals(":0\r\n");
  }

  /// Sends requests in native memory, as a socket delivers them.
  private String ask(NodeClient sender, String requests) {
    for (String request : requests.split(";", -1)) {
      String[] words = request.split(" ", -1);
      StringBuilder encoded = new StringBuilder("*" + words.length + "\r\n");
      for (String word : words) {
        encoded.append("$" + word.length() + "\r\n" + word + "\r\n");
      }
      RequestDecoder decoder = new RequestDecoder(RequestLimits.DEFAULT);
      var _ = decoder.decode(arena.allocateFrom(encoded.toString()).address(), encoded.length());
      sender.send(decoder.request());
    }
    return sender.take();
  }
}
