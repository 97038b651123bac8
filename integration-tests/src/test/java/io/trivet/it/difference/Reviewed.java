package io.trivet.it.difference;

import io.trivet.it.process.Reference;
import io.trivet.it.wire.WireReply;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Differences that somebody has looked at: what they are, and why they stay. Those that a user can
/// meet are also in docs/reference/redis-differences.md.
///
/// @param reason why it stays
/// @param parts whether what the servers hold may differ from then on, so that the stream is over
/// @param covers which exchanges
record Reviewed(String reason, boolean parts, Predicate<Exchange> covers) {

  private static final Set<String> SCANS = Set.of("scan", "hscan", "sscan", "zscan");
  private static final Set<String> EXPIRES = Set.of("expire", "pexpire", "hexpire", "hpexpire");

  private static final Set<String> EMPTY = Set.of("0", "-1", "-2");
  private static final Set<String> LAST_COUNTS = Set.of("WEIGHTS", "FROMLONLAT", "FROMMEMBER");
  private static final Set<String> ONLY_ONCE = Set.of("BIT", "BYTE", "BYLEX", "BYSCORE", "REV");

  private static final String WORDS_FIRST =
      "words are checked before keys are looked at: a fault beside a missing key or script, or a"
          + " key of another type";

  private static final List<Reviewed> ALL =
      List.of(
          parts(WORDS_FIRST, e -> isFaultBesideMissingKey(e) && stores(e)),
          same(WORDS_FIRST, Reviewed::isFaultBesideMissingKey),
          parts(
              "GT and LT of two relative times depend on the millisecond of each",
              e ->
                  EXPIRES.contains(e.command())
                      && (e.has("GT") || e.has("LT"))
                      && !e.redis().isError()
                      && !e.ours().isError()),
          same(
              "an error shows all of a word, Redis what stands before a NUL",
              e ->
                  e.redis().isError()
                      && e.ours().isError()
                      && e.ours().text().indexOf('\0') > 0
                      && e.ours().text().startsWith(e.redis().text().replaceFirst("'$", ""))),
          parts(
              "of some options that are given twice only the last is looked at",
              e ->
                  isWordError(e.redis())
                      && LAST_COUNTS.stream().anyMatch(option -> isRepeated(e, option))),
          parts(
              "of a repeated expiry each is checked, where the references check the last",
              e ->
                  isWordError(e.ours())
                      && !e.redis().isError()
                      && Stream.of("EX", "PX", "EXAT", "PXAT")
                          .anyMatch(word -> isRepeated(e, word))),
          parts(
              "some words may be given twice, which Redis refuses",
              e ->
                  e.redis().text().equals("ERR syntax error")
                      && ONLY_ONCE.stream().anyMatch(word -> isRepeated(e, word))),
          parts(
              "XREADGROUP reads a stream that it names twice as it was before the request",
              Reviewed::readsAStreamTwice),
          same(
              "with COUNT, places at the same distance come in any order",
              e ->
                  e.command().startsWith("geo")
                      && e.has("COUNT")
                      && !e.redis().children().isEmpty()
                      && Canonical.areSamePlaces(e.redis(), e.ours())),
          same(
              "a geographic search is checked for its structure first, for its center last",
              e ->
                  e.command().startsWith("geo")
                      && areTwoFaults(e)
                      && (e.ours().text().equals("ERR syntax error")
                          || e.redis()
                              .text()
                              .matches(
                                  "ERR (invalid longitude|could not decode|unsupported unit).*"))),
          same(
              "an error shows all of a name, Redis what stands before a NUL",
              e ->
                  e.redis().isError()
                      && e.redis().text().startsWith("NOGROUP ")
                      && e.ours().text().startsWith("NOGROUP ")
                      && e.request().stream().anyMatch(word -> word.indexOf('\0') >= 0)),
          same(
              "LPOS: of several ranks only the last must not be zero",
              e ->
                  e.command().equals("lpos")
                      && e.redis().text().startsWith("ERR RANK can't be zero")
                      && e.request().stream().filter("RANK"::equalsIgnoreCase).count() > 1),
          same(
              "a list's encoding follows from its size, a hash's from whether a field expires now",
              e ->
                  isEncoding(e)
                      && e.redis().text().matches("quicklist|listpack(ex)?")
                      && e.ours().text().matches("quicklist|listpack")),
          same(
              "SORT leaves a sorted set packed",
              e ->
                  isEncoding(e)
                      && e.redis().text().equals("skiplist")
                      && e.ours().text().equals("listpack")),
          same(
              "the encoding of a string follows from its bytes",
              e -> isEncoding(e) && e.redis().text().matches("raw|embstr")),
          same(
              "a cursor is digits only",
              e ->
                  SCANS.contains(e.command())
                      && e.ours().text().equals("ERR invalid cursor")
                      && !e.word(e.command().equals("scan") ? 1 : 2).matches("[0-9]+")),
          same(
              "BITFIELD_RO: any word that is not GET gets one error",
              e ->
                  e.command().equals("bitfield_ro")
                      && e.redis().isError()
                      && e.ours().text().endsWith("only supports the GET subcommand")));

