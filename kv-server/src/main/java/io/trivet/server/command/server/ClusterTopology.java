package io.trivet.server.command.server;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.MapShard;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.ShardMember;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What CLUSTER says of a cluster, in the shapes of Redis. All of it comes from one table, so the
/// subcommands never contradict each other; each slot is there once, with the primary that is
/// expected if none serves it.
///
/// What Redis calls a node is a member of a shard here, with a port and an identity of its own. The
/// port for everybody belongs to none: there this node passes for the first of its members that is
/// a standby, so that tools which add up the keys of all primaries count none twice.
final class ClusterTopology {
  /// A member, and the shard that it is of.
  private record Place(ShardFacts shard, ShardMember member) {
    boolean isPrimary() {
      return member.equals(shard.primary());
    }
  }

  private final SessionAccess session;
  private final ClusterAccess cluster;
  private final ClusterFacts facts;
  private final List<Place> places;

  private ClusterTopology(SessionAccess session) {
    this.session = session;
    this.cluster = Cluster.cluster(session.server());
    this.facts = cluster.facts();
    this.places =
        facts.shards().stream()
            .flatMap(shard ->
                Stream.concat(Stream.of(shard.primary()), shard.standbys().stream())
                    .sorted(Comparator.comparing((ShardMember member) -> member.node().id()))
                    .map(member -> new Place(shard, member)))
            .toList();
  }

  /// For answers by which clients route. After an error they ask another node; an empty table
  /// node-redis keeps for good.
  private static ClusterTopology forRouting(SessionAccess session) {
    ClusterTopology topology = new ClusterTopology(session);
    if (topology.facts.map() == null) {
      throw new CommandError(ErrorText.NO_MAP);
    }
    if (topology.facts.isCutOff(session.server().clock().monotonicNs())) {
      throw new CommandError(ErrorText.CUT_OFF);
    }
    return topology;
  }

  /// CLUSTER INFO.
  static Reply info(Call call, SessionAccess session) {
    return Reply.verbatim(new ClusterTopology(session).info());
  }

  /// CLUSTER MYID.
  static Reply myId(Call call, SessionAccess session) {
    return Reply.bulk(new ClusterTopology(session).myself().member().id());
  }

  /// CLUSTER MYSHARDID.
  static Reply myShardId(Call call, SessionAccess session) {
    return Reply.bulk(new ClusterTopology(session).myself().shard().id());
  }

  /// CLUSTER NODES.
  static Reply nodes(Call call, SessionAccess session) {
    ClusterTopology topology = forRouting(session);
    Place myself = topology.myself();
    return Reply.verbatim(
        topology.places.stream()
            .map(place -> topology.line(place, myself) + "\n")
            .collect(Collectors.joining()));
  }

  /// CLUSTER REPLICAS, and SLAVES.
  static Reply replicas(Call call, SessionAccess session, BytesArg nodeId) {
    ClusterTopology topology = forRouting(session);
    Place wanted = topology.place(call.get(nodeId).toString());
    if (!wanted.isPrimary()) {
      throw new CommandError(ErrorText.NOT_A_MASTER);
    }
    Place myself = topology.myself();
    return Reply.array(
        topology.places.stream()
            .filter(place -> place.shard().equals(wanted.shard()) && !place.isPrimary())
            .map(place -> Reply.bulk(topology.line(place, myself)))
            .toList());
  }

  /// CLUSTER COUNT-FAILURE-REPORTS: this node's own, if it has not heard that one lately.
  static Reply failureReports(Call call, SessionAccess session, BytesArg nodeId) {
    ClusterTopology topology = new ClusterTopology(session);
    return Reply.oneIf(!topology.isHeard(topology.place(call.get(nodeId).toString()).member()));
  }

  /// CLUSTER SLOTS: ranges in their order, with the primary of each first. As in Redis, standbys
  /// that cannot be read are left out: clients take all that they find for reads.
  static Reply slots(Call call, SessionAccess session) {
    record Range(SlotRange slots, ShardFacts shard) {}
    ClusterTopology topology = forRouting(session);
    return Reply.array(
        topology.facts.shards().stream()
            .flatMap(
                shard -> topology.slotsOf(shard).stream().map(slots -> new Range(slots, shard)))
            .sorted(Comparator.comparing(Range::slots))
            .map(range -> topology.range(range.slots(), range.shard()))
            .toList());
  }

