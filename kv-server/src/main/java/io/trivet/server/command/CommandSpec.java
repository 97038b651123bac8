package io.trivet.server.command;

import io.trivet.server.config.Option;
import io.trivet.server.config.Permission;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The declaration of a command, and what follows from it.
///
/// Declared: name, since, group, summary, complexity, flags, arguments, handler. Derived: arity,
/// key specifications and positions, access categories, documentation, parser, standard errors.
///
/// ```java
/// CommandSpec.named("INCRBY")
///     .since("1.0.0").group(STRING).summary("...").complexity("O(1)")
///     .flags(WRITE, DENY_OOM, FAST)
///     .arguments(KEY, INCREMENT)
///     .handler(IncrBy::execute);
/// ```
///
/// A subcommand is named with its container, `CLIENT|KILL`; its words begin behind both names.
///
/// Threads: immutable.
public final class CommandSpec {
  private static final Bytes REDACTED = Bytes.utf8("(redacted)");

  private final Declaration declaration;
  private final CommandHandler handler;
  private final @Nullable InPlaceHandler inPlace;
  private final @Nullable CommandTable table;
  private final int id;
  private final Scope scope;
  private final int nameWords;
  private final int arity;
  private final DeclaredKeys keys;
  private final boolean readsKeys;
  private final Routing routing;
  private final Set<CommandFlag> flags;

  /// The flags as bits. Each request tests about ten, and a [Set] checks the type each time.
  private final long flagBits;

  private final boolean isSingleKey;
  private final Set<AclCategory> categories;

  private CommandSpec(
      Declaration declaration,
      CommandHandler handler,
      @Nullable InPlaceHandler inPlace,
      @Nullable CommandTable table,
      int id) {
    this.declaration = declaration;
    this.nameWords = declaration.name().indexOf('|') < 0 ? 1 : 2;
    this.handler = handler;
    this.inPlace = inPlace;
    this.table = table;
    this.id = id;
    this.scope = new Scope(declaration.arguments());
    int least =
        Arity.of(scope.sequence(), nameWords, isContainer(), !declaration.subcommands().isEmpty());
    this.arity = declaration.hasFreeWords() ? -Math.abs(least) : least;
    this.keys = DeclaredKeys.of(scope, nameWords);
    this.flags = declaration.derivedFlags(keys.areMovable() || declaration.unnamedKeys() != null);
    this.flagBits = flags.stream().mapToLong(CommandFlag::bit).sum();
    this.categories = declaration.derivedCategories(isContainer());
    this.routing =
        Objects.requireNonNullElse(declaration.routing(), Routing.derived(handler, hasKeys()))
            .with(declaration.strategy());
    this.readsKeys =
        hasKeys()
            && !(handler instanceof ScriptHandler)
            && (flags.contains(CommandFlag.READONLY)
                || keySpecs().stream().anyMatch(spec -> spec.flags().contains(KeyFlag.RO)));
    this.isSingleKey =
        routing.equals(Routing.of(RequestPolicy.KEYS))
            && handler instanceof KeyspaceHandler
            && !keys.areMovable()
            && keys.range().first() == 1
            && keys.range().last() == 1;
  }

  /// Begins the declaration of a command, or of a subcommand as `CONTAINER|NAME`.
  public static Builder named(String name) {
    return new Builder(name);
  }

  /// The full name in lower case: `get`, `client|kill`. Errors and COMMAND INFO show it.
  public String name() {
    return declaration.name();
  }

  /// The first word of the name: for a subcommand, that of its container.
  public String firstWord() {
    return nameWords() == 1 ? name() : name().substring(0, name().indexOf('|'));
  }

  /// The number of words that are the name: 1, or 2 for a subcommand.
  public int nameWords() {
    return nameWords;
  }

  /// The version of Redis that brought it.
  public String since() {
    return declaration.since();
  }

  /// The chapter it stands in.
  public CommandGroup group() {
    return declaration.group();
  }

  /// One sentence.
  public String summary() {
    return declaration.summary();
  }

  /// Time as a function of sizes.
  public String complexity() {
    return declaration.complexity();
  }

  /// Since when it should not be used any more and what to use instead, or null.
  public @Nullable Deprecation deprecation() {
    return declaration.deprecation();
  }

  /// Changes to it: version and sentence.
  public List<Change> history() {
    return declaration.history();
  }

  /// What clients and proxies may want to know, as COMMAND INFO's tips.
  public List<String> hints() {
    return declaration.hints();
  }

