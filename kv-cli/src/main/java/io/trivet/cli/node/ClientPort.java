package io.trivet.cli.node;

import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnknownHostException;

/// A port of a node for clients, and what the tools say there first.
///
/// @param address where it is
/// @param login with which it is entered
public record ClientPort(ServerAddress address, Login login) {
  private static final String CLOSED =
      "it closes the connection. A shard port does that while its node cannot reach a majority:"
          + " run kv cluster status on the node port";

  /// Connects, and logs in.
  ///
  /// @param timeoutMs bound of the connect and of every later wait for an answer
  /// @throws IOException if nobody answers, or the password is refused; the message names the port
  public RespClient connect(int timeoutMs) throws IOException {
    try {
      return login.connect(address, timeoutMs);
    } catch (PasswordRefusedException e) {
      throw new IOException(address + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw silent(e);
    }
  }

  /// Sends one command on a connection of its own, and returns the answer, which may be an error.
  ///
  /// @throws IOException if there is none; the message names the port
  public RespValue call(int timeoutMs, String... words) throws IOException {
    try (RespClient client = connect(timeoutMs)) {
      RespValue reply;
      try {
        reply = HiddenTopology.call(client, words);
      } catch (IOException e) {
        throw silent(e);
      }
      if (reply instanceof RespValue.Failure refusal && refusal.code().equals("NOAUTH")) {
        throw new IOException(address + ": " + Login.MISSING);
      }
      if (reply instanceof RespValue.Failure refusal && refusal.code().equals("NOPERM")) {
        throw new IOException(address + ": " + refusal.message() + "; name another with --user");
      }
      return reply;
    }
  }

  /// A failure of a connection to this port, in words for the operator.
  IOException silent(IOException e) {
    String reason = e instanceof UnknownHostException ? "no such host" : e.getMessage();
    return new IOException(
        login.reached(address) + " does not answer: " + (isClosed(e) ? CLOSED : reason), e);
  }

  /// A port that closes with a request unread resets, which has no exception of its own.
  private static boolean isClosed(IOException e) {
    return e instanceof EOFException
        || String.valueOf(e.getMessage()).startsWith("Connection reset");
  }
}
