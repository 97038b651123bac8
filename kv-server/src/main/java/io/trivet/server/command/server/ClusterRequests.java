package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.raft.PeerVersions;
import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ChangeReply;
import io.trivet.server.view.ClusterChanges;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// CLUSTER PLAN, APPLY, PROGRESS and JOIN, which Redis does not have: with them `kv cluster` adds
/// and removes nodes, and moves, splits and copies shards (ADR 0070).
final class ClusterRequests {
  static final BytesArg REQUEST = bytes("request");
  static final Repeated ARGUMENTS = repeated("arguments", bytes("argument")).optional();
  static final BytesArg HOST = bytes("host");
  static final BytesArg MAP = bytes("map");
  static final Repeated DRY_RUN = repeated("mode", bytes("mode").shownAs("DRYRUN")).optional();

  /// Of all arguments of a request; an offer is far shorter.
  private static final int MOST_BYTES = 4 << 10;

  private static final List<String> SPLITS = List.of("RESHARD", "SPLIT");

  private ClusterRequests() {}

  static @Nullable Reply plan(Call call, SessionAccess session, Answer answer) {
    return submit(arguments("PLAN", call), session, answer);
  }

  static @Nullable Reply apply(Call call, SessionAccess session, Answer answer) {
    return submit(arguments("APPLY", call), session, answer);
  }

  static @Nullable Reply progress(Call call, SessionAccess session, Answer answer) {
    return submit(List.of("PROGRESS"), session, answer);
  }

  private static List<String> arguments(String subcommand, Call call) {
    List<Bytes> given = new ArrayList<>(List.of(call.get(REQUEST)));
    given.addAll(call.all(ARGUMENTS));
    if (given.stream().mapToLong(Bytes::length).sum() > MOST_BYTES) {
      throw new CommandError(ErrorText.CHANGE_INVALID, "the arguments are too long");
    }
    List<String> arguments = new ArrayList<>(List.of(subcommand));
    given.forEach(word -> arguments.add(text(word)));
    return arguments;
  }

  private static @Nullable Reply submit(List<String> words, SessionAccess session, Answer answer) {
    ClusterChanges changes = changes(session);
    if (words.size() > 1
        && SPLITS.contains(words.get(1).toUpperCase(Locale.ROOT))
        && session.server().group().peerVersion() < PeerVersions.WITH_LARGE_REQUESTS) {
      Save.requirePersistence(session.server(), "splitting a shard before kv finalize-upgrade");
    }
    changes.submit(words, session.user().name(), reply -> answer.give(of(reply)));
    return null;
  }

  private static Reply of(ChangeReply reply) {
    return switch (reply.kind()) {
      case OK -> Reply.verbatim(reply.text());
      case INVALID -> Reply.error(ErrorText.CHANGE_INVALID, reply.text());
      case REFUSED -> Reply.error(ErrorText.CHANGE_REFUSED, reply.text());
      case TRY_AGAIN -> Reply.error(ErrorText.CHANGE_NOT_NOW, reply.text());
      case IN_DOUBT -> Reply.error(ErrorText.CHANGE_IN_DOUBT, reply.text());
    };
  }

  /// Works in the background, because it waits for the cluster's nodes.
  static @Nullable Reply join(Call call, SessionAccess session, Answer answer) {
    ClusterChanges changes = changes(session);
    List<Bytes> mode = call.all(DRY_RUN);
    if (mode.size() > 1 || !mode.stream().allMatch(w -> text(w).equalsIgnoreCase("DRYRUN"))) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    String host = text(call.get(HOST));
    String map = text(call.get(MAP));
    boolean isDryRun = !mode.isEmpty();
    session.server().background().execute(() -> answer.give(offer(changes, host, map, isDryRun)));
    return null;
  }

  private static Reply offer(ClusterChanges changes, String host, String map, boolean isDryRun) {
    try {
      return Reply.bulk(changes.join(host, map, isDryRun));
    } catch (IOException e) {
      return Reply.error(ErrorText.JOIN_REFUSED, String.valueOf(e.getMessage()));
    }
  }

  private static ClusterChanges changes(SessionAccess session) {
    return Cluster.cluster(session.server()).maps().changes();
  }

  private static String text(Bytes word) {
    return new String(word.array(), StandardCharsets.UTF_8);
  }
}
