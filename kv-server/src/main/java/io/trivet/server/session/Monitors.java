package io.trivet.server.session;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ConnectionType;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The clients that see all commands: MONITOR.
///
/// ```
/// +1339518083.107412 [0 127.0.0.1:60866] "SET" "a" "b"
/// ```
///
/// A line shows 1 MiB of a request, and then says how much more there was, as the slow log does:
/// quoted, a large value would take several times its size of the heap.
///
/// A shard port's monitors see what that member executes. The node port's monitors see a command on
/// the node to which its client is connected, whether it is executed there or forwarded, and a
/// script's calls where it runs. Other nodes are among them, and get each line as a push.
///
/// Threads: any; a line is handed over on the loop of the client that sees it. While nobody looks a
/// command costs a few reads.
public final class Monitors {
  private static final int MOST_SHOWN_BYTES = 1 << 20;

  private static final byte[] PUSH_OF_ONE = ">1\r\n".getBytes(StandardCharsets.US_ASCII);

  private final List<Session> sessions = new CopyOnWriteArrayList<>();

  private volatile List<Session> ofNodePort = List.of();

  /// Shows all commands to the monitors of the node port too.
  void showAlsoTo(Monitors nodePort) {
    ofNodePort = nodePort.sessions;
  }

  void add(Session session) {
    sessions.add(session);
  }

  void remove(Session session) {
    sessions.remove(session);
  }

  /// Whether nobody looks.
  public boolean isEmpty() {
    return sessions.isEmpty() && ofNodePort.isEmpty();
  }

  /// Whether monitors see a command when it has been executed. They see a script when it begins.
  public static boolean isShown(CommandSpec spec) {
    return !spec.has(CommandFlag.ADMIN) && !spec.has(CommandFlag.SKIP_MONITOR);
  }

  /// Shows a command that this member executes for a client.
  ///
  /// @param nowUs on the wall clock, in microseconds
  public void show(CommandSpec spec, Request request, int database, Session client, long nowUs) {
    if (!client.isNodeRelay()) {
      send(line(spec, request, database, origin(client), nowUs), true, !client.isOtherNode());
    }
  }

  /// The same for a command that a script has called.
  public void showCall(CommandSpec spec, Request request, int database, long nowUs) {
    send(line(spec, request, database, "lua", nowUs), true, true);
  }

  /// Notes the commands of a request before it is forwarded, because forwarding an EXEC ends its
  /// transaction.
  ///
  /// @param hasRemoteHome whether another node coordinates it, and gets only its data commands
  /// @return shows them; to be run while the request is valid
  public Runnable prepare(
      boolean hasRemoteHome, CommandSpec spec, Request request, Session client) {
    if (isEmpty()) {
      return () -> {};
    }
    List<Transaction.Queued> commands = new ArrayList<>();
    if (spec.handler() == FlowHandler.EXEC) {
      commands.addAll(client.transaction().queued());
      commands.removeIf(each -> hasRemoteHome && !each.spec().usesKeyspace()); // run here
    }
    commands.add(new Transaction.Queued(spec, request));
    long nowUs = client.server().clock().wallUs();
    int database = client.databaseIndex();
    List<Transaction.Queued> shown =
        commands.stream()
            .filter(each -> isShown(each.spec()) || each.spec().handler() instanceof ScriptHandler)
            .toList();
    return () ->
        shown.forEach(each ->
            send(line(each.spec(), each.request(), database, origin(client), nowUs), false, true));
  }

  private void send(byte[] line, boolean toShardPort, boolean toNodePort) {
    for (List<Session> monitors : List.of(sessions, ofNodePort)) {
      for (Session each : monitors) {
        if (each.entrance() == Entrance.MEMBER ? toShardPort : toNodePort) {
          each.buffers().show(each.isOtherNode() ? asPush(line) : line);
        }
      }
    }
  }

  private static byte[] asPush(byte[] line) {
    return ByteBuffer.allocate(PUSH_OF_ONE.length + line.length).put(PUSH_OF_ONE).put(line).array();
  }

  /// A line that tells a monitor something, in the form of a command.
  ///
  /// @param text without quotes or line breaks
  public static byte[] notice(String source, String text, long nowUs) {
    return (head(0, source, nowUs) + " \"" + text + "\"\r\n").getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String head(int database, String source, long nowUs) {
    return "+%d.%06d [%d %s]".formatted(nowUs / 1_000_000, nowUs % 1_000_000, database, source);
  }

  private static byte[] line(
      CommandSpec spec, Request request, int database, String source, long nowUs) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    line.writeBytes(head(database, source, nowUs).getBytes(StandardCharsets.ISO_8859_1));
    int left = MOST_SHOWN_BYTES;
    int word = 0;
    for (; word < request.count() && left > 0; word++) {
      Bytes shown = spec.shown(request, word, left);
      line.write(' ');
      quote(
          shown.length() == left ? CommandLog.shortened(shown, request.length(word)) : shown, line);
      left -= shown.length();
    }
    if (word < request.count()) {
      line.write(' ');
      quote(CommandLog.moreArguments(request.count() - word), line);
    }
    line.write('\r');
    line.write('\n');
    return line.toByteArray();
  }

  private static void quote(Bytes word, ByteArrayOutputStream line) {
    line.write('"');
    for (int i = 0; i < word.length(); i++) {
      int octet = word.at(i) & 0xFF;
      switch (octet) {
        case '"', '\\' -> escape(octet, line);
        case '\n' -> escape('n', line);
        case '\r' -> escape('r', line);
        case '\t' -> escape('t', line);
        case 7 -> escape('a', line);
        case '\b' -> escape('b', line);
        default -> {
          if (octet >= ' ' && octet <= '~') {
            line.write(octet);
          } else {
            escape('x', line);
            line.write(Character.forDigit(octet >> 4, 16));
            line.write(Character.forDigit(octet & 15, 16));
          }
        }
      }
    }
    line.write('"');
  }

  private static void escape(int letter, ByteArrayOutputStream line) {
    line.write('\\');
    line.write(letter);
  }

  /// How a line names a client.
  public static String origin(Session session) {
    return session.connectionType() == ConnectionType.UNIX
        ? "unix:" + session.host()
        : session.address();
  }
}
