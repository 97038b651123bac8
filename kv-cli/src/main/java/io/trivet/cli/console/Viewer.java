package io.trivet.cli.console;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.util.NetUtil;
import io.trivet.cli.cluster.Lookout;
import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.server.web.ConsolePolling;
import io.trivet.server.web.OwnNode;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The nodes as one user reaches them. Each question has a connection of its own, on which the user
/// logs in: so ACL decides, and nothing stays open when nobody looks.
///
/// Threads: any; those that want a picture at the same time get the same one.
final class Viewer {
  static final int TIMEOUT_MS = 2_000;

  private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(400);

  /// After which the node's certificate is read again, which may have been renewed.
  private static final long SOURCE_NS = TimeUnit.HOURS.toNanos(1);

  /// Makes pictures.
  @FunctionalInterface
  private interface Source {
    Picture look() throws IOException;
  }

  private final OwnNode node;
  private final String user;
  private final Bytes password;

  @GuardedBy("this")
  private @Nullable Source source;

  @GuardedBy("this")
  private long sourceNs;

  @GuardedBy("this")
  private @Nullable Picture last;

  @GuardedBy("this")
  private long lastNs;

  /// @param user empty for one who does not log in
  Viewer(OwnNode node, String user, Bytes password) {
    this.node = node;
    this.user = user;
    this.password = password;
  }

  /// Its name; empty for one who has not logged in.
  String user() {
    return user;
  }

  /// Whether the password is the user's still.
  boolean isStillLetIn() {
    return node.isPasswordOf(user, Arrays.copyOf(password.array(), password.length()));
  }

  /// The port of the node that serves the console.
  ClientPort ownPort() throws IOException {
    InetSocketAddress address = node.address();
    String host = NetUtil.toAddressString(address.getAddress());
    Login login =
        new Login(user, password, node.renames())
            .named(ConsolePolling.CLIENT_NAME)
            .overNodeTls(node.tls(), host);
    return new ClientPort(new ServerAddress(host, address.getPort()), login);
  }

  /// What the nodes said a moment ago.
  synchronized Picture recent() throws IOException {
    return last != null && System.nanoTime() - lastNs < FRESH_NS ? last : look();
  }

  /// What they say now.
  ///
  /// @throws IOException if the own node has never told who they are
  synchronized Picture look() throws IOException {
    if (source == null || System.nanoTime() - sourceNs > SOURCE_NS) {
      source = discover(ownPort());
      sourceNs = System.nanoTime();
    }
    Picture picture = source.look();
    last = picture;
    lastNs = System.nanoTime();
    return picture;
  }

  /// The items of a reply.
  ///
  /// @throws IOException if it is an error
  static List<RespValue> items(RespValue reply) throws IOException {
    return switch (reply) {
      case RespValue.Array(List<RespValue> items) -> items;
      case RespValue.Failure(String message) -> throw new IOException(message);
      default -> throw new IOException("unexpected reply from a node");
    };
  }

  /// A problem that was worded for the `kv` command, without its options.
  static String plain(@Nullable String problem) {
    return String.valueOf(problem)
        .replace(Login.MISSING, "this user is not allowed to run INFO")
        .replace("; name another with --user", "")
        .replace(": give kv cluster status the node's own port", "");
  }

  private static Source discover(ClientPort own) throws IOException {
    NodeInfo info = NodeInfo.ask(own);
    if (!info.isAnswer()) {
      throw new IOException(info.problem());
    }
    if (info.field("cluster_enabled").equals("1")) {
      Lookout lookout = new Lookout(List.of(own), _ -> own.login());
      return () -> Picture.ofCluster(lookout.look());
    }
    if (info.field("member_role").isEmpty()) {
      GroupMember alone = new GroupMember("node", false, own.address(), own.address(), own.login());
      return () -> Picture.ofSingle(GroupSurvey.of(List.of(alone)));
    }
    GroupSurvey group = GroupSurvey.around(own.address(), own.login());
    return () -> Picture.ofGroup(group.again());
  }
}
