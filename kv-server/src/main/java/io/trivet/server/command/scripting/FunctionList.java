package io.trivet.server.command.scripting;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.pattern;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.ALLOW_BUSY;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Patterns;
import io.trivet.server.command.ScriptScope;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.server.script.RunningScript;
import io.trivet.server.script.Script;
import io.trivet.server.script.Scripts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// FUNCTION LIST and FUNCTION STATS: what there is, and what runs.
final class FunctionList {
  private static final Reply ENGINE = Reply.bulk("LUA");

  static final CommandSpec LIST =
      FunctionSubcommand.reading("LIST")
          .summary("Describes the libraries and their functions.")
          .hints("nondeterministic_output_order")
          .arguments(
              bytes("library-name-pattern").after("LIBRARYNAME").optional(), token("WITHCODE"))
          .freeWords()
          .scriptHandler(FunctionList::list);

  static final CommandSpec STATS =
      FunctionSubcommand.reading("STATS")
          .summary("Tells of the running function, and counts libraries and functions.")
          .complexity("O(1)")
          .flags(ALLOW_BUSY)
          .hints("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
          .scriptHandler(FunctionList::stats);

  private FunctionList() {}

  private static Reply list(Call call, ScriptScope scope) {
    boolean withCode = false;
    GlobPattern pattern = null;
    for (CallWords words = call.words(); words.left() > 0; ) {
      if (!withCode && words.take("WITHCODE")) {
        withCode = true;
      } else if (pattern != null || !words.take("LIBRARYNAME")) {
        throw new CommandError(ErrorText.FUNCTION_LIST_OPTION, words.take());
      } else if (words.left() == 0) {
        throw new CommandError(ErrorText.FUNCTION_LIST_PATTERN);
      } else {
        pattern = Patterns.ofAnyCase(words.take());
      }
    }
    List<Reply> described = new ArrayList<>();
    for (Library library : scope.catalog().libraries()) {
      if (pattern == null || pattern.matches(library.name())) {
        described.add(describe(library, withCode));
      }
    }
    return Reply.array(described);
  }

  private static Reply describe(Library library, boolean withCode) {
    List<Reply> fields = new ArrayList<>();
    Collections.addAll(fields, Reply.bulk("library_name"), Reply.bulk(library.name()));
    Collections.addAll(fields, Reply.bulk("engine"), ENGINE, Reply.bulk("functions"));
    fields.add(Reply.array(library.functions().stream().map(FunctionList::describe).toList()));
    if (withCode) {
      Collections.addAll(fields, Reply.bulk("library_code"), Reply.bulk(library.text()));
    }
    return Reply.map(fields);
  }

  private static Reply describe(Library.Member function) {
    Script script = function.script();
    return Reply.map(
        Reply.bulk("name"), Reply.bulk(script.name()),
        Reply.bulk("description"), Reply.bulkOrAbsent(function.description()),
        Reply.bulk("flags"),
            Reply.set(script.flags().stream().map(flag -> Reply.simple(flag.word())).toList()));
  }

  /// A function that runs holds the libraries, so they are as it has seen them.
  private static Reply stats(Call call, ScriptScope scope) {
    Scripts scripts = scope.server().scripts();
    RunningScript running = scripts.running();
    if (running != null && !running.isFunction()) {
      throw running.busy();
    }
    Catalog catalog = running == null ? scope.catalog() : scripts.functions().lastSeen();
    Reply counts =
        Reply.map(
            Reply.bulk("libraries_count"), Reply.integer(catalog.libraries().size()),
            Reply.bulk("functions_count"), Reply.integer(catalog.functionCount()));
    return Reply.map(
        Reply.bulk("running_script"),
        running == null ? Reply.absent() : describe(running, scope.server().clock().monotonicNs()),
        Reply.bulk("engines"),
        Reply.map(ENGINE, counts));
  }

  private static Reply describe(RunningScript running, long nowNs) {
    Request request = running.request();
    return Reply.map(
        Reply.bulk("name"), Reply.bulk(running.script().name()),
        Reply.bulk("command"), Reply.bulks(request.words(0, request.count())),
        Reply.bulk("duration_ms"),
            Reply.integer(TimeUnit.NANOSECONDS.toMillis(nowNs - running.startedNs())));
  }
}
