package io.trivet.server.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.trivet.raft.NodeAddress;
import io.trivet.server.resp.Request;
import io.trivet.server.view.FailoverControl;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Failovers as any member of the group can be asked for them: the primary hands over, and the
/// others ask the primary, as a client of it, on a short-lived thread, with the name and password
/// of masteruser and masterauth if they are set.
///
/// Threads: any; nothing waits.
final class AskedFailover implements FailoverControl {

  private static final Logger LOG = LoggerFactory.getLogger(AskedFailover.class);

  private static final int PATIENCE_MS = 2_000;

  private final Supplier<@Nullable NodeAddress> primary;
  private final FailoverCall call;
  private final ThreadFactory threads;
  private final AtomicBoolean isAsking = new AtomicBoolean();
  private volatile @Nullable FailoverControl own;

  /// @param primary where clients reach the primary; null while none is known
  AskedFailover(Supplier<@Nullable NodeAddress> primary, FailoverCall call, ThreadFactory threads) {
    this.primary = primary;
    this.call = call;
    this.threads = threads;
  }

  /// This node can be primary itself, and then hands over by this.
  void own(FailoverControl control) {
    own = control;
  }

  @Override
  public Answer begin(Request request) {
    FailoverControl control = own;
    return control == null ? Answer.NOT_PRIMARY : control.begin(request);
  }

  @Override
  public Answer beginFromAnywhere(Consumer<@Nullable String> told) {
    FailoverControl control = own;
    Answer here = control == null ? Answer.NOT_PRIMARY : control.beginFromAnywhere(told);
    NodeAddress there = primary.get();
    if (here != Answer.NOT_PRIMARY || there == null) {
      return here;
    }
    if (!isAsking.compareAndSet(false, true)) {
      return Answer.BUSY;
    }
    Thread asking =
        threads.newThread(() -> {
          String failure = ask(call.address().apply(there));
          if (failure != null) {
            LOG.warn(
                "the primary did not confirm the failover primary={} reason={}", there, failure);
          }
          told.accept(failure);
        });
    asking.setName("ask-failover");
    asking.start();
    return Answer.PASSED_ON;
  }

  @Override
  public boolean abort() {
    FailoverControl control = own;
    return control != null && control.abort();
  }

  /// As an array of bulk strings: a password may have any byte.
  private static byte[] request(List<String> words) {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes("*%d\r\n".formatted(words.size()).getBytes(UTF_8));
    words.forEach(word -> word(request, word));
    return request.toByteArray();
  }

  private static void word(ByteArrayOutputStream request, String word) {
    byte[] bytes = word.getBytes(ISO_8859_1); // the configuration has a character for each byte
    request.writeBytes("$%d\r\n".formatted(bytes.length).getBytes(UTF_8));
    request.writeBytes(bytes);
    request.writeBytes("\r\n".getBytes(UTF_8));
  }

  /// Returns what went wrong, or null.
  private @Nullable String ask(NodeAddress there) {
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(there.host(), there.port()), PATIENCE_MS);
      plain.setSoTimeout(PATIENCE_MS);
      Socket socket = call.securing().secure(plain, there);
      OutputStream out = socket.getOutputStream();
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      String answer = null;
      for (List<String> words : call.requests().get()) {
        out.write(request(words));
        answer = in.readLine(); // a primary without a password refuses one, and serves all the same
      }
      return failure(answer);
    } catch (IOException e) {
      return "no answer from " + there + ": " + e.getMessage();
    } finally {
      isAsking.set(false);
    }
  }

  private static @Nullable String failure(@Nullable String answer) throws EOFException {
    if (answer == null || answer.isEmpty()) {
      throw new EOFException("the connection was closed");
    }
    if (answer.startsWith("-NOAUTH")) {
      return "masterauth of this node is not its password";
    }
    return answer.startsWith("+") ? null : answer.substring(1);
  }
}
