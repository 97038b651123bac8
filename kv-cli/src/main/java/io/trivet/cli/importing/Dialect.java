package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.storage.value.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Puts what any version of Redis or Valkey logs into commands that Trivet has, with the times that
/// an [ExpiryHold] asks for. A command is logged if it had an effect. So a condition on all of it
/// is known to have held, and is left out; one on each of several fields or ids may have failed for
/// some, and the target must try it again.
///
/// Threads: one.
final class Dialect {
  /// HSET that leaves a field its time.
  private static final String SET_KEEPING_TIME =
      """
      local time = redis.call('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, ARGV[1])[1]
      redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
      if time > 0 then
        redis.call('HPEXPIREAT', KEYS[1], string.format('%.0f', time), 'FIELDS', 1, ARGV[1])
      end\
      """;

  /// HPEXPIREAT with conditions, of which Valkey takes two. They compare the times of the source:
  /// one that is held lies behind later ones that are not.
  ///
  /// Arguments: conditions, time, time as held, shift of a held time, bound of those that are held,
  /// fields.
  private static final String EXPIRE_WHERE =
      """
      local function asks(condition) return string.find(ARGV[1], condition, 1, true) end
      local wanted, shift, bound = tonumber(ARGV[2]), tonumber(ARGV[4]), tonumber(ARGV[5])
      for i = 6, #ARGV do
        local own = redis.call('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, ARGV[i])[1]
        if own > shift and own < shift + bound then own = own - shift end
        if own < 0 then own = math.huge end
        if not (asks('NX') and own < math.huge or asks('XX') and own == math.huge
            or asks('GT') and wanted <= own or asks('LT') and wanted >= own) then
          redis.call('HPEXPIREAT', KEYS[1], ARGV[3], 'FIELDS', 1, ARGV[i])
        end
      end\
      """;

  /// XACKDEL. Arguments: group, ids.
  private static final Bytes DELETE_PENDING =
      Bytes.utf8(
          """
          for i = 2, #ARGV do
            if redis.call('XACK', KEYS[1], ARGV[1], ARGV[i]) == 1 then
              redis.call('XDEL', KEYS[1], ARGV[i])
            end
          end\
          """);

  /// XTRIM with ACKED, of which the target does only a bounded part per call. Arguments: options.
  private static final Bytes TRIM_FULLY =
      Bytes.utf8("while redis.call('XTRIM', KEYS[1], unpack(ARGV)) > 0 do end");

  private static final Set<String> TRIM_OPTIONS =
      Set.of("MAXLEN", "MINID", "LIMIT", "DELREF", "ACKED");

  private final ExpiryHold hold;

  /// By their SHA-1. The target's own cache is bounded, and gone after a failover.
  private final Map<String, Bytes> scripts = new HashMap<>();

  Dialect(ExpiryHold hold) {
    this.hold = hold;
  }

  /// The commands that do the same; none if it changes no data.
  ///
  /// @throws NumberFormatException if it is malformed
  List<Request> translate(Request request) {
    Bytes key = request.word(1);
    return switch (request.name()) {
      case "PING", "REPLCONF", "PUBLISH", "SPUBLISH" -> List.of();
      case "CLUSTER" -> request.is(1, "FLUSHSLOT") ? List.of(request) : List.of();
      case "SCRIPT" -> {
        remember(request.word(2));
        yield List.of();
      }
      case "EVAL" -> {
        remember(key);
        yield List.of(request);
      }
      case "EVALSHA" -> {
        Bytes script = scripts.get(key.toString().toLowerCase(Locale.ROOT));
        yield script == null ? List.of(request) : one("EVAL", script, request.from(2));
      }
      case "SET" ->
          request.size() <= 3 ? List.of(request) : List.of(set(key, request.word(2), request, 3));
      case "MSETEX" -> msetex(request);
      case "EXPIREAT" -> one("PEXPIREAT", key, hold.ofKey(1000 * request.number(2)));
      case "PEXPIREAT" -> one("PEXPIREAT", key, hold.ofKey(request.number(2)));
      case "DELEX" -> one("DEL", key);
      case "HPEXPIREAT" -> hpexpireat(request);
      case "HSETEX" -> hsetex(request);
      case "HGETDEL" -> one("HDEL", key, request.from(4));
      case "XDELEX", "XACKDEL" -> deleteEntries(request);
      case "XADD", "XTRIM" -> withoutNewOptions(request);
      default -> List.of(request);
    };
  }

