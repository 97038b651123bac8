package io.trivet.server.session;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ConnectionType;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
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
/// Threads: any; a line is handed over on the loop of the client that sees it. While nobody looks a
/// command costs a few reads.
public final class Monitors {
  private static final int MOST_SHOWN_BYTES = 1 << 20;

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

  /// Shows a command.
  ///
  /// @param source the address of the client that gave it, or `lua`
  /// @param nowUs on the wall clock, in microseconds
  public void show(CommandSpec spec, Request request, int database, String source, long nowUs) {
    byte[] line = line(spec, request, database, source, nowUs);
    for (Session each : sessions) {
      each.buffers().show(line);
    }
    for (Session each : ofNodePort) {
      each.buffers().show(line);
    }
  }

  private static byte[] line(
      CommandSpec spec, Request request, int database, String source, long nowUs) {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    String head =
        "+%d.%06d [%d %s]".formatted(nowUs / 1_000_000, nowUs % 1_000_000, database, source);
    line.writeBytes(head.getBytes(StandardCharsets.ISO_8859_1));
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
