package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Patterns;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.config.ClusterWideOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigRewriteException;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Option;
import io.trivet.server.config.Options;
import io.trivet.server.config.RedisEquivalents;
import io.trivet.server.config.Setting;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterSettings;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// CONFIG: the options of the running server.
final class ConfigGet {
  /// Each pattern is tried on all options, so all together count as one, and a short one for more.
  private static final int NAME_COST = 64;

  private static final Repeated NAMES = repeated("parameter", bytes("parameter"));
  private static final BytesArg NAME = bytes("parameter");
  private static final BytesArg VALUE = bytes("value");
  private static final Repeated SETTINGS = repeated("data", NAME, VALUE);

  private static final CommandSpec GET =
      subcommand("GET", "2.0.0")
          .summary("Shows options.")
          .complexity("O(N) where N is the number of names given")
          .history("7.0.0", "More than one pattern at a time.")
          .arguments(NAMES)
          .routing(
              Routing.allShardsIf(
                  request -> names(request, 1).anyMatch(GroupPolicyChange::isOfPolicy),
                  ResponsePolicy.SAME))
          .flags(CommandFlag.REPEATABLE)
          .handler(ConfigGet::get);

  private static final CommandSpec SET =
      subcommand("SET", "2.0.0")
          .summary("Changes options.")
          .complexity("O(N) where N is the number of options given")
          .history("7.0.0", "More than one option at a time.")
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .arguments(SETTINGS)
          .secrets(ConfigGet::isSecret)
          .routing(
              Routing.allShardsIf(
                  request -> GroupPolicyChange.areOfPolicy(names(request, 2).toList()),
                  ResponsePolicy.SAME))
          .deferredHandler(ConfigGet::set, ConfigGet::setAtOnce);

  private static final CommandSpec RESETSTAT =
      subcommand("RESETSTAT", "2.0.0")
          .summary("Resets the statistics.")
          .complexity("O(1)")
          .flags(CommandFlag.ANY_SESSION)
          .routing(Routing.of(RequestPolicy.ALL_NODES))
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .handler(ConfigGet::resetStatistics);

