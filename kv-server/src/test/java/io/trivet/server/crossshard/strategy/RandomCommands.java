package io.trivet.server.crossshard.strategy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Generates commands from templates, on few keys, so that they meet each other's data.
///
/// In a template, `x|y` is a choice, `_` joins the words of one choice, `?x` is optional, and `N`
/// counts the keys that follow. `@t` is a key that mostly holds type `t`, `@t+` is several, and `%`
/// is an element.
final class RandomCommands {
  static final List<String> ACROSS_SHARDS =
      """
      MGET @s+
      MSET @s % @s % ?@s_%
      MSETNX @s % @s % ?@s_%
      MSETEX N @s % @s % ?NX|XX ?EX_100|PX_70|KEEPTTL|EX_0|PXAT_1
      DEL @*+
      UNLINK @*+
      EXISTS @*+
      TOUCH @*+
      RENAME @* @*
      RENAMENX @* @*
      COPY @* @* ?DB_0|DB_1|DB_99 ?REPLACE
      LCS @s @s ?LEN|IDX|IDX_WITHMATCHLEN
      BITOP AND|OR|XOR|NOT|DIFF|ONE @s @s+
      PFCOUNT @p+
      PFMERGE @p @p+
      LMOVE @l @l LEFT|RIGHT LEFT|RIGHT
      RPOPLPUSH @l @l
      BLMOVE @l @l LEFT|RIGHT LEFT|RIGHT 0.1
      BRPOPLPUSH @l @l 0.1
      LMPOP N @l+ LEFT|RIGHT ?COUNT_2|COUNT_99
      BLMPOP 0.1 N @l+ LEFT|RIGHT ?COUNT_2
      BLPOP @l+ 0.1
      BRPOP @l+ 0.1
      SMOVE @e @e %
      SINTER @e+
      SUNION @e+
      SDIFF @e+
      SINTERCARD N @e+ ?LIMIT_1
      SINTERSTORE @e @e+
      SUNIONSTORE @e @e+
      SDIFFSTORE @e @e+
      ZINTER N @z|@e @z ?WEIGHTS_2_3 ?AGGREGATE_MAX ?WITHSCORES
      ZUNION N @z|@e @z ?WEIGHTS_2_inf ?AGGREGATE_MIN ?WITHSCORES
      ZDIFF N @z+ ?WITHSCORES
      ZINTERCARD N @z+ ?LIMIT_1
      ZINTERSTORE @z N @z+
      ZUNIONSTORE @z N @z|@e @z ?WEIGHTS_2_3
      ZDIFFSTORE @z N @z+
      ZRANGESTORE @z @z 0|1 -1|2 ?REV|BYSCORE
      ZMPOP N @z+ MIN|MAX ?COUNT_2
      BZMPOP 0.1 N @z+ MIN|MAX ?COUNT_2
      BZPOPMIN @z+ 0.1
      BZPOPMAX @z+ 0.1
      GEORADIUS @g 1 1 50|900 km ASC ?STORE_@g|STOREDIST_@z
      GEORADIUSBYMEMBER @g % 50|900 km ASC ?STORE_@g|STOREDIST_@z
      GEOSEARCHSTORE @g @g FROMLONLAT 1 1 BYRADIUS 50|900 km ?STOREDIST
      XREAD ?COUNT_1 ?BLOCK_100 STREAMS @x @x 0|2|$|+ 0|2|$|+
      XREADGROUP GROUP g c|d ?COUNT_1 ?BLOCK_100 ?CLAIM_60 ?NOACK STREAMS @x @x >|>|0 >|>|0|$
      SORT @l|@z ?BY_w*|BY_h*->f|BY_nosort ?LIMIT_1_2 ?GET_#|GET_w*|GET_h*->f ALPHA ?STORE_@l
      SORT_RO @l|@z ?BY_w*|BY_h*->f ?GET_w* ?DESC ?ALPHA
      SORT @l|@z BY_w*|BY_nosort ?LIMIT_0_2|LIMIT_1_-1 GET_# GET_w* ?GET_x ?DESC ?STORE_@l
      SORT @e ?BY_nosort GET_# GET_h*->f ?DESC ALPHA STORE_@l
      DEBUG DIGEST-VALUE @*+
      DBSIZE
      KEYS *|*l*
      """
          .lines()
          .toList();

