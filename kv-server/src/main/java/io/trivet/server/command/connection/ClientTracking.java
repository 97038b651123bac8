package io.trivet.server.command.connection;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.Arguments.token;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.RequiredChoice;
import io.trivet.server.command.Routing;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.tracking.TrackingOptions;
import io.trivet.server.tracking.TrackingOptions.Mode;
import io.trivet.server.tracking.TrackingTable;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// CLIENT TRACKING and its like: a client asks to be told when keys change that it keeps.
///
/// Only a primary serves tracked reads. When it is demoted, it invalidates all keys of its clients
/// and closes them. On the node port the primaries track for the client, and its tracker passes on
/// what they say.
final class ClientTracking {

  private enum Status {
    ON,
    OFF
  }

  private static final RequiredChoice<Status> STATUS = oneOf("status", Status.class).required();
  private static final Int64Arg REDIRECT = int64("client-id").after("REDIRECT").optional();
  private static final Repeated PREFIXES = repeated("prefix", bytes("prefix")).eachAfter("PREFIX");
  private static final Token BCAST = token("BCAST");
  private static final Token OPTIN = token("OPTIN");
  private static final Token OPTOUT = token("OPTOUT");
  private static final Token NOLOOP = token("NOLOOP");
  private static final BytesArg MODE = bytes("mode").shownAs("YES|NO");

  static final CommandSpec TRACKING =
      Client.subcommand("TRACKING", "6.0.0")
          .summary("Asks to be told of changes of keys that were read, or that have a prefix.")
          .complexity("O(N*log(N)), N being the number of prefixes")
          .arguments(STATUS, REDIRECT, PREFIXES, BCAST, OPTIN, OPTOUT, NOLOOP)
          .routing(Routing.of(RequestPolicy.TRACKING))
          .handler(ClientTracking::track);

  static final CommandSpec CACHING =
      Client.subcommand("CACHING", "6.0.0")
          .summary("Says whether the keys of the next command are tracked.")
          .complexity("O(1)")
          .arguments(MODE)
          .handler(ClientTracking::cache);

  static final CommandSpec TRACKINGINFO =
      Client.subcommand("TRACKINGINFO", "6.2.0")
          .summary("Tells how keys are tracked for the connection.")
          .complexity("O(1)")
          .handler(ClientTracking::state);

  static final CommandSpec GETREDIR =
      Client.subcommand("GETREDIR", "6.0.0")
          .summary("Tells which client is told of changes of keys in place of this one.")
          .complexity("O(1)")
          .handler(ClientTracking::redirection);

  private ClientTracking() {}

  private static Reply track(Call call, SessionAccess session) {
    if (session.isOnOwnPort() && session.inTransaction()) {
      throw new CommandError(ErrorText.TRACKING_IN_MULTI);
    }
    TrackingTable table = session.server().clients().tracking();
    if (call.has(REDIRECT) && table.recipient(call.get(REDIRECT)) == null) {
      throw new CommandError(ErrorText.REDIRECT_TO_NOBODY);
    }
    if (call.get(STATUS) == Status.OFF) {
      session.tracker(null);
      return Reply.OK;
    }
    Tracker before = session.tracker();
    TrackingOptions options =
        new TrackingOptions(mode(call, before), call.get(REDIRECT, 0), call.has(NOLOOP));
    requireServed(session, options.mode());
    Tracker tracker =
        before == null ? new Tracker(table, session, options, session.isOnOwnPort()) : before;
    List<Bytes> prefixes = call.all(PREFIXES);
    session.requireRoom(Tracker.heapBytesOf(prefixes));
    tracker.start(options, prefixes);
    session.tracker(tracker);
    return Reply.OK;
  }