  /// Differences from Redis only. Most are its bugs, or cases in which Trivet follows Valkey.
  private static final List<Reviewed> OF_REDIS =
      List.of(
          same(
              "an unknown command without arguments is worded as in Valkey",
              e -> e.ours().text().equals(e.redis().text() + ", with args beginning with: ")),
          same(
              "the error of an unbalanced XREAD does not name +, as in Valkey",
              e -> e.ours().text().equals(e.redis().text().replace("ID, '+', or", "ID or"))),
          parts(
              "HEXPIRE takes XX with GT or LT, as in Valkey",
              e ->
                  e.redis().text().equals("ERR Multiple condition flags specified")
                      && e.has("XX")
                      && (e.has("GT") || e.has("LT"))),
          same(
              "BITCOUNT needs no end, as in Valkey",
              e ->
                  e.command().equals("bitcount") && e.request().size() == 3 && e.redis().isError()),
          parts(
              "SET refuses NX with a comparison, as Valkey does",
              e ->
                  e.command().equals("set")
                      && e.ours().text().equals("ERR syntax error")
                      && e.has("NX")
                      && Stream.of("IFEQ", "IFNE", "IFDEQ", "IFDNE").anyMatch(e::has)),
          parts(
              "SORT reads numbers with leading blanks or a NUL, as Redis 7 does",
              e -> e.redis().text().endsWith("converted into double") && !e.ours().isError()),
          parts(
              "a digest of the wrong length is an error even if the key is missing",
              e ->
                  e.ours().text().endsWith("16 hexadecimal characters")
                      && hasDigestOfWrongLength(e)),
          parts(
              "Redis cuts the index of a packed list to 32 bits",
              e -> e.command().matches("lset|lindex") && e.word(2).matches("-?\\d{10,}")),
          parts(
              "Redis ignores CLAIM after a stream whose ID is not >", Reviewed::claimsAfterHistory),
          parts(
              "with COUNT, CLAIM chooses among entries of one millisecond by ID",
              e ->
                  e.command().equals("xreadgroup")
                      && e.has("CLAIM")
                      && e.has("COUNT")
                      && Canonical.isSameForm(e.redis(), e.ours())));

  /// Where the references disagree and Trivet follows Redis.
  private static final List<Reviewed> OF_VALKEY =
      List.of(
          same(
              "errors of what Redis has too are those of Redis",
              e -> e.redis().isError() && e.ours().isError() && !isErrorOfValkeyOnly(e)),
          parts(
              "a field expires before the year 4199, as in Redis",
              e ->
                  e.command().startsWith("h")
                      && e.ours().text().startsWith("ERR invalid expire time in")
                      && e.request().stream().anyMatch(word -> word.matches("\\d{13,}"))),
          parts(
              "SET takes a repeated IFEQ, as in Redis",
              e -> e.command().equals("set") && e.redis().isError() && isRepeated(e, "IFEQ")),
          parts(
              "HGETEX and HSETEX refuse a repeated option, as Redis does",
              e -> e.ours().text().startsWith("ERR Only one of ")),
          parts(
              "Valkey takes any word for the FIELDS of some commands",
              e -> e.ours().text().startsWith("ERR Mandatory argument FIELDS") && !e.has("FIELDS")),
          parts(
              "a number may be hexadecimal, as in Redis",
              e -> isWordError(e.redis()) && e.command().startsWith("geo") && e.has("0x10")));

  private static final List<Reviewed> OF_CLIENTS =
      List.of(
          parts(
              "CLIENT IMPORT-SOURCE accepts only OFF",
              e -> e.word(1).equals("IMPORT-SOURCE") && !e.word(2).equals("OFF")),
          same(
              "CLIENT LIST combines filters and knows the type primary, as in Valkey",
              e ->
                  e.reference() == Reference.REDIS
                      && e.word(1).equals("LIST")
                      && e.redis().isError()
                      && (e.request().size() > 4 || e.has("primary"))),
          parts(
              "CLIENT KILL takes several IDs and knows the type primary, as in Valkey",
              e ->
                  e.reference() == Reference.REDIS
                      && e.word(1).equals("KILL")
                      && (e.has("primary")
                          || isRepeated(e, "ID")
                          || e.has("ID") && e.redis().text().equals("ERR syntax error"))),
          parts(
              "an ID filter needs an ID, as in Redis",
              e ->
                  e.reference() == Reference.VALKEY
                      && e.ours().isError()
                      && e.request().getLast().matches("(?i)(NOT-)?ID")),
          same(
              "CLIENT LIST takes the ID 0 and repeats a repeated ID, as Redis does",
              e ->
                  e.reference() == Reference.VALKEY
                      && e.word(1).equals("LIST")
                      && e.has("ID")
                      && e.request().stream()
                          .anyMatch(word ->
                              word.matches("0|-\\d+")
                                  || (word.startsWith("<id") && isRepeated(e, word)))),
          parts(
              "a name is checked as a whole; the references stop at a NUL",
              e -> e.ours().isError() && e.request().getLast().indexOf('\0') >= 0),
          same(
              "a filter's bad number gets the error of Redis, or that of its range",
              e ->
                  e.reference() == Reference.VALKEY
                      && e.redis().isError()
                      && e.ours()
                          .text()
                          .matches("ERR (Invalid client ID|client-id should|(NOT-)?DB number).*")));

