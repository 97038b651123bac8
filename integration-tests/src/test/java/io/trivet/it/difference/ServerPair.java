package io.trivet.it.difference;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.difference.Contents.Held;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A connection to each of the two servers, on which streams are run one after another.
final class ServerPair implements AutoCloseable {
  private static final List<Integer> FIRST_DATABASES = List.of(0, 1, 2);

  private final Reference reference;
  private final int redisPort;
  private final int ourPort;
  private final SecondFault secondFault = new SecondFault();
  private @Nullable Wire redis;
  private @Nullable Wire ours;

  ServerPair(Reference reference, int redisPort, int ourPort) {
    this.reference = reference;
    this.redisPort = redisPort;
    this.ourPort = ourPort;
  }

  /// Runs a stream on empty databases. Tells the first difference, or null.
  @Nullable Difference run(List<Step> steps, String protocol, Coverage coverage)
      throws IOException {
    List<List<String>> requests = requests(steps);
    Transcript transcript = new Transcript(reference, coverage);
    try {
      begin(protocol, List.of("FLUSHALL"));
      Difference difference =
          compare(requests, transcript, FIRST_DATABASES, withSameEncoding(requests));
      return difference == null ? unknownFault(transcript, requests, redis()) : difference;
    } catch (IOException e) {
      throw new IOException("a connection broke in this stream:\n" + Step.lines(requests), e);
    }
  }

  /// Runs a stream on what earlier ones left in a database; with no steps, only compares that.
  /// After a difference, reviewed or not, the database is emptied and the stream covers nothing.
  @Nullable Difference resume(int database, List<Step> steps, String protocol, Coverage coverage)
      throws IOException {
    return resume(database, steps, protocol, coverage, List.of(database));
  }

  /// The same, but compares only the replies, and so reads nothing else.
  @Nullable Difference compareReplies(int database, List<Step> steps, String protocol)
      throws IOException {
    return resume(database, steps, protocol, new Coverage(), List.of());
  }

  private @Nullable Difference resume(
      int database, List<Step> steps, String protocol, Coverage coverage, List<Integer> compared)
      throws IOException {
    List<String> select = List.of("SELECT", "" + database);
    Coverage own = new Coverage();
    Transcript transcript = new Transcript(reference, own);
    begin(protocol, select);
    // Earlier streams have probably called HSETEX.
    Set<String> encoded = withSameEncoding(List.of(List.of("HSETEX")));
    Difference difference = compare(requests(steps), transcript, compared, encoded);
    if (difference == null && !transcript.isOver()) {
      coverage.addAll(own);
    } else {
      begin(protocol, select);
      redis().call("FLUSHDB");
      ours().call("FLUSHDB");
    }
    return difference;
  }

  /// The types whose encodings must be the same after these requests. Redis's SORT unpacks a sorted
  /// set, and Trivet's HSETEX with a past time may unpack a hash.
  private Set<String> withSameEncoding(List<List<String>> requests) {
    Set<String> types = new TreeSet<>();
    if (reference == Reference.REDIS) {
      types.addAll(List.of("hash", "set", "zset"));
    }
    for (List<String> request : requests) {
      for (String word : request) {
        if (word.equalsIgnoreCase("SORT") || word.equalsIgnoreCase("SORT_RO")) {
          types.remove("zset");
        } else if (word.equalsIgnoreCase("HSETEX")) {
          types.remove("hash");
        }
      }
    }
    return types;
  }

  private Wire redis() throws IOException {
    if (redis == null) {
      redis = Wire.connect(redisPort);
    }
    return redis;
  }

  private Wire ours() throws IOException {
    if (ours == null) {
      ours = Wire.connect(ourPort);
    }
    return ours;
  }

  private static List<List<String>> requests(List<Step> steps) {
    return steps.stream().flatMap(step -> step.requests().stream()).toList();
  }

  private void begin(String protocol, List<String> last) throws IOException {
    List<List<String>> requests =
        List.of(
            List.of("RESET"),
            List.of("HELLO", protocol),
            List.of("FUNCTION", "FLUSH"),
            List.of("SCRIPT", "FLUSH"),
            last);
    send(requests);
    for (List<String> request : requests) {
      for (WireReply reply : List.of(redis().read(), ours().read())) {
        assertThat(reply.isError()).as("%s: %s", request, reply).isFalse();
      }
    }
  }

  private void send(List<List<String>> requests) throws IOException {
    for (Wire wire : List.of(redis(), ours())) {
      for (List<String> request : requests) {
        wire.send(request);
      }
      wire.flush();
    }
  }

  private @Nullable Difference compare(
      List<List<String>> requests,
      Transcript transcript,
      List<Integer> databases,
      Set<String> encoded)
      throws IOException {
    send(requests);
    Difference difference = null;
    for (List<String> request : requests) {
      WireReply theirs = redis().read();
      WireReply our = ours().read();
      if (difference == null && !transcript.isOver()) {
        difference = transcript.add(request, theirs, our);
      }
    }
    return difference == null && !transcript.isOver()
        ? compareContents(databases, encoded)
        : difference;
  }

  private @Nullable Difference unknownFault(
      Transcript transcript, List<List<String>> requests, Wire redis) throws IOException {
    for (Exchange exchange : transcript.twoFaults()) {
      List<List<String>> before =
          requests.stream()
              .takeWhile(each -> !each.equals(exchange.request()))
              .takeWhile(each -> !ScriptedCalls.in(each).contains(exchange.request()))
              .toList();
      if (!secondFault.isKnownToRedis(redis, before, exchange)) {
        return Difference.of(exchange);
      }
    }
    return null;
  }

  private @Nullable Difference compareContents(List<Integer> databases, Set<String> encoded)
      throws IOException {
    Map<String, Held> theirs = Contents.of(redis(), databases, encoded);
    Map<String, Held> our = Contents.of(ours(), databases, encoded);
    Set<String> keys = new TreeSet<>(theirs.keySet());
    keys.addAll(our.keySet());
    for (String key : keys) {
      Held first = theirs.get(key);
      Held second = our.get(key);
      if (first == null || second == null || !first.isSame(second)) {
        return new Difference(
            "contents " + (first == null ? "" : first.text().split("[\\[\"]", 2)[0]),
            "the key %s afterwards%n  %-6s %s%n  ours   %s"
                .formatted(key, reference, first, second));
      }
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    if (redis != null) {
      redis.close();
      redis = null;
    }
    if (ours != null) {
      ours.close();
      ours = null;
    }
  }
}