  private static final CommandSpec REWRITE =
      subcommand("REWRITE", "2.8.0")
          .summary("Writes the options into the configuration file.")
          .complexity("O(N) where N is the number of lines of the file")
          .flags(CommandFlag.NO_MULTI)
          .hints("request_policy:all_nodes", "response_policy:all_succeeded")
          .deferredHandler(
              ConfigGet::rewrite, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI));

  static final CommandSpec SPEC =
      CommandSpec.named("CONFIG")
          .since("2.0.0")
          .group(CommandGroup.SERVER)
          .summary("Commands about the options of the server.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              GET, Help.of("CONFIG", "5.0.0", CommandGroup.SERVER), RESETSTAT, REWRITE, SET)
          .container();

  private ConfigGet() {}

  private static CommandSpec.Builder subcommand(String name, String since) {
    return CommandSpec.named("CONFIG|" + name)
        .since(since)
        .group(CommandGroup.SERVER)
        .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE);
  }

  private static Reply get(Call call, SessionAccess session) {
    List<String> names = call.all(NAMES).stream().distinct().map(Bytes::toString).toList();
    Patterns.requireLength(names.stream().mapToLong(name -> NAME_COST + name.length()).sum());
    Map<String, String> options = session.server().config().show(names, access(session));
    List<Reply> flat = new ArrayList<>();
    if (session.isOnOwnPort()) {
      options.keySet().removeAll(GroupPolicyChange.OPTIONS); // those of one shard of several
      Config node = session.server().config().node();
      List<String> ports =
          options.keySet().stream().filter(name -> name.matches("(?i)(tls-)?port")).toList();
      options.putAll(node.show(ports, access(session)));
    }
    options.forEach((name, value) -> {
      flat.add(Reply.bulk(name));
      flat.add(Reply.bulk(value));
    });
    return Reply.map(flat);
  }

  private static @Nullable Reply set(Call call, SessionAccess session, Answer answer) {
    List<Setting> settings = settings(call, session.server().config());
    ServerAccess server = session.server();
    ConfigAccess access = access(session);
    GroupPolicyChange change = policyChange(settings, session);
    if (change != null) {
      change.begin(settings, access, answer);
      return null;
    }
    ClusterSettings cluster = clusterSettings(session);
    if (!Config.readsFiles(settings)) {
      return set(server, settings, access, cluster, answer);
    }
    server
        .background()
        .execute(() -> {
          Reply reply = set(server, settings, access, cluster, answer);
          if (reply != null) {
            answer.give(reply);
          }
        });
    return null;
  }

  private static @Nullable ClusterSettings clusterSettings(SessionAccess session) {
    return session.spansCluster() ? Cluster.cluster(session.server()).maps().settings() : null;
  }

  /// Inside MULTI, where nothing may wait for a file or for the group. Other nodes follow later.
  private static Reply setAtOnce(Call call, SessionAccess session) {
    List<Setting> settings = settings(call, session.server().config());
    if (policyChange(settings, session) != null) {
      throw new CommandError(ErrorText.POLICY_NOT_IN_MULTI);
    }
    return Config.readsFiles(settings)
        ? Reply.error(ErrorText.NOT_IN_MULTI)
        : Objects.requireNonNull(
            set(session.server(), settings, access(session), clusterSettings(session), null));
  }

  private static @Nullable GroupPolicyChange policyChange(
      List<Setting> settings, SessionAccess session) {
    if (settings.stream().map(Setting::name).anyMatch(GroupPolicyChange::isOfPolicy)) {
      if (session.isOnOwnPort()) {
        throw new CommandError(ErrorText.POLICY_OF_ALL_SHARDS);
      }
      if (session.isEarly() && Cluster.cluster(session.server()).facts().map() != null) {
        throw new CommandError(ErrorText.CLUSTER_DOWN); // no shard would hear of it
      }
    }
    try {
      return GroupPolicyChange.of(settings, access(session), session.server());
    } catch (ConfigSetException refused) {
      throw new CommandError("ERR " + refused.getMessage());
    }
  }

  /// Changes options on this node, and then the cluster-wide ones among them on all nodes.
  ///
  /// @param cluster null if only this node is meant
  /// @param answer null if the client cannot wait for the other nodes
  /// @return null if the reply comes through `answer`
  private static @Nullable Reply set(
      ServerAccess server,
      List<Setting> settings,
      ConfigAccess access,
      @Nullable ClusterSettings cluster,
      @Nullable Answer answer) {
    try {
      server.config().set(settings, access);
    } catch (ConfigSetException refused) {
      return Reply.error("ERR " + refused.getMessage());
    }
    Map<String, String> values = ClusterWideOptions.valuesOf(settings, server.config());
    if (cluster == null || values.isEmpty()) {
      return Reply.OK;
    }
    if (answer == null) {
      cluster.change(values, null);
      return Reply.OK;
    }
    cluster.change(
        values,
        isDone -> answer.give(isDone ? Reply.OK : Reply.error(ErrorText.SETTINGS_IN_DOUBT)));
    return null;
  }

  /// The names of options, which are every so many words.
  private static Stream<String> names(Request request, int step) {
    return IntStream.iterate(2, i -> i < request.count(), i -> i + step)
        .mapToObj(i -> request.word(i).toString());
  }

  /// The values of options that are secrets.
  private static boolean isSecret(Request request, int word) {
    boolean isValue = word > 2 && word % 2 == 1;
    Option<?> option = isValue ? Options.named(request.word(word - 1).toString()) : null;
    return option != null && option.isSecret();
  }

  private static List<Setting> settings(Call call, Config config) {
    List<Setting> settings = new ArrayList<>();
    for (Call item : call.each(SETTINGS)) {
      Setting given = new Setting(item.get(NAME).toString(), item.get(VALUE).toString());
      settings.add(RedisEquivalents.translate(given, config));
    }
    return settings;
  }

  private static Reply resetStatistics(Call call, SessionAccess session) {
    session.members().resetStatistics();
    return Reply.OK;
  }

  private static @Nullable Reply rewrite(Call call, SessionAccess session, Answer answer) {
    ServerAccess server = session.server();
    server.background().execute(() -> answer.give(rewritten(server)));
    return null;
  }

  private static Reply rewritten(ServerAccess server) {
    try {
      server.access().rewriteConfiguration();
      if (server.cluster() != null) {
        Cluster.cluster(server).maps().settings().configurationRewritten();
      }
      return Reply.OK;
    } catch (ConfigRewriteException refused) {
      return Reply.error("ERR " + refused.getMessage());
    }
  }

  private static ConfigAccess access(SessionAccess session) {
    return session.isLocal() ? ConfigAccess.LOCAL : ConfigAccess.REMOTE;
  }
}
