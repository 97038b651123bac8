package io.trivet.cli.node;

import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.cli.resp.Tls;
import io.trivet.server.SecretFile;
import io.trivet.server.web.NodeTls;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// How the tools speak to a member: as whom, and by which names of commands.
///
/// @param user empty for the default user
/// @param password empty for none
/// @param renames the names that commands have there, by their own in lower case
/// @param tls null for plain text
/// @param tlsDistance how far above the port of an address the one for TLS is
/// @param timeoutMs replaces the timeout of every connection; 0 keeps that of each caller
/// @param clientName of each connection, as CLIENT LIST shows it; empty for none
public record Login(
    String user,
    Bytes password,
    Map<String, String> renames,
    @Nullable Tls tls,
    int tlsDistance,
    int timeoutMs,
    String clientName) {
  /// Says nothing.
  public static final Login NONE = new Login(Bytes.EMPTY);

  /// Where redis-cli looks for a password, too.
  public static final String VARIABLE = "REDISCLI_AUTH";

  /// What is told where a password is asked for and none was given.
  public static final String MISSING =
      "it requires a password: give --password-file or -a, or set " + VARIABLE;

  /// redis-cli reads `redis://NAME@HOST` as a password.
  private static final String USER_ONLY =
      " A user was given without a password; a URL carries one as redis://[USER]:PASSWORD@HOST";

  private static final int LAST_PORT = 65_535;
  private static final Bytes AUTH = Bytes.utf8("AUTH");
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  public Login {
    renames = Map.copyOf(renames);
  }

  /// That of the default user.
  public Login(Bytes password) {
    this("", password, Map.of());
  }

  /// One in plain text.
  public Login(String user, Bytes password, Map<String, String> renames) {
    this(user, password, renames, null, 0, 0, "");
  }

  /// That of a client inside a node.
  ///
  /// @param password bytes, one in each char
  public static Login inNode(String user, String password, Map<String, String> renames) {
    return new Login(user, Bytes.of(password.getBytes(StandardCharsets.ISO_8859_1)), renames);
  }

  /// The same with the TLS of the node in which this client runs, or with null in plain text.
  ///
  /// @param ownHost an address of that node, which its certificate need not name
  public Login overNodeTls(@Nullable NodeTls node, String ownHost) {
    return over(node == null ? null : new Tls(node.context(), ownHost, node.distance()));
  }

  /// The same over TLS, or with null in plain text.
  public Login over(@Nullable Tls newTls) {
    return new Login(user, password, renames, newTls, 0, timeoutMs, clientName);
  }

  /// The same with another [#timeoutMs].
  public Login within(int newTimeoutMs) {
    return new Login(user, password, renames, tls, tlsDistance, newTimeoutMs, clientName);
  }

  /// The same with a [#clientName].
  public Login named(String name) {
    return new Login(user, password, renames, tls, tlsDistance, timeoutMs, name);
  }

  /// The same for the addresses that a node names. The map of a cluster has the ports for plain
  /// text as long as there are some (ADR-0025), so over TLS the node is asked where the others are.
  ///
  /// @param info asks the node
  public Login forAddressesOf(Supplier<NodeInfo> info) {
    if (tls == null) {
      return this;
    }
    return withTlsDistance(info.get().field(NodeInfo.TLS_DISTANCE));
  }

  /// The same for a map's addresses, given a node's distance between its two kinds of ports. It has
  /// no effect unless TLS is required, or if it is no number.
  public Login withTlsDistance(String distance) {
    return tls != null && tls.optionalDistance() == 0 && distance.matches("-?\\d{1,5}")
        ? new Login(user, password, renames, tls, Integer.parseInt(distance), timeoutMs, clientName)
        : this;
  }

  /// Where a connection to an address goes.
  ServerAddress reached(ServerAddress address) {
    return above(address, tlsDistance);
  }

  private static ServerAddress above(ServerAddress address, int distance) {
    int port = address.port() + distance;
    return port < 1 || port > LAST_PORT ? address : new ServerAddress(address.host(), port);
  }

  /// The first line of a file, read as the server reads its `requirepass-file`.
  ///
  /// @throws IOException if there is none
  public static Login ofFile(Path file) throws IOException {
    String password = SecretFile.read(file).lines().findFirst().orElse("");
    if (password.isEmpty()) {
      throw new IOException("the first line of " + file + " is empty: it has no password");
    }
    return new Login(Bytes.of(password.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /// The password of the environment; [#NONE] if it has none.
  public static Login ofEnvironment() {
    @Nullable String password = System.getenv(VARIABLE);
    return password == null ? NONE : new Login(Bytes.utf8(password));
  }

  /// This one, with what it lacks from another.
  public Login or(Login other) {
    Map<String, String> both = new HashMap<>(other.renames);
    both.putAll(renames);
    return new Login(
        user,
        password.isEmpty() ? other.password : password,
        both,
        tls,
        tlsDistance,
        timeoutMs,
        clientName);
  }

  /// Connects, and logs in. A server that asks for no password lets everybody in.
  ///
  /// @throws IOException if the server does not answer, or refuses the password
  public RespClient connect(ServerAddress address, int defaultTimeoutMs) throws IOException {
    int limitMs = timeoutMs > 0 ? timeoutMs : defaultTimeoutMs;
    if (tls == null || tls.optionalDistance() == 0) {
      return open(reached(address), limitMs, tls);
    }
    try {
      return open(above(address, tls.optionalDistance()), limitMs, tls);
    } catch (PasswordRefusedException e) {
      throw e;
    } catch (IOException e) {
      RespClient plain = open(address, limitMs, null);
      if (HAS_WARNED.compareAndSet(false, true)) {
        // No logger field: the tools would pay for starting the logging.
        LoggerFactory.getLogger(Login.class)
            .warn(
                "TLS to a node failed, so this client uses plain text; further cases are not logged."
                    + " Check tls-port and the certificates client={} node={} reason={}",
                clientName,
                address,
                e.getMessage());
      }
      return plain;
    }
  }

  private RespClient open(ServerAddress target, int limitMs, @Nullable Tls over)
      throws IOException {
    RespClient client = RespClient.connect(target.host(), target.port(), limitMs, over);
    try {
      client.rename(renames);
      boolean isLoggedIn = !clientName.isEmpty() && isAccepted(client, hello());
      if (!isLoggedIn && hasCredentials()) {
        isAccepted(
            client,
            user.isEmpty() ? List.of(AUTH, password) : List.of(AUTH, Bytes.utf8(user), password));
      }
      return client;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  private boolean hasCredentials() {
    return !user.isEmpty() || !password.isEmpty();
  }

  /// Unlike CLIENT SETNAME, HELLO needs no ACL permission. It may be disabled, though.
  private List<Bytes> hello() {
    List<Bytes> words = new ArrayList<>(List.of(Bytes.utf8("HELLO"), Bytes.utf8("2")));
    if (hasCredentials()) {
      words.addAll(List.of(AUTH, Bytes.utf8(user.isEmpty() ? "default" : user), password));
    }
    words.addAll(List.of(Bytes.utf8("SETNAME"), Bytes.utf8(clientName)));
    return words;
  }

  /// Sends a command that logs in. Only a wrong password or a refused connection throws.
  private boolean isAccepted(RespClient client, List<Bytes> words) throws IOException {
    if (!(requireAdmitted(client.call(words)) instanceof RespValue.Failure refused)) {
      return true;
    }
    if (refused.code().equals("WRONGPASS")) {
      throw new PasswordRefusedException(refused.message() + (password.isEmpty() ? USER_ONLY : ""));
    }
    return false;
  }

  /// The first reply on a connection.
  ///
  /// @throws IOException with the server's words, if they are those with which it turns one away
  public static RespValue requireAdmitted(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure error
        && (error.code().equals("DENIED") || error.message().startsWith("ERR max number of "))) {
      throw new IOException(error.message());
    }
    return reply;
  }

  /// The password is for nobody's eyes.
  @Override
  public String toString() {
    return password.length() == 0 ? "no password" : "a password";
  }
}