  /// What covers an exchange of a [ClientPair], or null.
  static @Nullable Reviewed ofClients(Exchange exchange) {
    return OF_CLIENTS.stream().filter(each -> each.covers.test(exchange)).findFirst().orElse(null);
  }

  /// What covers an exchange, or null.
  static @Nullable Reviewed of(Exchange exchange) {
    List<Reviewed> own = exchange.reference() == Reference.REDIS ? OF_REDIS : OF_VALKEY;
    return Stream.concat(own.stream(), ALL.stream())
        .filter(each -> each.covers.test(exchange))
        .findFirst()
        .orElse(null);
  }

  /// Whether both told a fault of the words, but not the same.
  static boolean areTwoFaults(Exchange exchange) {
    return isWordError(exchange.redis()) && isWordError(exchange.ours());
  }

  private static Reviewed same(String reason, Predicate<Exchange> covers) {
    return new Reviewed(reason, false, covers);
  }

  private static Reviewed parts(String reason, Predicate<Exchange> covers) {
    return new Reviewed(reason, true, covers);
  }

  /// Whether what the servers hold may differ although they answered the same.
  static boolean leavesDoubt(Exchange exchange) {
    return readsAStreamTwice(exchange)
        || claimsAfterHistory(exchange)
        || countsProducerOfRefusedEntry(exchange)
        || exchange.command().equals("sort")
            && exchange.has("STORE")
            && (exchange.has("BY") || exchange.has("ALPHA"));
  }

  private static boolean readsAStreamTwice(Exchange e) {
    if (!e.command().equals("xreadgroup") || e.redis().isError() || e.ours().isError()) {
      return false;
    }
    List<String> rest = afterStreams(e);
    List<String> keys = rest.subList(0, rest.size() / 2);
    return Set.copyOf(keys).size() < keys.size();
  }

  /// Redis's `pids-tracked` then includes a producer that has added nothing.
  private static boolean countsProducerOfRefusedEntry(Exchange e) {
    return (e.has("IDMP") || e.has("IDMPAUTO")) && e.redis().text().contains("has exhausted");
  }

  private static boolean hasDigestOfWrongLength(Exchange e) {
    return IntStream.range(1, e.request().size())
        .anyMatch(i ->
            e.word(i - 1).matches("IFD(EQ|NE)")
                && e.request().get(i).length() != Vocabulary.UNKNOWN_DIGEST.length());
  }

  private static boolean claimsAfterHistory(Exchange e) {
    if (!e.command().equals("xreadgroup") || !e.has("CLAIM") || e.redis().isError()) {
      return false;
    }
    List<String> rest = afterStreams(e);
    return rest.stream().skip(rest.size() / 2).dropWhile(">"::equals).anyMatch(">"::equals);
  }

  private static List<String> afterStreams(Exchange e) {
    return e.request().stream()
        .dropWhile(word -> !word.equalsIgnoreCase("STREAMS"))
        .skip(1)
        .toList();
  }

  private static boolean isErrorOfValkeyOnly(Exchange e) {
    return e.command().equals("delifeq") && !e.ours().text().contains("script")
        || (e.redis().text() + e.ours().text()).contains("vertices");
  }

  private static boolean isRepeated(Exchange e, String word) {
    return e.request().stream().filter(word::equalsIgnoreCase).count() > 1;
  }

  private static boolean isFaultBesideMissingKey(Exchange e) {
    return isWordError(e.ours()) && (isNothing(e.redis()) || isAboutKey(e.redis()));
  }

  /// Whether Redis removes or replaces a key although there was nothing to read.
  private static boolean stores(Exchange e) {
    return !e.redis().isError()
        && (e.command().endsWith("store") || e.has("STORE") || e.has("STOREDIST"));
  }

  private static boolean isEncoding(Exchange e) {
    return e.command().equals("object") && e.word(1).equals("ENCODING") && !e.redis().isError();
  }

  /// An error about what the request says, not about what a key holds.
  private static boolean isWordError(WireReply reply) {
    return reply.isError() && reply.text().startsWith("ERR ") && !isAboutKey(reply);
  }

  private static boolean isAboutKey(WireReply reply) {
    return reply.isError()
        && (reply.text().matches("(WRONGTYPE|BUSYKEY|NOSCRIPT) .*")
            || reply
                .text()
                .matches("ERR (no such key|Function not found|Key should be of string.*)"));
  }

  /// What a missing key gets.
  static boolean isNothing(WireReply reply) {
    if (reply instanceof WireReply.Leaf leaf) {
      return reply.isNil() || leaf.type() == ':' && EMPTY.contains(leaf.text());
    }
    return reply.children().stream()
        .allMatch(child -> isNothing(child) || child.text().equals("0"));
  }
}