  /// CLUSTER SHARDS.
  static Reply shards(Call call, SessionAccess session) {
    ClusterTopology topology = forRouting(session);
    return Reply.array(topology.facts.shards().stream().map(topology::shard).toList());
  }

  /// CLUSTER LINKS: connections are between nodes, each of which passes for one of its members.
  static Reply links(Call call, SessionAccess session) {
    ClusterTopology topology = new ClusterTopology(session);
    List<Reply> links = new ArrayList<>();
    for (NodeLinkFacts link : topology.cluster.links()) {
      links.add(
          Reply.map(
              Reply.bulk("direction"),
              Reply.bulk(link.isOutgoing() ? "to" : "from"),
              Reply.bulk("node"),
              Reply.bulk(topology.representative(link.node()).member().id()),
              Reply.bulk("create-time"),
              Reply.integer(link.sinceMs()),
              Reply.bulk("events"),
              Reply.bulk(link.unsentBytes() > 0 ? "rw" : "r"),
              Reply.bulk("send-buffer-allocated"),
              Reply.integer(link.unsentBytes()),
              Reply.bulk("send-buffer-used"),
              Reply.integer(link.unsentBytes())));
    }
    return Reply.array(links);
  }

  /// As a Redis that serves the slots it has when others are missing
  /// (`cluster-require-full-coverage no`): clients take `fail` for a node that answers nothing.
  private String info() {
    int assigned = slotCount(facts.shards());
    int served = slotCount(facts.shards().stream().filter(ShardFacts::isServed).toList());
    int reported = slotCount(facts.shards().stream().filter(ShardFacts::isReported).toList());
    StringBuilder text = new StringBuilder();
    boolean isOk = served + reported > 0 && facts.isMajorityHeard() && !session.isEarly();
    line(text, "cluster_state", isOk ? "ok" : "fail");
    line(text, "cluster_slots_assigned", assigned);
    line(text, "cluster_slots_ok", served);
    line(text, "cluster_slots_pfail", reported);
    line(text, "cluster_slots_fail", assigned - served - reported);
    line(text, "cluster_known_nodes", places.size());
    line(text, "cluster_size", facts.shards().size());
    line(
        text,
        "cluster_current_epoch",
        facts.shards().stream().mapToInt(ShardFacts::epoch).max().orElse(0));
    line(text, "cluster_my_epoch", places.isEmpty() ? 0 : myself().shard().epoch());
    return text.toString();
  }

  private static int slotCount(List<ShardFacts> shards) {
    return shards.stream()
        .flatMap(shard -> shard.shard().slots().stream())
        .mapToInt(SlotRange::count)
        .sum();
  }

  private static void line(StringBuilder text, String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
  }

  private Place myself() {
    for (Place place : places) {
      if (!session.isOnOwnPort()
          && place.shard().number() == cluster.shard()
          && place.member().isOn(cluster.self())) {
        return place;
      }
    }
    return representative(cluster.self());
  }

  /// The member that a node passes for: a standby, else any with data, else, on a node that only
  /// votes, the first of all.
  private Place representative(NodeId node) {
    return places.stream()
        .min(
            Comparator.comparing((Place place) -> !place.member().isOn(node))
                .thenComparing(Place::isPrimary))
        .orElseThrow(() -> new CommandError(ErrorText.NO_MAP));
  }

  private Place place(String id) {
    return places.stream()
        .filter(place -> place.member().id().equals(id))
        .findFirst()
        .orElseThrow(() -> new CommandError(ErrorText.UNKNOWN_NODE, id));
  }

  private boolean isHeard(ShardMember member) {
    return member.isOn(cluster.self())
        || facts.isHeard(member.node().id())
        || facts.shards().stream()
            .anyMatch(shard -> shard.isReported() && shard.primary().equals(member));
  }

  private String line(Place place, Place myself) {
    ShardMember member = place.member();
    ShardFacts shard = place.shard();
    String flags =
        (place.equals(myself) ? "myself," : "")
            + (place.isPrimary() ? "master" : "slave")
            + (isHeard(member) ? "" : ",fail");
    String slots =
        slotsOf(shard).stream().map(range -> " " + slots(range)).collect(Collectors.joining());
    return "%s %s@%d %s %s 0 0 %d %s%s"
        .formatted(
            member.id(),
            session.reachable(member.client()).place(),
            member.node().peer().port(),
            flags,
            place.isPrimary() ? "-" : shard.primary().id(),
            shard.epoch(),
            isHeard(member) ? "connected" : "disconnected",
            place.isPrimary() ? slots : "");
  }

