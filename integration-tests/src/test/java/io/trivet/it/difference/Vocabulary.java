package io.trivet.it.difference;

import io.trivet.it.wire.Sha1;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Words to put where a request has an argument: mostly such as do something, at times such as are
/// at the edge of what is allowed or beyond.
///
/// Times to live are over, or longer than any run, so that nothing expires in between. Offsets and
/// counts never ask for more than some kilobytes.
final class Vocabulary {
  /// The digest of no value here.
  static final String UNKNOWN_DIGEST = "0123456789abcdef";

  /// The first part of a stream ID that the clock does not reach.
  static final String FUTURE_MS = "9000000000000";

  private static final String LONG_TEXT = "a text that is longer than the limit of small ones";
  private static final String OCTETS = "\u0000\r\n\u00ff";

  private static final List<String> DATABASES =
      List.of("0", "0", "1", "2", "2", "15", "16", "-1", "x", "4294967296");
  private static final List<String> TEXTS =
      List.of(
          "a",
          "b",
          "c",
          "d",
          "e",
          "1",
          "2",
          "3",
          "10",
          "-5",
          "3.5",
          "",
          OCTETS,
          LONG_TEXT,
          "foobar",
          "9223372036854775807",
          "inf",
          "nan",
          "1e5",
          " 1",
          "01",
          "ab",
          "AB",
          "0");
  private static final List<String> SMALL =
      List.of("0", "1", "2", "3", "-1", "-2", "-3", "5", "10", "-10", "1", "0", "-1");
  private static final List<String> ODD_NUMBERS =
      List.of(
          "9223372036854775807",
          "-9223372036854775808",
          "9223372036854775808",
          "2147483647",
          "2147483648",
          "-2147483648",
          "-2147483649",
          "4294967295",
          "4294967296",
          "x",
          "",
          "1.5",
          "+1",
          "01",
          " 1",
          "1 ",
          "-0",
          "nan",
          "18446744073709551616",
          "1e3",
          "--1");
  private static final List<String> COUNTS =
      List.of(
          "0", "1", "2", "3", "5", "100", "-1", "-2", "-5", "x", "", "1.5", "9223372036854775808");
  private static final List<String> OFFSETS =
      List.of(
          "0",
          "1",
          "2",
          "7",
          "8",
          "9",
          "31",
          "100",
          "1000",
          "-1",
          "-2",
          "4294967296",
          "9223372036854775807",
          "x",
          "");
  private static final List<String> TIMES_TO_LIVE =
      List.of(
          SafeRequests.LONG_TIME,
          "2000000",
          "3000000000",
          "0",
          "-1",
          "-100",
          "x",
          "",
          "1.5",
          "9223372036854775807",
          "-9223372036854775808",
          "9223372036854775",
          SafeRequests.LONG_TIME);
  private static final List<String> MOMENTS =
      List.of(
          "4102444800",
          "4102444800000",
          "0",
          "1",
          "-1",
          "x",
          "9223372036854775807",
          "9223372036854775",
          "-9223372036854775808",
          "4102444801");

  /// XXH3 of the elements that tame streams prefer, and malformed ones.
  private static final List<String> DIGESTS =
      List.of(
          "45f80274c9c7a7ca",
          "E5E72E5E3BEC4A78",
          "65cd25028f98f158",
          "fb95a7322f5da314",
          "7324dc1e7e9474f0",
          UNKNOWN_DIGEST,
          "zzzzzzzzzzzzzzzz",
          "123",
          "");

  private static final List<String> WAITS =
      List.of("0.001", "0.002", "0.001", "-1", "x", "", "nan", "0.0015");
  private static final List<String> NUMBERS =
      List.of(
          "1", "2", "3", "2.5", "-1", "0", "-0", "0.1", "0.2", "1e3", "-3.75", "1000000", "5",
          "10");
  private static final List<String> ODD_FLOATS =
      List.of(
          "inf",
          "-inf",
          "+inf",
          "nan",
          "1e308",
          "-1e308",
          "1e400",
          "1e-400",
          "x",
          "",
          " 1",
          "1 ",
          "0x10",
          "1e",
          "infinity",
          "INF",
          "3.0",
          "1e17",
          "12345678901234567890",
          "+5",
          ".5",
          "5.");
  private static final List<String> PATTERNS =
      List.of(
          "*", "a*", "?", "[a-c]", "[^a]", "s*", "*1", "\\*", "", "**", "h?llo", "[", "a\\",
          "foo*");
  private static final List<String> SCORE_ENDS =
      List.of(
          "-inf", "+inf", "inf", "0", "1", "2", "(1", "(2", "5", "-1", "(inf", "x", "(", "nan",
          "(x");
  private static final List<String> LEX_ENDS =
      List.of("-", "+", "[a", "(a", "[b", "(c", "[", "(", "[d", "a", "", "[" + LONG_TEXT);
  private static final List<String> FIELD_TYPES =
      List.of(
          "u1", "u8", "i8", "i16", "u63", "i64", "u32", "i5", "u64", "i65", "u0", "x", "i0", "8");
  private static final List<String> BIT_PLACES =
      List.of("0", "1", "5", "8", "#0", "#1", "#3", "100", "-1", "#-1", "x", "#", "4294967296");