  /// The syntax behind the name.
  public List<Argument> arguments() {
    return scope.sequence().arguments();
  }

  /// The subcommands of a container, in the order of the documentation.
  public List<CommandSpec> subcommands() {
    return declaration.subcommands();
  }

  /// Whether it is only the first word of its subcommands.
  public boolean isContainer() {
    return handler instanceof ContainerHandler;
  }

  /// The exact number of words, name included, or if negative the least number.
  public int arity() {
    return arity;
  }

  /// Whether a request may have `count` words, name included.
  public boolean acceptsCount(int count) {
    return arity >= 0 ? count == arity : count >= -arity;
  }

  /// The flags, derived ones included.
  public Set<CommandFlag> flags() {
    return flags;
  }

  /// Whether it has a flag.
  public boolean has(CommandFlag flag) {
    return (flagBits & flag.bit()) != 0;
  }

  /// Whether it writes, or runs a script that may.
  public boolean mayWrite() {
    return has(CommandFlag.WRITE)
        || (has(CommandFlag.MAY_REPLICATE) && handler instanceof ScriptHandler);
  }

  /// The access categories.
  public Set<AclCategory> categories() {
    return categories;
  }

  /// Where its keys stand, for clients.
  public List<KeySpec> keySpecs() {
    return keys.specs();
  }

  /// First key, last key and step, as far as fixed places tell.
  public KeySpec.Range keyRange() {
    return keys.range();
  }

  /// Whether it can have keys.
  public boolean hasKeys() {
    return keys.exist();
  }

  /// Finds the keys of a request whose number of words is accepted, without checking more of it
  /// than is needed for that.
  ///
  /// @return false if the request does not follow the syntax; `found` is of no use then
  public boolean keys(Request request, KeyPositions found) {
    return keys.find(this, request, found);
  }