  /// Whether a command that it has made is a script that is known to set no time.
  static boolean isScriptWithoutTimes(Request request) {
    return request.name().equals("EVAL")
        && (request.word(1).equals(DELETE_PENDING) || request.word(1).equals(TRIM_FULLY));
  }

  private void remember(Bytes script) {
    try {
      byte[] sum = MessageDigest.getInstance("SHA-1").digest(script.array());
      scripts.put(HexFormat.of().formatHex(sum), script);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  /// SET with the time that the options of a request give, and without their conditions.
  private Request set(Bytes key, Bytes value, Request options, int from) {
    List<Bytes> words = Words.of("SET", key, value);
    for (int i = from; i < options.size(); i++) {
      if (options.is(i, "PXAT") || options.is(i, "EXAT")) {
        long unitMs = options.is(i, "EXAT") ? 1000 : 1;
        words.addAll(Words.of("PXAT", hold.ofKey(unitMs * options.number(++i))));
      } else if (options.is(i, "EX") || options.is(i, "PX")) {
        words.addAll(List.of(options.word(i), options.word(++i)));
      } else if (options.is(i, "KEEPTTL")) {
        words.add(options.word(i));
      } else if (options.word(i).toString().matches("(?i)IFD?(EQ|NE)")) {
        i++;
      }
    }
    return new Request("SET", words);
  }

  /// MSETEX count key value ... options
  private List<Request> msetex(Request request) {
    int end = Math.clamp(2 + 2 * request.number(1), 2, Math.max(2, request.size()));
    List<Request> sets = new ArrayList<>();
    for (int i = 2; i < end; i += 2) {
      sets.add(set(request.word(i), request.word(i + 1), request, end));
    }
    return sets;
  }

  /// HPEXPIREAT key time conditions FIELDS count field ... conditions
  private List<Request> hpexpireat(Request request) {
    int first = request.find("FIELDS", 3) + 2;
    List<Bytes> fields = counted(request, first);
    List<Bytes> conditions =
        Words.of(request.words().subList(3, first - 2), request.from(first + fields.size()));
    Bytes key = request.word(1);
    long timeMs = request.number(2);
    long heldMs = hold.ofField(timeMs);
    if (conditions.isEmpty() || fields.size() == 1) {
      return one("HPEXPIREAT", key, heldMs, "FIELDS", fields.size(), fields);
    }
    String asked = conditions.toString().toUpperCase(Locale.ROOT);
    List<Long> times = List.of(timeMs, heldMs, hold.shiftMs(), ExpiryHold.HELD_BELOW_MS);
    return one("EVAL", EXPIRE_WHERE, 1, key, asked, times, fields);
  }

  /// As many words from an index on as the one before it says.
  private static List<Bytes> counted(Request request, int first) {
    return request.from(first).stream().limit(Math.max(0, request.number(first - 1))).toList();
  }

  /// HSETEX key options FIELDS count field value ... options
  private List<Request> hsetex(Request request) {
    int first = request.find("FIELDS", 2) + 2;
    int end =
        Math.clamp(first + 2 * request.number(first - 1), first, Math.max(first, request.size()));
    Request options = Request.of(Words.of(request.words().subList(0, first), request.from(end)));
    int time = options.find("PXAT", 2);
    Bytes key = request.word(1);
    List<Request> commands = new ArrayList<>();
    for (int i = first; i < end; i += 2) {
      Bytes field = request.word(i);
      commands.addAll(
          options.find("KEEPTTL", 2) < 0
              ? one("HSET", key, field, request.word(i + 1))
              : one("EVAL", SET_KEEPING_TIME, 1, key, field, request.word(i + 1)));
      if (time >= 0) {
        commands.addAll(
            one("HPEXPIREAT", key, hold.ofField(options.number(time + 1)), "FIELDS", 1, field));
      }
    }
    return commands;
  }

  /// DELREF and ACKED depend on all groups of the stream, and stay as they are.
  private static List<Request> deleteEntries(Request request) {
    boolean acknowledges = request.name().equals("XACKDEL");
    int options = acknowledges ? 3 : 2;
    if (request.find("DELREF", options) >= 0 || request.find("ACKED", options) >= 0) {
      return List.of(request);
    }
    int last = request.size() - 1; // of several lists the last one counts
    while (last >= options && !request.is(last, "IDS")) {
      last--;
    }
    Bytes key = request.word(1);
    List<Bytes> ids = counted(request, last + 2);
    if (!acknowledges) {
      return one("XDEL", key, ids);
    }
    return ids.size() == 1
        ? List.of(
            Request.of(Words.of("XACK", key, request.word(2), ids)),
            Request.of(Words.of("XDEL", key, ids)))
        : one("EVAL", DELETE_PENDING, 1, key, request.word(2), ids);
  }

  /// KEEPREF is what happens anyway. Redis logs `~` as `=` and leaves its LIMIT, which then means
  /// nothing and is refused from a client. An entry that IDMP has found new is logged with its id;
  /// one that still has `*` was not, and has done nothing. A client cannot combine IDMP with an id,
  /// so XIDMPRECORD follows instead. That needs the entry, which the trim may remove, so the trim
  /// comes last.
  private static List<Request> withoutNewOptions(Request request) {
    List<Bytes> words = new ArrayList<>();
    List<Bytes> trim = new ArrayList<>();
    boolean trims = false;
    boolean isAcked = false;
    boolean isRough = false;
    boolean isOnce = false;
    List<Bytes> producer = List.of();
    Bytes id = Bytes.EMPTY;
    int i = 2;
    while (i < request.size()) {
      String option = request.word(i).toString().toUpperCase(Locale.ROOT);
      if (isOnce && option.equals("*")) {
        return List.of();
      }
      isOnce |= option.startsWith("IDMP");
      producer =
          option.equals("IDMP") ? List.of(request.word(i + 1), request.word(i + 2)) : producer;
      id = request.word(i); // the last round takes the id with the fields
      int length =
          switch (option) {
            case "KEEPREF", "DELREF", "ACKED", "NOMKSTREAM" -> 1;
            case "IDMPAUTO", "LIMIT" -> 2;
            case "IDMP" -> 3;
            case "MAXLEN", "MINID" -> request.is(i + 1, "=") || request.is(i + 1, "~") ? 3 : 2;
            default -> request.size() - i;
          };
      boolean isStrategy = option.equals("MAXLEN") || option.equals("MINID");
      trims |= isStrategy;
      isAcked |= option.equals("ACKED");
      isRough |= isStrategy && request.is(i + 1, "~");
      boolean isIdle = option.equals("KEEPREF") || (option.equals("LIMIT") && !isRough);
      if (!isIdle && !option.startsWith("IDMP")) {
        (TRIM_OPTIONS.contains(option) ? trim : words)
            .addAll(request.words().subList(i, Math.min(request.size(), i + length)));
      }
      i += length;
    }
    Bytes key = request.word(1);
    boolean repeats = trims && isAcked && !isRough;
    if (producer.isEmpty() && !repeats) {
      return one(request.name(), key, trim, words);
    }
    List<Request> commands = new ArrayList<>();
    if (request.name().equals("XADD")) {
      commands.addAll(one("XADD", key, words));
    }
    if (!producer.isEmpty()) {
      commands.addAll(one("XIDMPRECORD", key, producer, id));
    }
    if (trims) {
      commands.addAll(repeats ? one("EVAL", TRIM_FULLY, 1, key, trim) : one("XTRIM", key, trim));
    }
    return List.copyOf(commands);
  }

  private static List<Request> one(Object... words) {
    return List.of(Request.of(Words.of(words)));
  }
}