  /// The slots for which clients are sent to a shard. A split's child reopens its ports before it
  /// first serves, and Lettuce fails a command whose connection is refused. So its slots stay with
  /// the parent until then, which holds their commands and then answers MOVED.
  private List<SlotRange> slotsOf(ShardFacts shard) {
    if (isStarting(shard)) {
      return List.of();
    }
    MapShard pending = Objects.requireNonNull(facts.map()).childOf(shard.number());
    ShardFacts child = pending == null ? null : facts.shard(pending.number());
    return child != null && isStarting(child)
        ? List.of(new SlotRange(shard.range().first(), child.range().last()))
        : shard.shard().slots();
  }

  private static boolean isStarting(ShardFacts shard) {
    return shard.shard().isChild() && shard.epoch() == 0;
  }

  private static String slots(SlotRange range) {
    return range.count() == 1 ? Integer.toString(range.first()) : range.toString();
  }

  private Reply range(SlotRange slots, ShardFacts shard) {
    List<Reply> range = new ArrayList<>();
    range.add(Reply.integer(slots.first()));
    range.add(Reply.integer(slots.last()));
    range.add(server(shard.primary()));
    shard.readable().forEach(standby -> range.add(server(standby)));
    return Reply.array(range);
  }

  private Reply server(ShardMember member) {
    return Reply.array(
        Reply.bulk(member.client().host()),
        Reply.integer(session.reachable(member.client()).port()),
        Reply.bulk(member.id()),
        Reply.map());
  }

  private Reply shard(ShardFacts shard) {
    List<Reply> slots = new ArrayList<>();
    for (SlotRange range : slotsOf(shard)) {
      slots.add(Reply.integer(range.first()));
      slots.add(Reply.integer(range.last()));
    }
    return Reply.map(
        Reply.bulk("slots"),
        Reply.array(slots),
        Reply.bulk("nodes"),
        Reply.array(
            places.stream()
                .filter(place -> place.shard().equals(shard))
                .map(this::details)
                .toList()));
  }

  private Reply details(Place place) {
    ShardMember member = place.member();
    Config config = session.server().config();
    List<Reply> fields = new ArrayList<>(List.of(Reply.bulk("id"), Reply.bulk(member.id())));
    int port = member.client().port();
    if (config.get(NetworkOptions.PORT) != 0) {
      Collections.addAll(fields, Reply.bulk("port"), Reply.integer(port));
    }
    if (config.get(TlsOptions.TLS_PORT) != 0) {
      int tlsPort = port + ClusterOptions.tlsDistance(config);
      Collections.addAll(fields, Reply.bulk("tls-port"), Reply.integer(tlsPort));
    }
    Collections.addAll(
        fields,
        Reply.bulk("ip"),
        Reply.bulk(member.client().host()),
        Reply.bulk("endpoint"),
        Reply.bulk(member.client().host()),
        Reply.bulk("role"),
        Reply.bulk(place.isPrimary() ? "master" : "replica"),
        Reply.bulk("replication-offset"),
        Reply.integer(logEnd(place)),
        Reply.bulk("health"),
        Reply.bulk(health(place)));
    return Reply.map(fields);
  }

  private String health(Place place) {
    if (!isHeard(place.member())) {
      return "fail";
    }
    ShardFacts shard = place.shard();
    boolean isOnline =
        place.isPrimary() ? shard.takesClients() : shard.readable().contains(place.member());
    return isOnline ? "online" : "loading";
  }

  /// How far the log of a member has come, as far as the member of this port knows: of other shards
  /// nothing.
  private long logEnd(Place place) {
    GroupFacts group =
        place.shard().number() == cluster.shard() ? session.server().group().facts() : null;
    if (group == null) {
      return 0;
    }
    if (place.member().isOn(cluster.self())) {
      return group.log().appended();
    }
    return group.standbys().stream()
        .filter(standby -> place.member().isOn(standby.id()))
        .mapToLong(GroupFacts.Standby::written)
        .findFirst()
        .orElse(0);
  }
}