  /// Those that destroy much, or that only run within one shard.
  static final List<String> RARE =
      """
      FLUSHDB ?ASYNC
      FLUSHALL ?SYNC
      SWAPDB 0|1 1|99
      MOVE @* 0|1|99
      FUNCTION LOAD ?REPLACE LIBRARY
      FUNCTION DELETE lib
      FUNCTION FLUSH
      FUNCTION LIST ?WITHCODE
      FUNCTION DUMP
      FUNCTION STATS
      """
          .lines()
          .toList();

  private static final List<String> ONE_KEY =
      """
      SET @s % ?PX_70|EX_100
      SET w1|w2|w3|wa %
      APPEND @s %
      INCR @s
      HSET @h|h1|h2|ha f|g % ?a_%_b_%_c_%_d_%
      HPEXPIRE @h 70|100000 FIELDS 1 f
      PFADD @p % %
      RPUSH @l % ?% ?%_%_%_%_%
      LPUSH @l %
      SADD @e % ?% ?%_%_%_%_%
      SADD @e 1|2|3 2|4
      ZADD @z 1|2.5 % ?3_% ?1_%_2_%_3_%_4_%
      GEOADD @g 1.1|2 1.2|3 % 0.9 1 %
      XADD @x * f %
      XGROUP CREATE @x g 0|$ MKSTREAM
      XGROUP CREATE @x g 0 MKSTREAM
      PEXPIRE @* 70|100000
      PTTL @*
      """
          .lines()
          .toList();

  private static final String TYPES = "sslezxpgh";
  private static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{c}2");
  private static final List<String> ELEMENTS =
      List.of("1", "2", "3", "a", "b", "c", "d".repeat(30));
  private static final List<String> ODD_WORDS =
      List.of("", "0", "-1", "9", "x", "99999999999999999999", "STORE", "STREAMS", "DB");
  private static final String LIBRARY =
      "#!lua name=lib\nredis.register_function('f', function() return 1 end)";

  private final SplittableRandom random;

  RandomCommands(SplittableRandom random) {
    this.random = random;
  }

  /// A command that changes one key.
  List<String> fill() {
    return expand(any(ONE_KEY));
  }

  /// A command that reads, overwrites or removes data in one round.
  List<String> inOneRound() {
    return expand(any(List.of("MGET @s+", "MSET @s % @s %", "DEL @*+", "EXISTS @*+", "LPOP @l")));
  }

  /// Any command; some have a wrong or missing argument.
  List<String> next() {
    int dice = random.nextInt(100);
    List<String> words = expand(any(dice < 4 ? RARE : dice < 45 ? ONE_KEY : ACROSS_SHARDS));
    if (words.size() > 2 && random.nextInt(12) == 0) {
      int index = random.nextInt(2, words.size());
      if (random.nextBoolean()) {
        words.remove(index);
      } else {
        words.set(index, any(ODD_WORDS));
      }
    }
    return words;
  }

  /// A key of any type.
  String key() {
    return key('*');
  }

  List<String> expand(String template) {
    List<String> words = new ArrayList<>();
    int countIndex = -1;
    int keys = 0;
    for (String token : template.split(" ")) {
      if (token.startsWith("?") && random.nextBoolean()) {
        continue;
      }
      String choice = any(List.of(token.replace("?", "").split("\\|")));
      for (String word : words.isEmpty() ? new String[] {choice} : choice.split("_")) {
        if (word.equals("N")) {
          countIndex = words.size();
          keys = 0;
        }
        for (int i = word.matches("@.\\+") ? random.nextInt(1, 5) : 1; i > 0; i--) {
          keys += word.startsWith("@") ? 1 : 0;
          words.add(value(word));
        }
      }
    }
    if (countIndex >= 0) {
      words.set(countIndex, "" + keys);
    }
    return words;
  }

  private String value(String word) {
    return switch (word) {
      case "%" -> any(ELEMENTS);
      case "LIBRARY" -> LIBRARY;
      default -> word.startsWith("@") ? key(word.charAt(1)) : word;
    };
  }

  private String key(char type) {
    boolean isAnyType = type == '*' || random.nextInt(16) == 0;
    return any(TAGS) + (isAnyType ? TYPES.charAt(random.nextInt(TYPES.length())) : type);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