  /// Copies of the keys whose [flags][KeyPositions#flagBits] pass a test; none of a malformed
  /// request.
  public List<Bytes> keys(Request request, IntPredicate flagBits) {
    KeyPositions positions = new KeyPositions();
    int count = hasKeys() && keys(request, positions) ? positions.count() : 0;
    List<Bytes> found = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      if (flagBits.test(positions.flagBits(i))) {
        found.add(request.word(positions.word(i)));
      }
    }
    return found;
  }

  /// Finds the keys of a parsed call.
  public void keys(Call call, KeyPositions found) {
    keys.find(call, found);
  }

  /// Parses a request of this command.
  ///
  /// @throws io.trivet.server.reply.CommandError if it does not follow the syntax
  public Call parse(Request request) {
    return parse(request, 0);
  }

  /// The same for a session that has selected a database.
  public Call parse(Request request, int databaseIndex) {
    return Call.parse(this, request, databaseIndex);
  }

  /// Where a request names a database with the argument declared for it, or -1: that of its last
  /// key, or if it [#selectsDatabase] that of the commands behind it.
  public int databaseWord(Request request) {
    return declaration.database() == null ? -1 : position(declaration.database(), request);
  }

  /// The words with which a request names the two databases that it exchanges; empty if it does not
  /// do that.
  public List<Bytes> exchangedDatabases(Request request) {
    List<Int64Arg> exchanged = declaration.exchanged();
    return exchanged.isEmpty()
        ? List.of()
        : exchanged.stream().map(each -> request.word(position(each, request))).toList();
  }

  /// The word that is an argument, or -1.
  public int position(Argument argument, Request request) {
    try {
      return Call.structureOnly(this, request).position(argument);
    } catch (CommandError malformed) {
      return -1;
    }
  }

  /// Whether the session works in the database that it names.
  public boolean selectsDatabase() {
    return declaration.database() != null && !hasKeys();
  }

  /// Why a cluster refuses a request that a single server would execute; null if it does not.
  public @Nullable CommandError refusalInCluster(Request request) {
    if (declaration.clusterLimit() == null) {
      return null;
    }
    try {
      return declaration.clusterLimit().refusal(parse(request));
    } catch (CommandError malformed) {
      return null;
    }
  }

  /// What a user is told who may not read all keys; null if the request names all that it reads.
  public @Nullable CommandError refusalWithoutAllKeys(Request request) {
    if (declaration.unnamedKeys() == null) {
      return null;
    }
    try {
      return declaration.unnamedKeys().apply(parse(request));
    } catch (CommandError malformed) {
      return null;
    }
  }

  /// What a request does with a key, given the bits of [KeyFlag] that are declared for it.
  public int keyFlagBits(Request request, int declared) {
    return declaration.variableFlags() == null || (declared & KeyFlag.VARIABLE_FLAGS.bit()) == 0
        ? declared
        : declaration.variableFlags().applyAsInt(request);
  }

  /// Whether it has keys that it only reads. Those of a script are read by the commands it calls.
  public boolean readsKeys() {
    return readsKeys;
  }

  /// Whether it is executed on the keyspace, whatever its flags say.
  public boolean usesKeyspace() {
    return handler instanceof KeyspaceHandler
        || handler instanceof WholeKeyspaceHandler
        || handler instanceof BlockingHandler
        || handler instanceof ScriptHandler
        || handler == FlowHandler.WATCH;
  }

  /// How a cluster routes it.
  public Routing routing() {
    return routing;
  }

  /// Whether its first argument is its only key, and that key alone decides its route.
  public boolean isSingleKey() {
    return isSingleKey;
  }

  /// Whether one message to each of its shards executes it, whatever the data are.
  public boolean needsOneRound() {
    return isSingleKey || strategy() == ShardStrategy.Plain.SPLIT;
  }

  /// Whether each shard may execute a request for its own keys.
  public boolean isDivisible(Request request) {
    Argument condition = routing.condition();
    return routing.request() == RequestPolicy.MULTI_SHARD
        && (condition == null || position(condition, request) < 0);
  }

  /// Short for [Routing#strategy].
  public @Nullable ShardStrategy strategy() {
    return routing.strategy();
  }

  /// The beginning of a word as others may see it, so many bytes at most.
  public Bytes shown(Request request, int word, int mostBytes) {
    return declaration.secrets().include(request, word)
        ? REDACTED
        : request.beginning(word, mostBytes);
  }

  /// The option that allows a protected command; null if none does.
  public @Nullable Option<Permission> permission() {
    return declaration.permission();
  }

  /// What runs.
  public CommandHandler handler() {
    return handler;
  }

  /// What runs instead where the words are in place, or null.
  public @Nullable InPlaceHandler inPlaceHandler() {
    return inPlace;
  }

  /// The same command with a handler for words in place.
  public CommandSpec withInPlace(InPlaceHandler inPlaceHandler) {
    return new CommandSpec(declaration, handler, inPlaceHandler, table, id);
  }

  /// Its number in the table that it was got from, counted from 0 without gaps; -1 outside a table.
  public int id() {
    return id;
  }

  /// The table that it was got from: all commands of the server, for those that tell of others.
  ///
  /// @throws NullPointerException outside a table
  public CommandTable table() {
    return Objects.requireNonNull(table);
  }

  /// The same command with its number in a table, and with these subcommands.
  CommandSpec inTable(CommandTable home, int number, List<CommandSpec> subcommands) {
    Declaration declared = declaration.withSubcommands(subcommands);
    return new CommandSpec(declared, handler, inPlace, home, number);
  }

  Scope scope() {
    return scope;
  }

  /// What is said to a request with words behind the last argument, the first of which is `word`.
  CommandError surplusError(Request request, int word) {
    if (declaration.surplusError() == ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY) {
      String container = firstWord().toUpperCase(Locale.ROOT);
      return new CommandError(declaration.surplusError(), request.word(1), container);
    }
    return declaration.namesSurplusWord()
        ? new CommandError(declaration.surplusError(), request.word(word))
        : new CommandError(declaration.surplusError(), name());
  }

  /// Whether an option that is given twice is an error.
  boolean takesOptionsOnce() {
    return declaration.takesOptionsOnce();
  }

  /// What is said to a call in which the parser has found this error.
  CommandError mistake(Call call, CommandError found) {
    return declaration.mistake() == null ? found : declaration.mistake().apply(call.words());
  }

  /// Whether the handler reads the words itself, whatever they are.
  boolean hasFreeWords() {
    return declaration.hasFreeWords();
  }

  @Override
  public String toString() {
    return name();
  }

  /// A change to a command.
  public record Change(String version, String text) {}

  /// Since which version a command should not be used, and what takes its place.
  public record Deprecation(String since, String replacedBy) {}

  /// Collects a declaration; each kind of handler has a method that ends it.
  @SuppressWarnings("overloads") // one name for all handlers; method references tell them apart
  public static final class Builder {
    private final String name;
    private String since = "";
    private CommandGroup group = CommandGroup.GENERIC;
    private String summary = "";
    private String complexity = "";
    private final EnumSet<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    private final EnumSet<AclCategory> categories = EnumSet.noneOf(AclCategory.class);
    private boolean isInGroupCategory = true;
    private List<Argument> arguments = List.of();
    private List<CommandSpec> subcommands = List.of();
    private List<String> hints = List.of();
    private final List<Change> history = new ArrayList<>();
    private @Nullable Deprecation deprecation;
    private ErrorText surplusError = ErrorText.SYNTAX_ERROR;
    private boolean namesSurplusWord;
    private boolean takesOptionsOnce;
    private boolean hasFreeWords;
    private @Nullable Function<CallWords, CommandError> mistake;
    private @Nullable Int64Arg database;
    private List<Int64Arg> exchanged = List.of();
    private @Nullable ClusterLimit clusterLimit;
    private @Nullable Routing routing;
    private @Nullable ShardStrategy strategy;
    private @Nullable ToIntFunction<Request> variableFlags;
    private @Nullable Function<Call, @Nullable CommandError> unnamedKeys;
    private Secrets secrets = (_, _) -> false;
    private @Nullable Option<Permission> permission;

    private Builder(String name) {
      this.name = name.toLowerCase(Locale.ROOT);
    }

    /// The version of Redis that brought the command.
    public Builder since(String version) {
      since = version;
      return this;
    }

    /// The chapter it stands in.
    public Builder group(CommandGroup chapter) {
      group = chapter;
      return this;
    }

    /// One sentence.
    public Builder summary(String sentence) {
      summary = sentence;
      return this;
    }

    /// Time as a function of sizes.
    public Builder complexity(String text) {
      complexity = text;
      return this;
    }

    /// Flags; none if this is left out.
    public Builder flags(CommandFlag... all) {
      flags.addAll(List.of(all));
      return this;
    }

    /// Access categories besides those that follow from group and flags.
    public Builder categories(AclCategory... added) {
      categories.addAll(List.of(added));
      return this;
    }

    /// The command is not in the category of its group.
    public Builder outsideGroupCategory() {
      isInGroupCategory = false;
      return this;
    }

    /// The syntax behind the name.
    public Builder arguments(Argument... syntax) {
      arguments = List.of(syntax);
      return this;
    }

    /// Subcommands, each named `CONTAINER|NAME`.
    public Builder subcommands(CommandSpec... all) {
      subcommands = List.of(all);
      return this;
    }

    /// What clients and proxies may want to know, in the words of Redis's command tips.
    public Builder hints(String... tips) {
      hints = List.of(tips);
      return this;
    }

    /// A change to the command.
    public Builder history(String version, String text) {
      history.add(new Change(version, text));
      return this;
    }

    /// Since when it should not be used, and what takes its place.
    public Builder deprecated(String version, String replacedBy) {
      deprecation = new Deprecation(version, replacedBy);
      return this;
    }

    /// What is said to words behind the last argument, instead of a syntax error; its place gets
    /// the name of the command.
    public Builder surplusError(ErrorText text) {
      surplusError = text;
      return this;
    }

    /// What is said to a word that is no option, instead of a syntax error; its place gets the
    /// word.
    public Builder unknownOptionError(ErrorText text) {
      surplusError = text;
      namesSurplusWord = true;
      return this;
    }

    /// An option that is given twice is a syntax error; else it counts as it was given last.
    public Builder optionsOnce() {
      takesOptionsOnce = true;
      return this;
    }

    /// What is said to words that do not follow the syntax, where Redis says more than that.
    public Builder mistake(Function<CallWords, CommandError> explanation) {
      mistake = explanation;
      return this;
    }

    /// The handler reads the words itself by [Call#words], because what Redis says of them fits no
    /// grammar; the arguments only describe them, and say how many there are at least.
    public Builder freeWords() {
      hasFreeWords = true;
      return this;
    }

    /// This argument is the number of a database: of the last key's, or for a command without keys
    /// of the session's from now on.
    public Builder database(Int64Arg argument) {
      database = argument;
      return this;
    }

    /// These arguments are the numbers of databases that exchange what they hold.
    public Builder exchanges(Int64Arg one, Int64Arg other) {
      exchanged = List.of(one, other);
      return this;
    }

    /// A cluster refuses some calls.
    public Builder clusterLimit(ClusterLimit limit) {
      clusterLimit = limit;
      return this;
    }

    /// How a cluster routes the command, if not by its keys.
    public Builder routing(Routing declared) {
      routing = declared;
      return this;
    }

    /// The [Routing#strategy], which is all that most commands with several keys declare.
    public Builder acrossShards(ShardStrategy method) {
      strategy = method;
      return this;
    }

    /// What a request does with a key of [KeyFlag#VARIABLE_FLAGS], as bits of [KeyFlag].
    public Builder variableFlags(ToIntFunction<Request> bits) {
      variableFlags = bits;
      return this;
    }

    /// Some calls read keys that their words do not name: a user who may not read all is refused.
    public Builder unnamedKeys(Function<Call, @Nullable CommandError> refusal) {
      unnamedKeys = refusal;
      return this;
    }

    /// Some words are secrets.
    public Builder secrets(Secrets words) {
      secrets = words;
      return this;
    }

    /// The command is off unless this option allows it.
    public Builder permittedBy(Option<Permission> option) {
      flags.add(CommandFlag.PROTECTED);
      permission = option;
      return this;
    }

    /// A function of the call and its keys.
    public CommandSpec handler(KeyspaceHandler handler) {
      return build(handler);
    }

    /// A function of the call and what is known of its keys without their values.
    public CommandSpec entryHandler(EntryHandler handler) {
      return build(handler);
    }

    /// The same for a command that changes the expiry of its key.
    public CommandSpec expiryHandler(EntryHandler.OfExpiry expiry) {
      return entryHandler(expiry);
    }

    /// A command that takes something of its keys to another server.
    public CommandSpec remoteCallHandler(RemoteCallHandler handler) {
      return build(handler);
    }

    /// A function of the call and the client's session.
    public CommandSpec handler(SessionHandler handler) {
      return build(handler);
    }

    /// A function of the call and the server.
    public CommandSpec handler(ServerHandler handler) {
      return build(handler);
    }

    /// A function over the whole keyspace, which runs on a worker thread.
    public CommandSpec wholeKeyspaceHandler(WholeKeyspaceHandler handler) {
      return build(handler);
    }

    /// A function that lists or counts keys, which runs on the event loop while it is short.
    public CommandSpec scanHandler(ScanHandler handler) {
      return build(handler);
    }

    /// A command that may wait for its keys; at the timeout it answers `atTimeout`.
    public CommandSpec blockingHandler(
        BlockingHandler.Attempt attempt, TimeoutArg timeout, Reply atTimeout) {
      return blockingHandler(attempt, call -> call.get(timeout), _ -> atTimeout);
    }

    /// A command that may wait for its keys; see [BlockingHandler] for the values of the timeout.
    public CommandSpec blockingHandler(
        BlockingHandler.Attempt attempt,
        ToLongFunction<Call> timeoutMs,
        Function<Call, Reply> atTimeout) {
      return build(new BlockingHandler(attempt, timeoutMs, atTimeout));
    }

    /// A command whose answer may come later; where nobody can wait it answers `atOnce`.
    public CommandSpec deferredHandler(
        DeferredHandler.Start start, BiFunction<Call, SessionAccess, Reply> atOnce) {
      return build(new DeferredHandler(start, atOnce, false));
    }

    /// A command that is at work elsewhere until it answers.
    public CommandSpec workingHandler(
        DeferredHandler.Start start, BiFunction<Call, SessionAccess, Reply> atOnce) {
      return build(new DeferredHandler(start, atOnce, true));
    }

    /// A command that runs Lua, or uses the function libraries.
    public CommandSpec scriptHandler(ScriptHandler handler) {
      return build(handler);
    }

    /// A step of the way of a request itself.
    public CommandSpec flow(FlowHandler handler) {
      return build(handler);
    }

    /// Nothing but the first word of the subcommands.
    public CommandSpec container() {
      return build(ContainerHandler.CONTAINER);
    }

    private CommandSpec build(CommandHandler handler) {
      return new CommandSpec(
          new Declaration(
              name,
              since,
              group,
              summary,
              complexity,
              flags.clone(),
              categories.clone(),
              isInGroupCategory,
              arguments,
              subcommands,
              hints,
              List.copyOf(history),
              deprecation,
              surplusError,
              namesSurplusWord,
              takesOptionsOnce,
              hasFreeWords,
              mistake,
              database,
              exchanged,
              clusterLimit,
              routing,
              strategy,
              secrets,
              variableFlags,
              unnamedKeys,
              permission),
          handler,
          null,
          null,
          -1);
    }
  }
}