  /// Ids are never left to the clock, which differs between two servers.
  private static final List<String> STREAM_IDS =
      List.of(
          "0",
          "0",
          "1",
          "1-1",
          "2",
          "3",
          "4",
          "5",
          "5-1",
          "6",
          "7",
          "8-0",
          "9",
          "5-*",
          "9-*",
          "$",
          ">",
          ">",
          "-",
          "+",
          "(2",
          "(5-1",
          "1-",
          FUTURE_MS + "-0",
          "x",
          "18446744073709551615-18446744073709551615");

  /// The letter with which the keys begin that mostly hold the type of a family.
  private static final Map<String, String> KEYS =
      Map.of(
          "string",
          "s",
          "bitmap",
          "b",
          "list",
          "l",
          "hash",
          "h",
          "set",
          "t",
          "sorted-set",
          "z",
          "stream",
          "x");

  /// The same for families that keep a form of their own in strings or sorted sets.
  private static final Map<String, String> OWN_KEYS = Map.of("geo", "g", "hyperloglog", "p");

  private static final List<String> UNITS = List.of("km", "km", "KM", "mi", "m", "ft", "km", "x");
  private static final List<String> SKETCH_VIEWS = List.of("ENCODING", "decode", "TODENSE", "x");
  private static final List<String> LETTERS = List.copyOf(KEYS.values());
  private static final List<String> ODD_KEYS = List.of("", OCTETS, "{t}1", "missing");

  /// Words that most arguments refuse, or that find nothing.
  private static final Pattern ODD =
      Pattern.compile("|x|nan|-[0-9]+|1\\.5|.{10,}|[$>]|.*-\\*?|[iu](0|6[45])|#|#-1|\\(x?");

  private final Random random;
  private boolean isTame;

  Vocabulary(Random random) {
    this.random = random;
  }

  /// Tells whether odd words are rare from now on: a request with many arguments succeeds only so.
  void isTame(boolean isTame) {
    this.isTame = isTame;
  }

  /// An element, field or member.
  String element() {
    return any(isTame && random.nextInt(4) > 0 ? TEXTS.subList(3, 8) : TEXTS);
  }

  /// A key, mostly one of the type that a family of commands is for.
  String key(String group) {
    int dice = random.nextInt(100);
    if (dice < 4) {
      return any(ODD_KEYS);
    }
    String letter = dice < 16 ? null : KEYS.getOrDefault(group, OWN_KEYS.get(group));
    if (letter == null) {
      letter = LETTERS.get(random.nextInt(LETTERS.size()));
    }
    return letter + (1 + random.nextInt(3));
  }

  /// A word for an argument that is neither key nor token.
  String word(Argument argument, String group) {
    if (group.equals("stream")) {
      return ofStream(argument);
    }
    if (group.equals("connection") || group.equals("server")) {
      String word = ofClients(argument.name().replaceFirst("^not-", ""));
      if (word != null) {
        return word;
      }
    }
    if (group.equals("scripting")) {
      return ofScripts(argument);
    }
    return switch (argument.type()) {
      case "integer" -> integer(argument.name(), group);
      case "unix-time" -> any(MOMENTS);
      case "double" -> number(argument.name());
      case "pattern" -> any(PATTERNS);
      default -> text(argument.name(), group);
    };
  }

  /// Any word at all.
  String stray() {
    return switch (random.nextInt(4)) {
      case 0 -> any(ODD_NUMBERS);
      case 1 -> any(ODD_FLOATS);
      case 2 -> any(PATTERNS);
      default -> any(TEXTS);
    };
  }

  /// A word that is no long time to wait.
  String wait(String word) {
    return WAITS.contains(word) ? word : WAITS.getFirst();
  }

  /// The word in a mixture of cases, at times.
  String inAnyCase(String word) {
    return switch (random.nextInt(6)) {
      case 0 -> word.toUpperCase(Locale.ROOT);
      case 1 -> Character.toUpperCase(word.charAt(0)) + word.substring(1).toLowerCase(Locale.ROOT);
      default -> word;
    };
  }

  private String ofStream(Argument argument) {
    return switch (argument.name()) {
      case "pid", "producer-id", "iid" -> any(List.of("a", "a", "b", "c", ""));
      case "group", "consumer" -> any(List.of("a", "a", "a", "b"));
      case "field", "value" -> any(TEXTS.subList(0, 3));
      case "min-idle-time" -> any(List.of("0", "0", "0", "-1", "100000000", "x"));
      case "ms", "unix-time-milliseconds" -> any(List.of("-1", "0", "x"));
      default -> argument.type().equals("integer") ? any(COUNTS) : any(STREAM_IDS);
    };
  }