  private static Mode mode(Call call, @Nullable Tracker tracker) {
    Mode before = tracker == null ? null : tracker.options().mode();
    if (!call.has(BCAST) && !call.all(PREFIXES).isEmpty()) {
      throw new CommandError(ErrorText.PREFIX_WITHOUT_BCAST);
    }
    if (before != null && call.has(BCAST) != (before == Mode.BCAST)) {
      throw new CommandError(ErrorText.BCAST_SWITCHED);
    }
    if (call.has(BCAST) && (call.has(OPTIN) || call.has(OPTOUT))) {
      throw new CommandError(ErrorText.BCAST_WITH_OPTION);
    }
    if (call.has(OPTIN) && call.has(OPTOUT)) {
      throw new CommandError(ErrorText.OPTIN_AND_OPTOUT);
    }
    if ((call.has(OPTIN) && before == Mode.OPTOUT) || (call.has(OPTOUT) && before == Mode.OPTIN)) {
      throw new CommandError(ErrorText.OPTIN_SWITCHED);
    }
    if (call.has(BCAST)) {
      return Mode.BCAST;
    }
    return call.has(OPTIN) ? Mode.OPTIN : call.has(OPTOUT) ? Mode.OPTOUT : Mode.DEFAULT;
  }

  /// Makes sure that the client can be told of all changes of what it reads.
  ///
  /// Any shard port accepts a client that tracks its reads, and redirects those to the primary.
  /// Cluster libraries enable tracking on every connection, also to a former primary, and do not
  /// look for the new one if that fails.
  private static void requireServed(SessionAccess session, Mode mode) {
    ClusterAccess cluster = session.server().cluster();
    if (session.isEarly() || (cluster != null && cluster.facts().map() == null)) {
      throw new CommandError(ErrorText.CLUSTER_DOWN);
    }
    ServingState state = session.server().group().serving();
    boolean isRedirected = session.isOnShardPort() && mode != Mode.BCAST;
    if (!session.isOnOwnPort()
        && !isRedirected
        && !(state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies)) {
      throw new CommandError(ErrorText.TRACKING_ONLY_ON_PRIMARY);
    }
  }

  private static Reply cache(Call call, SessionAccess session) {
    Tracker tracker = session.tracker();
    if (tracker == null) {
      throw new CommandError(ErrorText.CACHING_NOT_ALLOWED);
    }
    String word = call.get(MODE).toString();
    boolean isYes = word.equalsIgnoreCase("yes");
    if (!isYes && !word.equalsIgnoreCase("no")) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    if (tracker.options().mode() != (isYes ? Mode.OPTIN : Mode.OPTOUT)) {
      throw new CommandError(
          isYes ? ErrorText.CACHING_YES_WITHOUT_OPTIN : ErrorText.CACHING_NO_WITHOUT_OPTOUT);
    }
    tracker.giveCaching();
    return Reply.OK;
  }

  private static Reply state(Call call, SessionAccess session) {
    Tracker tracker = session.tracker();
    List<String> flags = tracker == null ? List.of("off") : flags(tracker);
    return Reply.map(
        Reply.bulk("flags"),
        Reply.bulkSet(flags.stream().map(Bytes::utf8).toList()),
        Reply.bulk("redirect"),
        redirection(call, session),
        Reply.bulk("prefixes"),
        Reply.bulks(tracker == null ? List.of() : tracker.prefixes()));
  }

  private static List<String> flags(Tracker tracker) {
    Mode mode = tracker.options().mode();
    List<String> flags = new ArrayList<>(List.of("on"));
    if (mode != Mode.DEFAULT) {
      flags.add(mode.name().toLowerCase(Locale.ROOT));
    }
    if (tracker.isCachingGiven() && mode != Mode.DEFAULT) {
      flags.add(mode == Mode.OPTIN ? "caching-yes" : "caching-no");
    }
    if (tracker.options().isNoLoop()) {
      flags.add("noloop");
    }
    if (tracker.isRedirectBroken()) {
      flags.add("broken_redirect");
    }
    return flags;
  }

  private static Reply redirection(Call call, SessionAccess session) {
    return Reply.integer(Tracker.redirectOf(session.tracker()));
  }
}
