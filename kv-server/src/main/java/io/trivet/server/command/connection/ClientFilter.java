package io.trivet.server.command.connection;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.server.command.Argument;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.view.ClientFacts;
import io.trivet.server.view.ClientKind;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The filters of CLIENT LIST and CLIENT KILL. A client must pass all of them. A repeated filter
/// replaces the earlier one, except that ids add up.
///
/// Threads: the caller's event loop.
final class ClientFilter {
  private static final String NOT = "NOT-";

  /// In the order of the documentation.
  private static final List<String> PLAIN =
      List.of(
          "ID",
          "TYPE",
          "USER",
          "ADDR",
          "LADDR",
          "SKIPME",
          "MAXAGE",
          "NAME",
          "IDLE",
          "FLAGS",
          "LIB-NAME",
          "LIB-VER",
          "DB",
          "CAPA",
          "IP");

  private static final Set<String> WITHOUT_NEGATION = Set.of("SKIPME", "MAXAGE", "IDLE");

  private static final List<String> NAMES =
      Stream.concat(
              PLAIN.stream(),
              PLAIN.stream().filter(name -> !WITHOUT_NEGATION.contains(name)).map(NOT::concat))
          .toList();

  /// Valkey's; no client here has some of them.
  private static final String FLAGS = "ABEIMNOPRSTUbcdeirtux";

  private static final String CAPABILITIES = "r";

  private enum Answer {
    YES,
    NO
  }

  private final SessionAccess caller;
  private final boolean isKill;
  private final Map<String, Predicate<ClientFacts>> tests = new HashMap<>();
  private final List<Long> ids = new ArrayList<>();
  private final Set<Long> excludedIds = new HashSet<>();
  private boolean skipsCaller;

  private ClientFilter(SessionAccess caller, boolean isKill) {
    this.caller = caller;
    this.isKill = isKill;
    this.skipsCaller = isKill;
  }

  /// Describes the filters, for a command with free words.
  static Repeated syntax() {
    Argument[] all = NAMES.stream().map(ClientFilter::argument).toArray(Argument[]::new);
    return repeated("filters", either("filter", all));
  }

