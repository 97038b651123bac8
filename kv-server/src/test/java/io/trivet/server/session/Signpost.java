package io.trivet.server.session;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Demands;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.route.Route;
import io.trivet.server.route.Router;
import io.trivet.server.script.Scripts;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.StorageFacts;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// A client's session that tells where commands are served, and executes none. It needs no socket.
public final class Signpost {
  private static final Config CONFIG = config();
  private static final AccessControl USERS = users();

  private final Session session;
  private final Router router;
  private @Nullable Route last;

  /// A client of the port of a shard's member.
  ///
  /// @param loop of the client's connection
  public Signpost(
      GroupAccess group, ClusterAccess cluster, Clock clock, ScheduledExecutorService loop) {
    this(group, cluster, clock, loop, Entrance.MEMBER);
  }

  /// A client of any port. For the node port, call [Router#forNodePort] on its [#router].
  ///
  /// @param cluster null for a single node or a standalone group
  public Signpost(
      GroupAccess group,
      @Nullable ClusterAccess cluster,
      Clock clock,
      ScheduledExecutorService loop,
      Entrance entrance) {
    Traffic traffic = new Traffic(() -> 0);
    ServerParts server =
        new ServerParts(
            CONFIG,
            clock,
            unasked(),
            healthyStorage(),
            traffic,
            unasked(),
            USERS,
            unasked(),
            unasked(),
            new Channels(),
            new Scripts(CONFIG, clock, Thread::new),
            unasked(),
            unasked(),
            loop,
            unasked(),
            unasked(),
            unasked(),
            unasked(),
            new UpgradeGate(CONFIG, clock::monotonicNs),
            group,
            cluster,
            new RunningShards(),
            unasked(),
            null);
    CommitWatermark watermark = new CommitWatermark(0, ReleasePermit.ALWAYS);
    this.session =
        new Session(
            1,
            server,
            new Outbox(
                UnpooledByteBufAllocator.DEFAULT, new ReplyGate(loop, watermark), bytes -> {}),
            new Link(loop, entrance),
            new RespEncoder(),
            new Monitors(),
            traffic,
            new ClientMemory(Long.MAX_VALUE),
            new ClientTotals().newPart());
    this.router = new Router(session);
  }

  /// What the rules of a cluster ask nothing of.
  private static <T> T unasked() {
    return null;
  }

  /// Routing asks only for a member's placement rules, and whether it can take writes.
  private static StorageFacts healthyStorage() {
    Map<String, Object> answers =
        Map.of("placementRules", PlacementRules.NONE, "isLogWorking", true, "isMemoryFull", false);
    return (StorageFacts)
        Proxy.newProxyInstance(
            StorageFacts.class.getClassLoader(),
            new Class<?>[] {StorageFacts.class},
            (_, method, _) -> answers.get(method.getName()));
  }

  private static AccessControl users() {
    try {
      return AccessControl.open(CONFIG, Demands.catalog(List.of()), unasked());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Config config() {
    try {
      return ConfigLoader.load(null, List.of());
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Its session; [Session#member] is what `LocalShards.add` takes.
  public Session session() {
    return session;
  }

  /// Its router.
  public Router router() {
    return router;
  }

  /// The router's decision.
  public Route route(CommandSpec spec, Request request) {
    last = router.route(spec, request);
    return last;
  }

  /// Why the member of a shard's port does not serve a command; null if it does.
  public @Nullable String refusal(CommandSpec spec, Request request) {
    return switch (route(spec, request)) {
      case Route.Nearby _ -> throw new AssertionError("only a node port reads nearby");
      case Route.Local _ -> null;
      case Route.Redirect(CommandError error) -> error.text();
      case Route.Refuse.Rejected(CommandError error) -> error.text();
      case Route.Wait _ -> ErrorText.CLUSTER_DOWN.text();
      case Route.Forward _, Route.Scatter _, Route.Coordinate _, Route.Refuse.Unroutable _ ->
          throw new IllegalStateException("only the node port forwards");
    };
  }

  /// Whether the client is to wait with the command that was routed last; then it is told when to
  /// ask again.
  public boolean holds(Runnable resume) {
    if (last instanceof Route.Wait.Primary wait) {
      router.await(wait, resume);
      return true;
    }
    return false;
  }

  /// A connection from somewhere.
  record Link(ScheduledExecutorService loop, Entrance entrance) implements LocalLink {
    @Override
    public String address() {
      return "127.0.0.1:50000";
    }

    @Override
    public void touch() {}

    @Override
    public boolean isParked() {
      return false;
    }

    @Override
    public void abort() {}

    @Override
    public long unsentBytes() {
      return 0;
    }
  }
}
