package io.trivet.it.difference;

import io.trivet.it.process.Reference;
import io.trivet.it.wire.Sha1;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes Lua: scripts and functions that call requests, and such as return values of their own.
final class ScriptWriter {
  /// What is made of a reply `r` of RESP2 beside returning it.
  private static final List<String> CONVERSIONS =
      List.of(
          "type(r)",
          "cjson.encode(r)",
          "cmsgpack.pack(r)",
          "{cmsgpack.unpack(cmsgpack.pack(r))}",
          "type(r) == 'table' and #r or tostring(r)",
          "tonumber(r) or 'no number'");

  /// Of RESP3, whose maps and sets have no order to be encoded in.
  private static final String KIND = "type(r) == 'table' and tostring((next(r))) or type(r)";

  private static final List<String> VALUES =
      List.of(
          "nil",
          "true",
          "false",
          "0",
          "-7",
          "3.99",
          "-0.5",
          "2^53",
          "''",
          "'a\\0b\\r\\n'",
          "KEYS[1]",
          "ARGV[1]",
          "ARGV",
          "#KEYS",
          "tonumber(ARGV[1])",
          "{ok = 'fine'}",
          "{err = 'MINE own'}",
          "{double = 2.5}",
          "{big_number = '12345678901234567890123'}",
          "{verbatim_string = {format = 'txt', string = 'text'}}",
          "redis.status_reply('a b')",
          "redis.error_reply('OWN fault')",
          "redis.sha1hex(ARGV[1] or '')",
          "redis.pcall('GET', KEYS[1])",
          "redis.pcall('INCRBY', KEYS[1], 2^31)",
          "redis.pcall('SET', KEYS[1], 0.25)",
          "redis.pcall('no such command')",
          "redis.pcall('MULTI')",
          "redis.acl_check_cmd('GET', 'k')",
          "type(os.clock())",
          "bit.tohex(bit.bxor(#ARGV, -256))",
          "struct.pack('>I2s', #KEYS, 'x')",
          "string.format('%5.2f %q', 1 / 3, 'a\\n')",
          "cjson.decode('[1, \"\\\\u00e4\", null, [2.5]]')");

  private static final List<String> FORMS =
      List.of(
          "{%s, %s}",
          "{%s, %s, 1}",
          "{map = {field = %s}}",
          "{set = {[tostring(not %s)] = true}}",
          "cjson.encode({%s, %s})",
          "cmsgpack.pack(%s, %s)");

  private static final List<String> NOT_LIBRARIES =
      List.of("return 1", "#!lua\nreturn 1", "#!other name=a\n", "#!lua name=a\nlocal x = 1");

  private final Random random;
  private final Vocabulary vocabulary;
  private final Reference reference;

  ScriptWriter(Random random, Vocabulary vocabulary, Reference reference) {
    this.reference = reference;
    this.random = random;
    this.vocabulary = vocabulary;
  }

  /// Requests as one script or function, as [ScriptedCalls] reads them. Of several none may be left
  /// out, so only a single one is refused for writing, or ends the script by its error.
  Step calling(List<List<String>> calls) {
    boolean isSingle = calls.size() == 1;
    boolean isResp3 = random.nextInt(3) == 0;
    String verb = isSingle && random.nextBoolean() ? "call" : "pcall";
    List<String> arguments = new ArrayList<>();
    List<String> results = new ArrayList<>();
    for (List<String> call : calls) {
      arguments.add(ScriptedCalls.MARK);
      int first = arguments.size() + 1;
      arguments.addAll(call);
      results.add("both(redis.%s(unpack(ARGV, %d, %d)))".formatted(verb, first, arguments.size()));
    }
    String body =
        "%slocal function both(r) return {r == nil and 0 or r, %s} end return {%s}"
            .formatted(
                isResp3 ? "redis.setresp(3) " : "",
                isResp3 ? KIND : any(CONVERSIONS),
                String.join(", ", results));
    // The keys that it uses are declared at times, and at times others.
    List<String> first = calls.getFirst();
    List<String> keys = first.subList(1, Math.min(first.size(), 1 + random.nextInt(3)));
    return run(body, keys, arguments, isSingle && random.nextInt(5) == 0);
  }

  /// A script or function that returns a value of its own.
  Step returning() {
    return run(
        (random.nextBoolean() ? "redis.setresp(3) " : "") + "return " + value(2),
        Stream.generate(() -> vocabulary.key("string")).limit(random.nextInt(3)).toList(),
        Stream.generate(vocabulary::stray).limit(random.nextInt(3)).toList(),
        random.nextInt(5) == 0);
  }

  /// One of few scripts, so that a later request may name it.
  static String script(Random random) {
    return "return {#KEYS, #ARGV, %d}".formatted(random.nextInt(2));
  }

  /// The code of a library, mostly sound. All have one name, for several are listed in any order.
  static String library(Random random) {
    return random.nextInt(5) == 0
        ? NOT_LIBRARIES.get(random.nextInt(NOT_LIBRARIES.size()))
        : library(script(random), random.nextBoolean());
  }

  private static String library(String body, boolean isReadOnly) {
    return "#!lua name=a\nredis.register_function{function_name = 'a', flags = {%s}, callback = function(KEYS, ARGV) %s end}"
        .formatted(isReadOnly ? "'no-writes'" : "", body);
  }

  private Step run(String code, List<String> keys, List<String> arguments, boolean isReadOnly) {
    boolean usesAlias = reference == Reference.VALKEY && random.nextBoolean();
    String body = usesAlias ? code.replace("redis.", "server.") : code;
    String suffix = isReadOnly ? "_RO" : "";
    String shebang = isReadOnly ? "#!lua flags=no-writes\n" : "#!lua\n";
    String text = random.nextInt(4) == 0 ? shebang + body : body;
    List<String> rest =
        Stream.of(List.of("" + keys.size()), keys, arguments).flatMap(List::stream).toList();
    return new Step(
        switch (random.nextInt(4)) {
          case 0 ->
              List.of(
                  List.of("FUNCTION", "LOAD", "REPLACE", library(body, isReadOnly)),
                  request("FCALL" + suffix, "a", rest));
          case 1 ->
              List.of(
                  List.of("SCRIPT", "LOAD", text),
                  request("EVALSHA" + suffix, Sha1.of(text), rest));
          default -> List.of(request("EVAL" + suffix, text, rest));
        });
  }

  private static List<String> request(String command, String script, List<String> rest) {
    return Stream.concat(Stream.of(command, script), rest.stream()).collect(Collectors.toList());
  }

  private String value(int depth) {
    if (depth > 0 && random.nextInt(3) > 0) {
      return any(FORMS).formatted(value(depth - 1), value(depth - 1));
    }
    String value = any(VALUES);
    // Valkey words the errors of these calls differently, and orders a table's keys differently.
    boolean differs = value.contains("pcall") || value.contains("verbatim_string");
    return reference == Reference.VALKEY && differs ? "type(server)" : value;
  }

  private String any(List<String> texts) {
    return texts.get(random.nextInt(texts.size()));
  }
}