  private static Argument argument(String name) {
    String prefix = name.startsWith(NOT) ? "not-" : "";
    return switch (plain(name)) {
      case "ID" -> repeated(prefix + "client-id", int64(prefix + "client-id")).after(name);
      case "TYPE" ->
          bytes(prefix + "client-type").shownAs("NORMAL|MASTER|REPLICA|PUBSUB").after(name);
      case "USER" -> bytes(prefix + "username").after(name);
      case "ADDR", "LADDR" -> bytes(lower(name)).shownAs("ip:port").after(name);
      case "SKIPME" -> block("skipme", oneOf("skipme", Answer.class).required()).after(name);
      case "MAXAGE", "IDLE", "DB" -> int64(lower(name)).after(name);
      default -> bytes(lower(name)).after(name);
    };
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private static String plain(String name) {
    return name.startsWith(NOT) ? name.substring(NOT.length()) : name;
  }

  /// Reads the filters of CLIENT LIST.
  static ClientFilter ofList(CallWords words, SessionAccess caller) {
    return new ClientFilter(caller, false).parse(words);
  }

  /// Reads the filters of CLIENT KILL, which skips the caller by default.
  static ClientFilter ofKill(CallWords words, SessionAccess caller) {
    return new ClientFilter(caller, true).parse(words);
  }

  private ClientFilter parse(CallWords words) {
    boolean followsId = false;
    while (words.left() > 0) {
      String name = takeName(words);
      if (name == null && followsId && !isKill) {
        throw new CommandError(ErrorText.INVALID_CLIENT_ID);
      }
      if (name == null || words.left() == 0) {
        throw new CommandError(ErrorText.SYNTAX_ERROR);
      }
      switch (name) {
        case "ID" -> ids.addAll(takeIds(words, isKill));
        case "NOT-ID" -> excludedIds.addAll(takeIds(words, true));
        case "SKIPME" -> skipsCaller = takeAnswer(words);
        default -> {
          Predicate<ClientFacts> test = takeTest(name, words);
          tests.put(name, name.startsWith(NOT) ? test.negate() : test);
        }
      }
      followsId = name.equals("ID");
    }
    return this;
  }

  private static @Nullable String takeName(CallWords words) {
    for (String name : NAMES) {
      if (words.take(name)) {
        return name;
      }
    }
    return null;
  }

  /// @param mustBePositive false only for the ID filter of CLIENT LIST, where Redis takes any
  ///   number
  private List<Long> takeIds(CallWords words, boolean mustBePositive) {
    List<Long> taken = new ArrayList<>();
    do {
      long id = words.takeInt64(isKill ? ErrorText.CLIENT_ID : ErrorText.INVALID_CLIENT_ID);
      if (mustBePositive && id < 1) {
        throw new CommandError(ErrorText.CLIENT_ID);
      }
      taken.add(id);
    } while (words.left() > 0 && words.isInt64());
    return taken;
  }

  private static boolean takeAnswer(CallWords words) {
    boolean isYes = words.take("YES");
    if (!isYes && !words.take("NO")) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    return isYes;
  }

  private Predicate<ClientFacts> takeTest(String name, CallWords words) {
    return switch (plain(name)) {
      case "TYPE" -> equal(ClientFacts::kind, ClientKinds.parse(words.take()));
      case "USER" -> equal(ClientFacts::user, takeUser(words));
      case "ADDR" -> equal(ClientFacts::address, words.take().toString());
      case "LADDR" -> equal(ClientFacts::localAddress, words.take().toString());
      case "IP" -> equal(ClientFilter::ip, words.take().toString());
      case "DB" -> equal(ClientFacts::databaseIndex, takeDatabase(name, words));
      case "NAME" -> named(ClientFacts::name, words.take());
      case "LIB-NAME" -> named(ClientFacts::libraryName, words.take());
      case "LIB-VER" -> named(ClientFacts::libraryVersion, words.take());
      case "FLAGS" -> hasLetters(ClientFacts::flags, takeLetters(name, FLAGS, words));
      case "CAPA" -> hasLetters(ClientFacts::capabilities, takeLetters(name, CAPABILITIES, words));
      case "MAXAGE" -> {
        long seconds = takeSeconds(name, words);
        yield client -> client.ageSeconds() >= seconds;
      }
      case "IDLE" -> {
        long seconds = takeSeconds(name, words);
        // The caller's activity is recorded only after this command.
        yield client -> client.id() != caller.id() && client.idleSeconds() >= seconds;
      }
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static <T> Predicate<ClientFacts> equal(Function<ClientFacts, T> field, T value) {
    return client -> field.apply(client).equals(value);
  }

  /// An empty name does not match the clients that have none.
  private static Predicate<ClientFacts> named(Function<ClientFacts, Bytes> field, Bytes value) {
    return value.isEmpty() ? _ -> false : equal(field, value);
  }

  private static Predicate<ClientFacts> hasLetters(
      Function<ClientFacts, String> field, int[] letters) {
    return client -> Arrays.stream(letters).allMatch(c -> field.apply(client).indexOf(c) >= 0);
  }

  private static String ip(ClientFacts client) {
    String host = client.address().substring(0, Math.max(0, client.address().lastIndexOf(':')));
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  private String takeUser(CallWords words) {
    String name = words.take().toString();
    if (caller.server().access().find(name) == null) {
      throw new CommandError(ErrorText.NO_SUCH_USER, name);
    }
    return name;
  }

  private int takeDatabase(String name, CallWords words) {
    long index = words.takeInt64(ErrorText.CLIENT_FILTER_NUMBER, name);
    int count = caller.server().storage().databases();
    if (index < 0 || index >= count) {
      throw new CommandError(ErrorText.CLIENT_FILTER_DATABASE, name, count - 1);
    }
    return (int) index;
  }

  private static int[] takeLetters(String name, String known, CallWords words) {
    Bytes given = words.take();
    if (given.toString().chars().anyMatch(letter -> known.indexOf(letter) < 0)) {
      String filter = name.startsWith(NOT) ? name : "provided";
      throw new CommandError(ErrorText.CLIENT_FILTER_LETTER, lower(plain(name)), filter, given);
    }
    return given.toString().chars().distinct().toArray();
  }

  private static long takeSeconds(String name, CallWords words) {
    long seconds = words.takeInt64(ErrorText.CLIENT_FILTER_NUMBER, lower(name));
    if (seconds < 1) {
      throw new CommandError(ErrorText.CLIENT_FILTER_SECONDS, lower(name));
    }
    return seconds;
  }

  /// The clients that pass: in the order of the given ids, which may repeat, or else of all ids.
  Stream<ClientFacts> clients() {
    Stream<ClientFacts> candidates =
        ids.isEmpty()
            ? caller.server().clients().all().stream()
            : ids.stream().flatMap(id -> Stream.ofNullable(caller.server().clients().find(id)));
    return candidates.filter(this::passes);
  }

  /// Another node is closed only by its id or address, because its own clients would suffer.
  private boolean passes(ClientFacts client) {
    boolean isNamed = !ids.isEmpty() || tests.containsKey("ADDR") || tests.containsKey("LADDR");
    return !(isKill && !isNamed && client.kind() == ClientKind.NODE)
        && !(skipsCaller && client.id() == caller.id())
        && !excludedIds.contains(client.id())
        && tests.values().stream().allMatch(test -> test.test(client));
  }
}
