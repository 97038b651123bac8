package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.ShardStrategy.Plain.UNSUPPORTED;

import io.trivet.server.command.AclCategory;
import io.trivet.server.command.Argument;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FailoverRequest;
import io.trivet.server.command.Help;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.command.ServerHandler;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// CLUSTER. In a cluster [ClusterTopology] answers most of it; a group without one says what
/// [GroupTopology] has; a single node refuses all. What would change nodes or slots is refused:
/// that is the map's affair.
final class Cluster {
  private static final String NONDETERMINISTIC = "nondeterministic_output";
  private static final BytesArg NODE_ID = bytes("node-id");

  /// FORCE or TAKEOVER; a name that released versions show.
  private static final Repeated FORCE =
      repeated("more", bytes("more").shownAs("FORCE|TAKEOVER")).optional();

  static final CommandSpec SPEC =
      CommandSpec.named("CLUSTER")
          .since("3.0.0")
          .group(CommandGroup.CLUSTER)
          .summary("Tells which member serves which slot.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              changing("ADDSLOTS", "3.0.0", "slot", "..."),
              changing("ADDSLOTSRANGE", "7.0.0", "start-slot", "end-slot", "..."),
              subcommand("ADOPT", "7.2.0")
                  .summary("Takes the first map of a cluster that this node is to be part of.")
                  .flags(CommandFlag.ADMIN, CommandFlag.LOADING)
                  .arguments(ClusterMaps.TEXT)
                  .secrets((_, word) -> word > 1)
                  .workingHandler(
                      ClusterMaps::adopt, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI)),
              request("APPLY", "Starts a change of the nodes, shards or copies, for `kv cluster`.")
                  .arguments(ClusterRequests.REQUEST, ClusterRequests.ARGUMENTS)
                  .workingHandler(ClusterRequests::apply, Cluster::notInMulti),
              changing("BUMPEPOCH", "3.0.0"),
              ClusterConversions.CANCEL,
              changing("CANCELSLOTMIGRATIONS", "9.0.0"),
              request(
                      "COLOCATE",
                      "Lists, adds or removes the rules that keep related keys in one shard.")
                  .arguments(ClusterColocate.ACTION, ClusterColocate.PATTERNS)
                  .workingHandler(ClusterColocate::execute, Cluster::notInMulti),
              ClusterConversions.DESCRIBE,
              subcommand("COUNT-FAILURE-REPORTS", "3.0.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Tells whether this node has not heard a member for a while.")
                  .flags(CommandFlag.ADMIN)
                  .arguments(NODE_ID)
                  .handler((Call call, SessionAccess session) ->
                      ClusterTopology.failureReports(call, session, NODE_ID)),
              subcommand("COUNTKEYSINSLOT", "3.0.0")
                  .summary("Tells how many keys this member has in a slot.")
                  .routing(Routing.of(RequestPolicy.SLOT))
                  .arguments(SlotKeys.SLOT)
                  .acrossShards(UNSUPPORTED)
                  .wholeKeyspaceHandler(SlotKeys.COUNT_KEYS),
              changing("DELSLOTS", "3.0.0", "slot", "..."),
              changing("DELSLOTSRANGE", "7.0.0", "start-slot", "end-slot", "..."),
              subcommand("FAILOVER", "3.0.0")
                  .summary("Hands the role of the primary over to this member, without loss.")
                  .flags(CommandFlag.NO_ASYNC_LOADING, CommandFlag.ADMIN)
                  .arguments(FORCE)
                  .deferredHandler(
                      (call, session, answer) -> failover(call, session.server(), answer::give),
                      (call, session) ->
                          Objects.requireNonNullElse(
                              failover(call, session.server(), _ -> {}), Reply.OK)),
              refused("FLUSHSLOT", "9.0.0", "slot", "...")
                  .flags(CommandFlag.NO_ASYNC_LOADING, CommandFlag.ADMIN)
                  .categories(AclCategory.KEYSPACE, AclCategory.WRITE)
                  .handler(Cluster::refuse),
              changing("FLUSHSLOTS", "3.0.0"),
              changing("FORGET", "3.0.0", "node-id"),
              subcommand("GETKEYSINSLOT", "3.0.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Lists keys that this member has in a slot.")
                  .complexity("O(N) where N is the number of keys asked for")
                  .routing(Routing.of(RequestPolicy.SLOT))
                  .arguments(SlotKeys.SLOT, SlotKeys.COUNT)
                  .acrossShards(UNSUPPORTED)
                  .wholeKeyspaceHandler(SlotKeys.GET_KEYS),
              subcommand("GETSLOTMIGRATIONS", "9.0.0")
                  .summary("Returns an empty list: slots are not migrated.")
                  .flags(CommandFlag.NO_ASYNC_LOADING, CommandFlag.ADMIN)
                  .handler(Cluster::migrations),
              subcommand("HELP", "5.0.0")
                  .summary("Shows the subcommands.")
                  .flags(CommandFlag.LOADING)
                  .handler(Cluster::help),
              subcommand("INFO", "3.0.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Tells whether all slots are served.")
                  .handler(inGroupToo(ClusterTopology::info, GroupTopology::info)),
              request("JOIN", "Checks that this empty node can join a cluster, and describes it.")
                  .arguments(ClusterRequests.HOST, ClusterRequests.MAP, ClusterRequests.DRY_RUN)
                  .secrets((_, word) -> word == 3)
                  .workingHandler(ClusterRequests::join, Cluster::notInMulti),
              subcommand("KEYSLOT", "3.0.0")
                  .summary("Tells which slot a key is in.")
                  .arguments(SlotKeys.KEY)
                  .handler(SlotKeys::slot),
              subcommand("LINKS", "7.0.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Lists the connections between this node and the others.")
                  .handler(ClusterTopology::links),
              subcommand("MAP", "7.2.0")
                  .summary("Shows the newest map of the cluster that this node knows.")
                  .flags(CommandFlag.ADMIN, CommandFlag.LOADING)
                  .handler(ClusterMaps::map),
              changing("MEET", "3.0.0", "ip", "port", "..."),
              changing("MIGRATESLOTS", "9.0.0", "slotsrange", "start-slot", "..."),
              changing("MIGRATION", "8.4.0", "subcommand", "argument", "..."),
              subcommand("MYID", "3.0.0")
                  .summary("Tells the identity of this member.")
                  .handler(inGroupToo(ClusterTopology::myId, GroupTopology::myId)),
              subcommand("MYSHARDID", "7.2.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Tells the identity of this member's shard.")
                  .handler(discovery(ClusterTopology::myShardId)),
              subcommand("NODES", "3.0.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Lists the members of all shards, a line each.")
                  .handler(discovery(ClusterTopology::nodes)),
              request("PLAN", "Shows the moves of a request to APPLY, and changes nothing.")
                  .arguments(ClusterRequests.REQUEST, ClusterRequests.ARGUMENTS)
                  .workingHandler(ClusterRequests::plan, Cluster::notInMulti),
              ClusterConversions.PREPARE,
              request("PROGRESS", "Shows the newest operation, the repairs, and why they wait.")
                  .workingHandler(ClusterRequests::progress, Cluster::notInMulti),
              subcommand("QUORUMS", "7.2.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Tells for each quorum of this node whether it has a majority.")
                  .flags(CommandFlag.ADMIN, CommandFlag.LOADING)
                  .workingHandler(
                      ClusterQuorums::list, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI)),
              subcommand("REBUILD-QUORUM", "7.2.0")
                  .summary("Rebuilds a lost quorum from this node, for `kv cluster recover`.")
                  .flags(CommandFlag.ADMIN, CommandFlag.LOADING)
                  .arguments(ClusterQuorums.GROUP)
                  .workingHandler(
                      ClusterQuorums::rebuild,
                      (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI)),
              replicas("REPLICAS", "5.0.0"),
              changing("REPLICATE", "3.0.0", "node-id"),
              reset(),
              request("RESOLVE-TRANSACTION", "Commits or aborts an overdue prepared transaction.")
                  .arguments(ClusterTransactions.ID, ClusterTransactions.RESOLUTION)
                  .workingHandler(ClusterTransactions::resolve, Cluster::notInMulti),
              ClusterRestores.beginSpec(),
              ClusterRestores.commitSpec(),
              ClusterRestores.statusSpec(),
              ClusterRestores.writeSpec(),
              ClusterRoundTrip.spec(),
              changing("SAVECONFIG", "3.0.0"),
              subcommand("SELF", "7.2.0")
                  .summary("Tells how a map describes this node.")
                  .flags(CommandFlag.ADMIN, CommandFlag.LOADING)
                  .handler(ClusterMaps::self),
              changing("SET-CONFIG-EPOCH", "3.0.0", "config-epoch"),
              changing("SETSLOT", "3.0.0", "slot", "subcommand", "..."),
              subcommand("SHARDS", "7.0.0")
                  .hints(NONDETERMINISTIC)
                  .summary("Lists the shards, with their slots and members.")
                  .flags(CommandFlag.LOADING)
                  .handler(discovery(ClusterTopology::shards)),
              replicas("SLAVES", "3.0.0"),
              SlotStats.SPEC,
              subcommand("SLOTS", "3.0.0")
                  .hints(NONDETERMINISTIC)
                  .deprecated("7.0.0", "`CLUSTER SHARDS`")
                  .summary("Tells which members have which slots, the primary first.")
                  .flags(CommandFlag.LOADING)
                  .handler(inGroupToo(ClusterTopology::slots, GroupTopology::slots)),
              changing("SYNCSLOTS", "8.4.0", "subcommand", "..."),
              request("TRANSACTIONS", "Lists the transactions that this shard has prepared.")
                  .hints(NONDETERMINISTIC)
                  .workingHandler(ClusterTransactions::list, Cluster::notInMulti))
          .container();

  /// Redis deletes the keys of migrated slots with it.
  static final CommandSpec TRIMSLOTS =
      CommandSpec.named("TRIMSLOTS")
          .since("8.4.0")
          .group(CommandGroup.SERVER)
          .summary("Not served: slots are not migrated.")
          .complexity("O(1)")
          .categories(AclCategory.KEYSPACE, AclCategory.WRITE, AclCategory.DANGEROUS)
          .arguments(
              block(
                      "ranges",
                      bytes("numranges"),
                      repeated("slots", bytes("start-slot"), bytes("end-slot")))
                  .after("RANGES"))
          .freeWords()
          .handler(Cluster::refuse);

  private Cluster() {}

  /// The cluster that this node is part of.
  ///
  /// @throws CommandError if there is none
  static ClusterAccess cluster(ServerAccess server) {
    ClusterAccess cluster = server.cluster();
    if (cluster == null) {
      throw new CommandError(ErrorText.CLUSTER_DISABLED);
    }
    return cluster;
  }

  /// Answers that a group without a cluster has, too.
  private static SessionHandler inGroupToo(SessionHandler inCluster, ServerHandler inGroup) {
    return discovery((call, session) ->
        session.server().cluster() == null
            ? inGroup.execute(call, session.server())
            : inCluster.execute(call, session));
  }

  /// A subcommand by which clients detect a cluster, and which `cluster-discovery no` refuses.
  private static SessionHandler discovery(SessionHandler handler) {
    return (call, session) -> {
      if (session.hidesTopology()) {
        throw new CommandError(ErrorText.CLUSTER_DISABLED);
      }
      return handler.execute(call, session);
    };
  }

  private static CommandSpec changing(String name, String since, String... arguments) {
    return refused(name, since, arguments)
        .flags(CommandFlag.NO_ASYNC_LOADING, CommandFlag.ADMIN)
        .handler(Cluster::refuse);
  }

  static CommandSpec.Builder request(String name, String summary) {
    return subcommand(name, "7.2.0").summary(summary).flags(CommandFlag.ADMIN, CommandFlag.LOADING);
  }

  static Reply notInMulti(Call call, SessionAccess session) {
    return Reply.error(ErrorText.NOT_IN_MULTI);
  }

  private static CommandSpec reset() {
    return refused("RESET", "3.0.0", "...")
        .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT)
        .handler(Cluster::refuse);
  }

  private static CommandSpec replicas(String name, String since) {
    return subcommand(name, since)
        .summary("Lists the standbys of a primary.")
        .hints(NONDETERMINISTIC)
        .flags(CommandFlag.ADMIN)
        .arguments(NODE_ID)
        .handler(discovery((call, session) -> ClusterTopology.replicas(call, session, NODE_ID)));
  }

  /// Begins a declaration; `...` stands for further words.
  private static CommandSpec.Builder refused(String name, String since, String... arguments) {
    List<Argument> syntax = new ArrayList<>();
    for (String argument : arguments) {
      syntax.add(
          argument.equals("...") ? repeated("more", bytes("more")).optional() : bytes(argument));
    }
    return subcommand(name, since)
        .summary("Not supported: use the `kv cluster` commands.")
        .arguments(syntax.toArray(new Argument[0]));
  }

  private static CommandSpec.Builder subcommand(String name, String since) {
    return CommandSpec.named("CLUSTER|" + name)
        .since(since)
        .group(CommandGroup.CLUSTER)
        .complexity("O(1)")
        .flags(CommandFlag.STALE);
  }

  private static Reply refuse(Call call, ServerAccess server) {
    cluster(server);
    String name = call.spec().name().replace('|', ' ').toUpperCase(Locale.ROOT);
    throw new CommandError(ErrorText.MAP_DECIDES, name);
  }

  private static Reply migrations(Call call, ServerAccess server) {
    cluster(server);
    return Reply.array(List.of());
  }

  private static Reply help(Call call, ServerAccess server) {
    cluster(server);
    return Help.lines(call.spec().table(), "CLUSTER");
  }

  /// To be sent to the standby that is to take over.
  private static @Nullable Reply failover(Call call, ServerAccess server, Consumer<Reply> later) {
    cluster(server);
    List<Bytes> options = call.all(FORCE);
    if (options.size() > 1 || options.stream().anyMatch(option -> !isForce(option))) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    if (server.group().role() == GroupFacts.Role.PRIMARY) {
      throw new CommandError(ErrorText.FAILOVER_TO_MASTER);
    }
    if (!options.isEmpty()) {
      throw new CommandError(ErrorText.FAILOVER_BY_ITSELF);
    }
    return FailoverRequest.begin(server, ErrorText.FAILOVER_BY_ITSELF, later);
  }

  private static boolean isForce(Bytes option) {
    return List.of("FORCE", "TAKEOVER").contains(option.toString().toUpperCase(Locale.ROOT));
  }
}
