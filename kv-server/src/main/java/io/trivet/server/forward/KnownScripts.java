package io.trivet.server.forward;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ServerHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.resp.Request;
import io.trivet.server.route.LocalShards;
import io.trivet.server.script.Script;
import io.trivet.server.script.ScriptCache;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The scripts that a client of the node's own port may call by their SHA-1, as on one server.
///
/// Its connection outlasts failovers and reaches all shards, so no primary can be counted on to
/// have what it has sent. The node port's own cache keeps all that passes. A local member gets a
/// script from there, and [ScriptLoads] takes it to any other that is to run it.
///
/// Threads: the client's event loop.
final class KnownScripts {
  private final Session session;
  private final LocalShards members;
  private final ScriptCache cache;
  private final ScriptLoads loads;

  KnownScripts(Session session, LocalShards members, ScriptLoads loads) {
    this.session = session;
    this.members = members;
    this.cache = members.own().server().scripts().cache();
    this.loads = loads;
  }

  /// A command is about to be executed by the session's member.
  void stays(CommandSpec spec, Request request) {
    if (spec.has(CommandFlag.BRINGS_SCRIPT)) {
      keep(spec, request);
    } else if (spec.has(CommandFlag.NAMES_SCRIPTS)) {
      ScriptCache ofMember = session.server().scripts().cache();
      for (Bytes sha : words(spec, request)) {
        Script known = find(sha);
        if (known != null && ofMember.find(sha) == null) {
          var _ = copy(known, ofMember);
        }
      }
    }
  }

  /// A script that was loaded through another node is in the caches of the members only.
  private @Nullable Script find(Bytes sha) {
    Script known = cache.find(sha);
    if (known != null) {
      return known;
    }
    Script ofHome = homeCache().find(sha);
    return ofHome == null ? null : copy(ofHome, cache);
  }

  private ScriptCache homeCache() {
    return members.home().server().scripts().cache();
  }

  /// Null if there is no memory to compile it: the call may get NOSCRIPT then.
  private static @Nullable Script copy(Script script, ScriptCache to) {
    try {
      return to.load(script.text());
    } catch (CommandError _) {
      return null;
    }
  }

  /// The same for all that is queued.
  void stays(Transaction transaction) {
    transaction.queued().forEach(queued -> stays(queued.spec(), queued.request()));
  }

  /// A command is about to go to other members: the cache here becomes as theirs will.
  ///
  /// @return the scripts that they must have before it
  List<Script> leaves(CommandSpec spec, Request request) {
    if (spec.group() != CommandGroup.SCRIPTING) {
      return List.of();
    }
    if (spec.has(CommandFlag.BRINGS_SCRIPT)) {
      keep(spec, request);
    } else if (spec.has(CommandFlag.FORGETS_SCRIPTS)) {
      forget(spec, request);
    } else if (spec.has(CommandFlag.NAMES_SCRIPTS)) {
      return words(spec, request).stream().map(this::find).filter(Objects::nonNull).toList();
    }
    return List.of();
  }

  /// The same for all that is queued.
  List<Script> leaves(Transaction transaction) {
    List<Script> needed = new ArrayList<>(0);
    for (Transaction.Queued queued : transaction.queued()) {
      needed.addAll(leaves(queued.spec(), queued.request()));
    }
    return needed;
  }

  private void keep(CommandSpec spec, Request request) {
    Bytes text = words(spec, request).getFirst();
    try {
      loads.renew(spec.hasKeys() ? cache.evaluated(text) : cache.load(text));
    } catch (CommandError _) {
      // It does not compile, and who executes the command says so.
    }
  }

  /// By the command's own handler, which alone knows whether its words are right. The node port's
  /// cache is flushed with that of any local member.
  private void forget(CommandSpec spec, Request request) {
    try {
      var _ =
          ((ServerHandler) spec.handler()).execute(spec.parse(request), members.home().server());
    } catch (CommandError _) {
      // The other members refuse it too, and say so.
    }
  }

  /// The first argument of a command that runs a script, or all of a subcommand.
  private static List<Bytes> words(CommandSpec spec, Request request) {
    return spec.hasKeys() ? request.words(1, 2) : request.words(2, request.count());
  }
}
