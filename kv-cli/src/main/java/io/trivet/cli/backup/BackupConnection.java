package io.trivet.cli.backup;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A tool's throttled connection to the primary of a [LiveShard].
///
/// Threads: one at a time.
final class BackupConnection implements LiveShard.Connection {
  private final ServerAddress address;
  private final ClientPort primary;
  private final RespClient client;
  private final Pace pace;
  private long transferStartNs;

  /// Connects.
  BackupConnection(ClientPort primary, Pace pace) throws IOException {
    this.address = primary.address();
    this.client = primary.connect(LiveShard.TIMEOUT_MS);
    this.primary = primary;
    this.pace = pace;
  }

  @Override
  public LiveShard.Connection another() throws IOException {
    return new BackupConnection(primary, pace);
  }

  @Override
  public String name() {
    return address.toString();
  }

  @Override
  public void send(String... request) throws IOException {
    client.send(request);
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
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(address + " answers: " + message);
    }
    List<Bytes> elements = new ArrayList<>();
    for (RespValue each :
        reply instanceof RespValue.Array(List<RespValue> items) ? items : List.of(reply)) {
      elements.add(each instanceof RespValue.Bulk(Bytes bytes) ? bytes : Bytes.utf8(each.text()));
    }
    return elements;
  }

  private IOException disconnected(IOException cause) {
    return new IOException(address + " has disconnected: " + cause.getMessage(), cause);
  }

  @Override
  public void beforeTransfer(int bytes) throws IOException {
    pace.take(bytes);
    transferStartNs = pace.nowNs();
  }

  @Override
  public void afterTransfer() throws IOException {
    pace.restSince(transferStartNs + roundTripNs());
  }

  @Override
  public long roundTripNs() {
    return client.roundTripNs();
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
