package io.trivet.cli.mirror;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.MirrorConnection;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;

/// A [MirrorConnection] over a socket.
record RespMirrorConnection(String primary, RespClient client) implements MirrorConnection {

  @Override
  public void send(LinkRequest request) throws IOException {
    client.send(request.command());
    try {
      client.flush();
    } catch (IOException e) {
      throw disconnected(e);
    }
  }

  @Override
  public List<Bytes> receive() throws IOException {
    RespValue reply;
    try {
      reply = client.read();
    } catch (IOException e) {
      throw disconnected(e);
    }
    if (reply instanceof RespValue.Failure error) {
      String message = error.message().split(", with args", -1)[0];
      throw List.of("ERR", "NOPERM").contains(error.code())
          ? new BrokenLinkException(primary + " answers: " + message)
          : MirrorConnection.failure(primary, message);
    }
    return Words.strings(reply);
  }

  private IOException disconnected(IOException cause) {
    return new IOException(primary + " does not answer: " + cause.getMessage(), cause);
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
