package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.cluster.FakeMaps;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.node.AllCommands;
import io.trivet.server.resp.Request;
import io.trivet.server.route.InFlight;
import io.trivet.server.route.LocalShards;
import io.trivet.server.route.Route;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Signpost;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.FormerMember;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.SingleNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client ports of a simulated node. The real router decides on each request; only carrying it
/// to another node is simulated.
final class SimPorts {
  private static final CommandTable COMMANDS = CommandTable.of(AllCommands.declared());

  /// A simulated client has one request at a time.
  private static final InFlight IDLE =
      new InFlight() {
        @Override
        public boolean isIdle() {
          return true;
        }

        @Override
        public boolean includes(int shard) {
          return false;
        }

        @Override
        public boolean includesOtherThan(int shard) {
          return false;
        }

        @Override
        public boolean mayBeOvertaken(ClusterFacts facts) {
          return false;
        }

        @Override
        public int watchedShard() {
          return 0;
        }
      };

  private final SimNode node;
  private final Map<GroupAccess, LocalMember> members = new HashMap<>();

  SimPorts(SimNode node) {
    this.node = node;
  }

  /// A request comes in on a port.
  ///
  /// @param portOffset 0 for the node port
  /// @param refused told why it is not served there
  void ask(int portOffset, SimRequest request, Consumer<String> refused) {
    SimMember member = node.memberAt(portOffset);
    Integer former = node.redirects.get(portOffset);
    if (portOffset == 0) {
      node.loop.later(delayNs(), () -> atNodePort(request, refused));
    } else if (member != null) {
      atMember(member, Entrance.MEMBER, request, refused);
    } else if (former != null) {
      Signpost port = signpost(former, new FormerMember(), node.loop, Entrance.MEMBER);
      node.loop.later(delayNs(), () -> route(port, null, request, refused));
    } else {
      refused.accept("closed");
    }
  }

  private void atMember(
      SimMember member, Entrance entrance, SimRequest request, Consumer<String> refused) {
    GroupAccess group = member.group();
    SimServer server = member.server();
    if (group == null) {
      refused.accept("closed");
      return;
    }
    SimLoop loop = server == null ? node.loop : server.loop();
    Signpost port = signpost(member.spec().shard(), group, loop, entrance);
    loop.later(delayNs(), () -> route(port, server, request, refused));
  }

  private static void route(
      Signpost port, @Nullable SimServer server, SimRequest request, Consumer<String> refused) {
    Request words = words(request);
    String refusal = port.refusal(spec(words), words);
    if (refusal == null) {
      Objects.requireNonNull(server, "a member without data serves").execute(request);
    } else if (!port.holds(() -> route(port, server, request, refused))) {
      refused.accept(refusal);
    }
  }

  private void atNodePort(SimRequest request, Consumer<String> refused) {
    Signpost port = signpost(ClusterAccess.NO_SHARD, new SingleNode(), node.loop, Entrance.NODE);
    LocalShards local = new LocalShards(port.session().member());
    node.members.forEach((shard, member) -> {
      GroupAccess group = member.group();
      if (group != null) {
        local.add(members.computeIfAbsent(group, _ -> member(shard, group)));
      }
    });
    port.router().forNodePort(local, IDLE);
    Request words = words(request);
    Route route = port.route(spec(words), words);
    if (route instanceof Route.Local(int shard)) {
      deliver(node, shard, request, refused);
    } else if (route instanceof Route.Forward forward) {
      SimNode target = node.cluster.awake(forward.shard().primary().node().id());
      boolean isReached =
          target != null && node.cluster.machines.network.areJoined(node.machine, target.machine);
      deliver(isReached ? target : null, forward.shard().number(), request, refused);
    } else {
      SimWatch.check(!(route instanceof Route.Redirect), "the node port redirects: %s", route);
      refused.accept(route.toString());
    }
  }

  /// Simulated members have loops of their own, so a local one checks again, as a remote one does.
  private static void deliver(
      @Nullable SimNode target, int shard, SimRequest request, Consumer<String> refused) {
    SimMember member = target == null ? null : target.members.get(shard);
    if (member == null) {
      refused.accept("unreachable");
    } else {
      target.ports.atMember(member, Entrance.PEER, request, why -> refused.accept("then " + why));
    }
  }

  private LocalMember member(int shard, GroupAccess group) {
    return signpost(shard, group, node.loop, Entrance.MEMBER).session().member();
  }

  private Signpost signpost(int shard, GroupAccess group, SimLoop loop, Entrance entrance) {
    ClusterAccess seen = node.table.seenFrom(shard, List::of, new FakeMaps(), new RunningShards());
    return new Signpost(group, seen, node.machine, loop, entrance);
  }

  private long delayNs() {
    return node.machine.world.delayNs(MS, 20 * MS);
  }

  private static Request words(SimRequest request) {
    return request.isWrite()
        ? Request.of("RPUSH", request.key.toString(), Long.toString(request.element))
        : Request.of("LRANGE", request.key.toString(), "0", "-1");
  }

  private static CommandSpec spec(Request words) {
    return Objects.requireNonNull(COMMANDS.find(words));
  }
}