  /// The arguments of a [ClientPair]; null for any other. No client gets as old as these ages.
  private @Nullable String ofClients(String name) {
    List<String> words =
        switch (name) {
          case "client-id" ->
              List.of("<id 0>", "<id 1>", "<id 2>", "<id 3>", "999999999", "0", "x");
          case "addr", "ip:port" -> List.of("<addr 1>", "<addr 2>", "<addr 3>", "x");
          case "laddr" -> List.of("<laddr 0>", "x");
          case "ip" -> List.of("127.0.0.1", "127.0.0.2", "x");
          case "client-type" ->
              List.of("normal", "PUBSUB", "master", "replica", "primary", "slave", "x");
          case "username" -> List.of("default", "a", "x");
          case "maxage", "idle" -> List.of("100000", "100000", "0", "-1", "x");
          case "name", "lib-name", "lib-ver", "connection-name" -> List.of("a", "b", "", "a b");
          case "flags" -> List.of("N", "x", "P", "T", "PT", "e", "", "?");
          case "capa" -> List.of("r", "r", "", "?");
          case "capability" -> List.of("redirect", "REDIRECT", "x");
          case "attr" -> List.of("LIB-NAME", "lib-ver", "x");
          case "type" -> List.of("slow", "large-request", "LARGE-REPLY", "x");
          default -> List.of();
        };
    return words.isEmpty() ? null : any(words);
  }

  private String ofScripts(Argument argument) {
    return switch (argument.name()) {
      case "script" -> ScriptWriter.script(random);
      case "sha1" -> Sha1.of(ScriptWriter.script(random));
      case "function-code" -> ScriptWriter.library(random);
      case "serialized-value" -> Payloads.ofLibrary(ScriptWriter.library(random));
      case "function", "library-name" -> any(List.of("a", "a", "a", "b"));
      case "library-name-pattern" -> any(PATTERNS);
      default -> argument.type().equals("integer") ? any(COUNTS) : any(TEXTS);
    };
  }

  private String payload() {
    return switch (random.nextInt(5)) {
      case 0 -> any(TEXTS);
      case 1, 2 -> Payloads.ofList(any(TEXTS), any(TEXTS));
      default -> Payloads.ofString(any(TEXTS));
    };
  }

  private String integer(String name, String group) {
    return switch (name) {
      case "seconds", "milliseconds" -> any(TIMES_TO_LIVE);
      case "index", "destination-db", "index1", "index2", "db" ->
          group.equals("list") ? small() : any(DATABASES);
      case "ttl" -> any(List.of("0", "0", "4102444800000", "-1", "x"));
      case "count" -> any(COUNTS);
      case "offset" -> group.equals("generic") ? any(COUNTS) : any(OFFSETS);
      case "len", "num-matches" -> any(COUNTS);
      default -> small();
    };
  }

  private String small() {
    return random.nextInt(isTame ? 20 : 5) == 0 ? any(ODD_NUMBERS) : any(SMALL);
  }

  private String number(String name) {
    if (name.endsWith("itude") && random.nextInt(10) > 0) {
      return Double.toString(random.nextInt(-300, 300) / 100.0);
    }
    if (name.equals("timeout")) {
      return any(WAITS);
    }
    return random.nextInt(isTame ? 20 : 5) == 0 ? any(ODD_FLOATS) : any(NUMBERS);
  }

  private String text(String name, String group) {
    return switch (name) {
      case "min", "max", "start", "stop" -> any(random.nextBoolean() ? SCORE_ENDS : LEX_ENDS);
      case "subcommand" -> any(SKETCH_VIEWS);
      case "serialized-value" -> payload();
      case "unit" -> any(UNITS);
      case "encoding" -> any(FIELD_TYPES);
      case "offset" -> any(BIT_PLACES);
      case "cursor" -> random.nextInt(8) == 0 ? any(ODD_NUMBERS) : "0";
      case "timeout" -> any(WAITS);
      case "ifdeq-digest", "ifdne-digest" -> DIGESTS.get(random.nextInt(DIGESTS.size()));
      case "lowerbound", "upperbound" -> random.nextInt(4) == 0 ? number(name) : small();
      case "value", "increment" ->
          group.equals("bitmap") || random.nextInt(3) == 0 ? small() : element();
      default -> element();
    };
  }

  private String any(List<String> words) {
    String word = words.get(random.nextInt(words.size()));
    for (int again = 0; isTame && again < 2 && ODD.matcher(word).matches(); again++) {
      word = words.get(random.nextInt(words.size()));
    }
    return word;
  }
}
