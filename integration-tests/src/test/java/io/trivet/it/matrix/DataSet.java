package io.trivet.it.matrix;

import io.trivet.it.matrix.Scenario.Data;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Produces the requests that fill the keys of one case.
///
/// The elements of a collection are numbers, padded with decimal zeros. All collections start with
/// the same short ones, which generated arguments name, and partly overlap after that.
final class DataSet {
  static final int SMALL_ELEMENTS = 8;
  static final String GROUP = "group";

  private static final int ELEMENT_BYTES = 1_000;
  private static final int BATCH_BYTES = 200_000;
  private static final Size SMALL = new Size(SMALL_ELEMENTS, 1);

  /// Above the 1 MiB from which collections are renamed by reference.
  private static final Size LARGE = new Size(1_200, ELEMENT_BYTES);

  /// Named as the groups of COMMAND DOCS.
  enum Type {
    STRING,
    LIST,
    HASH,
    SET,
    SORTED_SET,
    STREAM,
    GEO,
    HYPERLOGLOG
  }

  private record Size(int elements, int elementBytes) {}

  private final Type type;
  private final Data data;
  private final int maxMemoryBytes;
  private final SplittableRandom random;
  private final List<List<String>> requests = new ArrayList<>();
  private boolean hasEqualScores;

  DataSet(Type type, Data data, int maxMemoryBytes, long seed) {
    this.type = type;
    this.data = data;
    this.maxMemoryBytes = maxMemoryBytes;
    this.random = new SplittableRandom(seed);
  }

  /// How many keys a case reads at least.
  static int keyCount(Data data) {
    return switch (data) {
      case MOSTLY_EXPIRED -> 10;
      case MANY_KEYS -> 50;
      case BEYOND_NODE -> 330;
      default -> 1;
    };
  }

  /// Fills all sources, and about half of the destinations.
  ///
  /// @param isEveryCallFed whether each call must find its last source, or it would block
  List<List<String>> fill(List<Call> calls, KeyNames names, boolean isEveryCallFed) {
    Call first = calls.getFirst();
    // A lexical range is defined only among equal scores.
    hasEqualScores = first.has("BYLEX") || first.arguments().getFirst().contains("lex");
    for (Call call : calls) {
      int largest = random.nextInt(Math.max(1, call.sources().size()));
      for (int i = 0; i < call.sources().size(); i++) {
        String key = call.sources().get(i);
        add(key, size(i == largest));
        if (data == Data.MOSTLY_EXPIRED && !(isEveryCallFed && i == call.sources().size() - 1)) {
          expireMost(key);
        }
      }
      call.destinations().stream()
          .filter(_ -> random.nextBoolean())
          .forEach(key -> add(key, SMALL));
    }
    if (first.arguments().getFirst().startsWith("sort")) {
      for (int i = 0; i < 2 * SMALL_ELEMENTS; i++) {
        requests.add(List.of("SET", names.lookup(i % 2, "" + i / 2), "" + -i));
      }
    }
    return requests;
  }

  private Size size(boolean isLargest) {
    int beyondMemory = maxMemoryBytes / ELEMENT_BYTES * 5 / 4;
    int largest = type == Type.STRING ? beyondMemory / 4 : beyondMemory; // a string must fit
    Size other = random.nextBoolean() ? SMALL : LARGE;
    return switch (data) {
      case SMALL -> SMALL;
      case MOSTLY_EXPIRED -> type == Type.HASH ? new Size(200, 100) : SMALL;
      case LARGE, COLD -> isLargest ? LARGE : other;
      case MANY_ELEMENTS -> isLargest ? new Size(type == Type.STREAM ? 20_000 : 100_000, 1) : other;
      case BEYOND_MEMORY -> isLargest ? new Size(largest, ELEMENT_BYTES) : other;
      case MANY_KEYS -> new Size(beyondMemory / keyCount(data), ELEMENT_BYTES);
      case BEYOND_NODE -> new Size(1_000, ELEMENT_BYTES);
    };
  }

  private void add(String key, Size size) {
    if (type == Type.STRING) {
      addString(key, size);
      return;
    }
    int stride = 1 + random.nextInt(3);
    int batch = type == Type.STREAM ? 1 : BATCH_BYTES / Math.max(100, size.elementBytes);
    for (int from = 0; from < size.elements; from += batch) {
      List<String> request = new ArrayList<>(List.of(addCommand(), key));
      for (int i = from; i < Math.min(from + batch, size.elements); i++) {
        request.addAll(entry(i < SMALL_ELEMENTS - 2 ? i : i * stride, size));
      }
      requests.add(request);
    }
    if (type == Type.STREAM) {
      requests.add(List.of("XGROUP", "CREATE", key, GROUP, "0"));
      requests.add(List.of("XREADGROUP", "GROUP", GROUP, "1", "COUNT", "3", "STREAMS", key, ">"));
    }
  }

  private void addString(String key, Size size) {
    requests.add(List.of("SET", key, "" + random.nextInt(SMALL_ELEMENTS)));
    if (!size.equals(SMALL)) {
      int length = size.elements * size.elementBytes;
      requests.add(List.of("SETRANGE", key, "" + length, key));
      requests.add(List.of("SETRANGE", key, "" + random.nextInt(length), key));
      requests.add(List.of("SETRANGE", key, "1", "x")); // or C would read a number up to a NUL
    }
  }

  private String addCommand() {
    return switch (type) {
      case STRING -> "SET";
      case LIST -> "RPUSH";
      case HASH -> "HSET";
      case SET -> "SADD";
      case SORTED_SET -> "ZADD";
      case STREAM -> "XADD";
      case GEO -> "GEOADD";
      case HYPERLOGLOG -> "PFADD";
    };
  }

  private List<String> entry(int number, Size size) {
    boolean isShort = number < SMALL_ELEMENTS || size.elementBytes == 1;
    String element = isShort ? "" + number : number + "." + "0".repeat(size.elementBytes);
    return switch (type) {
      case STRING, LIST, SET -> List.of(element);
      case HYPERLOGLOG -> List.of("" + number);
      case HASH -> List.of("" + number, element);
      case SORTED_SET -> List.of(hasEqualScores ? "0" : "" + number, element);
      case STREAM -> List.of("" + (number + 1), "field", element);
      case GEO -> List.of("" + random.nextDouble(-1, 1), "" + random.nextDouble(-1, 1), element);
    };
  }

  private void expireMost(String key) {
    if (type == Type.HASH && random.nextBoolean()) {
      List<String> fields = IntStream.range(3, 600).mapToObj(Integer::toString).toList();
      List<String> request = new ArrayList<>(List.of("HPEXPIRE", key, "1", "FIELDS"));
      request.add("" + fields.size());
      request.addAll(fields);
      requests.add(request);
    } else if (random.nextInt(5) > 0) {
      requests.add(List.of("PEXPIRE", key, "1"));
    }
  }
}
