package io.trivet.server.node;

import io.netty.buffer.ByteBuf;
import io.trivet.server.dispatch.RemoteRoutes;
import io.trivet.server.dispatch.RoutedClient;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.CommandError;
import io.trivet.server.resp.Request;
import io.trivet.server.route.Router;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.LocalLink;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.Session;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// A client of a [NodeFixture]: what a connection does, without a socket. It can stop reading.
public final class NodeClient implements RoutedClient, LocalLink, Outbox.Sender {
  private final NodeFixture node;
  private final int port;
  private final Entrance entrance;
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final ArrayDeque<Request> requests = new ArrayDeque<>();
  private final Outbox outbox;
  private final Session session;
  private final Router router;
  private boolean isParked;
  private boolean isTouched;
  private boolean isClosed;
  private boolean isReading = true;
  private long unsentBytes;

  NodeClient(NodeFixture node, int port, Entrance entrance) {
    this.node = node;
    this.port = port;
    this.entrance = entrance;
    this.outbox = node.outbox(this);
    this.session = node.open(outbox, this);
    this.router = new Router(session);
    CommandError refusal = session.admission();
    if (refusal != null) {
      session.reply(refusal.reply(), 0);
      session.closeAfterReply();
      touch();
    }
  }

  /// Sends a request and gives what has come back so far, ISO-8859-1.
  public String ask(String... words) {
    send(words);
    return take();
  }

  /// Sends a request.
  public void send(String... words) {
    send(Request.of(words));
  }

  /// Sends a request.
  public void send(Request request) {
    requests.add(request);
    process();
    node.settle();
  }

  /// What has come and not been taken yet; `<closed>` at its end if the node closed the connection.
  public String take() {
    node.settle();
    String text = received.toString(StandardCharsets.ISO_8859_1);
    received.reset();
    return isClosed ? text + "<closed>" : text;
  }

  /// Takes nothing from the socket any more: what is sent piles up.
  public void stopReading() {
    isReading = false;
  }

  /// Takes what it has left unread, which no turn of the loop notices.
  public void drain() {
    unsentBytes = 0;
  }

  /// Goes away.
  public void disconnect() {
    abort();
    node.settle();
  }

  /// Whether the connection is closed.
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public Router router() {
    return router;
  }

  @Override
  public Session session() {
    return session;
  }

  @Override
  public void resume() {
    isParked = false;
    process();
  }

  @Override
  public void routeAgain(Request request) {
    requests.addFirst(request);
    onLoop(this::retry);
  }

  @Override
  public ScheduledExecutorService loop() {
    return node.loop();
  }

  @Override
  public @Nullable RemoteRoutes remoteRoutes() {
    return null;
  }

  @Override
  public Entrance entrance() {
    return entrance;
  }

  @Override
  public String address() {
    return "127.0.0.1:" + port;
  }

  @Override
  public boolean isParked() {
    return isParked;
  }

  @Override
  public void touch() {
    if (!isTouched) {
      isTouched = true;
      node.loop().execute(this::endTurn);
    }
  }

  @Override
  public void abort() {
    if (!isClosed) {
      isClosed = true;
      node.dispatcher().disconnected(this);
      session.disconnected();
      outbox.close();
    }
  }

  @Override
  public long unsentBytes() {
    return unsentBytes;
  }

  @Override
  public void send(ByteBuf bytes) {
    if (isReading) {
      try {
        bytes.readBytes(received, bytes.readableBytes());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else {
      unsentBytes += bytes.readableBytes();
    }
    bytes.release();
  }

  private void process() {
    touch();
    node.dispatcher().beginBatch();
    while (!isParked && !isClosed && !session.closesAfterReply() && !requests.isEmpty()) {
      RequestState outcome = node.dispatcher().dispatch(this, requests.peek());
      isParked = outcome != RequestState.DONE;
      if (outcome != RequestState.AGAIN) {
        requests.remove();
      }
    }
  }

  private void endTurn() {
    isTouched = false;
    node.writeLog();
    outbox.seal();
    session.endTurn(session.server().clock().monotonicNs());
    if (session.closesAfterReply() && !isClosed) {
      outbox.whenEmpty(this::abort);
    }
  }
}
