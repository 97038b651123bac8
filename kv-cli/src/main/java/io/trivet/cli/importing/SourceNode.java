package io.trivet.cli.importing;

import io.trivet.cli.bench.process.InfoFields;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.PasswordRefusedException;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.SourceLoginOptions;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A primary of the source, as its clients see it. Once it has answered, each question waits for it
/// while it is [away][SourceAwayException]. It is long because every way to it has to make sure
/// that it is still the same node.
///
/// Threads: one; [#connect], [#requirePresent] and [#away] any.
final class SourceNode implements Closeable {
  /// It answers nobody while it dumps a large value, or forks.
  private static final int TIMEOUT_MS = 60_000;

  private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Asks where its stream of commands ends.
  static final List<Bytes> OFFSET = Words.of("INFO", "replication");

  private static final Pattern OFFSET_FIELD = Pattern.compile("master_repl_offset:(\\d+)");
  private static final Pattern DATABASE_FIELD = Pattern.compile("db(\\d+):keys=(\\d+)");

  private static final Pattern RUN_FIELD = Pattern.compile("run_id:(\\w+)");

  /// One that was heard in the last two seconds. An import has no port.
  private static final Pattern REPLICA_FIELD =
      Pattern.compile("slave\\d+:ip=([^,]+),port=([1-9]\\d*),state=online,.*lag=[012]\\b");

  private static final String LOOK_AGAIN =
      ". Another node may have been promoted. Repeat the command with the current primary";

  private static final String SLOTS_MOVED =
      "slots have moved. Wait for the resharding or failover to end, and repeat the command";

  private static final Pattern BEFORE_7 = Pattern.compile("redis_version:[2-6]\\.");

  /// Errors that tell of its state, and not of the command.
  private static final Set<String> PASSING = Set.of("BUSY", "LOADING", "CLUSTERDOWN");

  private final ClientPort port;

  /// In its cluster; empty if it has none, or is too old to name it with its slots.
  private final String nodeId;

  private final Replay.Scope scope;
  private final long patienceMs;
  private final Progress progress;
  private @Nullable RespClient client;

  /// Before that a connection that fails means a wrong address.
  private volatile boolean hasAnswered;

  /// Of the process that has answered the questions so far.
  private @Nullable String runId;

  private final Set<String> replicas = new TreeSet<>();

  /// The server that the operator has named.
  ///
  /// @param patienceMs how long a question waits while it is away
  SourceNode(ClientPort port, long patienceMs, Progress progress) {
    this(port, "", Replay.Scope.ALL, patienceMs, progress);
  }

  private SourceNode(
      ClientPort port, String nodeId, Replay.Scope scope, long patienceMs, Progress progress) {
    this.port = port;
    this.nodeId = nodeId;
    this.scope = scope;
    this.patienceMs = patienceMs;
    this.progress = progress;
  }

  /// The server itself, or all primaries of its cluster in the order of their slots.
  List<SourceNode> primaries() throws IOException {
    try {
      return "1".equals(InfoFields.parse(ask("INFO").text()).fields().get("cluster_enabled"))
          ? primariesOfCluster()
          : List.of(twin());
    } finally {
      close();
    }
  }

  private List<SourceNode> primariesOfCluster() throws IOException {
    List<SlotOwner> owners = SlotOwner.of(ask("CLUSTER", "SLOTS"), address().host());
    if (owners.stream().mapToInt(owner -> owner.slots().cardinality()).sum() != Slot.COUNT) {
      throw failure("its cluster does not serve all slots");
    }
    return owners.stream().map(this::node).toList();
  }

  /// Fails unless these are still the primaries of the source, with the same slots.
  static void requireSamePrimaries(List<SourceNode> known) throws IOException {
    List<SourceNode> nodes = known.getFirst().twin().primaries();
    for (int part = 0; part < known.size(); part++) {
      SourceNode node = known.get(part);
      node.requirePrimary();
      if (nodes.size() != known.size() || !nodes.get(part).scope.equals(node.scope)) {
        throw node.failure(SLOTS_MOVED);
      }
      if (!nodes.get(part).isSameNode(node)) {
        throw node.failure("another node now serves its slots. Repeat the command");
      }
    }
  }

  private SourceNode node(SlotOwner owner) {
    ClientPort its = new ClientPort(owner.address(), port.login());
    return new SourceNode(its, owner.id(), new Replay.Scope(owner.slots()), patienceMs, progress);
  }

  /// The same node, for another thread.
  SourceNode twin() {
    SourceNode twin = new SourceNode(port, nodeId, scope, patienceMs, progress);
    twin.hasAnswered = hasAnswered;
    twin.runId = runId;
    return twin;
  }

  ServerAddress address() {
    return port.address();
  }

  /// Two nodes of a cluster may know a third by different addresses.
  private boolean isSameNode(SourceNode other) {
    return nodeId.isEmpty() ? address().equals(other.address()) : nodeId.equals(other.nodeId);
  }

  Replay.Scope scope() {
    return scope;
  }

  /// A connection of the caller's own. From here an address that a cluster announces may lead to
  /// any other server, as it does from the near end of a tunnel: so the node must show its id.
  RespClient connect() throws IOException {
    RespClient open = logIn();
    try {
      greet(open, "CLIENT", "NO-TOUCH", "ON"); // where it is known
      greet(open, "CLIENT", "CAPA", "topology"); // for a Trivet with cluster-discovery no
      RespValue shown = nodeId.isEmpty() ? null : greet(open, "CLUSTER", "MYID");
      if (shown != null && !(shown instanceof RespValue.Bulk && shown.text().equals(nodeId))) {
        throw failure(
            "it is not the node %s that the cluster names there, and answers %s. Import from a machine that reaches the announced addresses"
                .formatted(
                    nodeId, shown instanceof RespValue.Failure(String why) ? why : shown.text()));
      }
      return open;
    } catch (IOException e) {
      open.close();
      throw e;
    }
  }

  private RespClient logIn() throws IOException {
    try {
      return port.login().connect(port.address(), TIMEOUT_MS);
    } catch (PasswordRefusedException e) {
      throw failure(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw away(e);
    }
  }

  private RespValue greet(RespClient open, String... words) throws SourceAwayException {
    RespValue reply;
    try {
      reply = Login.requireAdmitted(open.call(words));
    } catch (IOException e) {
      throw away(e);
    }
    return present(reply);
  }

  /// Makes an attempt again and again while the node is away.
  ///
  /// @throws IOException if that lasts too long
  <T> T patiently(Polling.Question<T> attempt) throws IOException {
    long sinceNs = 0;
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return attempt.ask();
      } catch (SourceAwayException e) {
        if (!hasAnswered) {
          throw e;
        }
        sinceNs = isFirst ? System.nanoTime() : sinceNs;
        if (System.nanoTime() - sinceNs >= TimeUnit.MILLISECONDS.toNanos(patienceMs)) {
          throw new IOException(
              "no answer for %d s from %s".formatted(patienceMs / 1000, e.getMessage())
                  + LOOK_AGAIN,
              e);
        }
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("interrupted");
        }
        progress.waiting(String.valueOf(e.getMessage()));
        LockSupport.parkNanos(REST_NS);
      }
    }
  }

  /// Only where writes are taken can they be stopped. A primary that was deposed is the last to
  /// hear of it, but misses a replica that it had at an earlier call.
  void requirePrimary() throws IOException {
    replicas.addAll(patiently(this::heardReplicas));
  }

  private List<String> heardReplicas() throws IOException {
    String info = ask("INFO", "replication").text();
    if (!info.contains("role:master")) {
      throw failure("it is not a primary. Name the primary instead");
    }
    List<String> found =
        REPLICA_FIELD.matcher(info).results().map(at -> at.group(1) + ":" + at.group(2)).toList();
    for (String replica : replicas) {
      if (!found.contains(replica)) {
        throw new SourceAwayException("%s, a replica of the source".formatted(replica), null);
      }
    }
    return found;
  }

  /// Whether CLIENT PAUSE holds its writes. INFO does not tell; but a pause also holds PFCOUNT,
  /// which writes nothing for a key that is absent.
  boolean isPaused() throws IOException {
    return patiently(this::probePause);
  }

  private boolean probePause() throws IOException {
    int number = 0;
    while (!scope.has(Bytes.utf8("trivet-import:" + number))) {
      number++;
    }
    try (RespClient probe = connect()) {
      if (!(present(probe.call("CLIENT", "ID")) instanceof RespValue.Int(long id))) {
        return false;
      }
      probe.send("PFCOUNT", "trivet-import:" + number);
      probe.flush();
      RespValue listed =
          Polling.await(
              () -> attempt("CLIENT", "LIST", "ID", id),
              line ->
                  !(line instanceof RespValue.Bulk)
                      || !line.text().contains(" cmd=client")
                      || line.text().contains(" flags=b"),
              TIMEOUT_MS);
      return listed instanceof RespValue.Bulk && listed.text().contains(" flags=b");
    }
  }

  boolean isTrivet() throws IOException {
    return ask("INFO", "server").text().contains("trivet_version:");
  }

  /// Whether it is a Redis before 7.0, which has no functions and replicates scripts.
  boolean isBefore7() throws IOException {
    return BEFORE_7.matcher(ask("INFO", "server").text()).find();
  }

  /// Whether it reports the replication offset that PSYNC and the comparison rely on.
  boolean hasOffset() throws IOException {
    return OFFSET_FIELD.matcher(ask(OFFSET).text()).find();
  }

  /// Identifies its process; empty if it does not tell.
  String runId() throws IOException {
    Matcher shown = RUN_FIELD.matcher(ask("INFO", "server").text());
    return shown.find() ? shown.group(1) : "";
  }

  /// The code of its function libraries by name; null if it refuses to list them.
  @Nullable Map<Bytes, Bytes> libraries() throws IOException {
    if (!(attempt("FUNCTION", "LIST", "WITHCODE") instanceof RespValue.Array(var listed))) {
      return null;
    }
    Map<Bytes, Bytes> libraries = new TreeMap<>();
    for (RespValue library : listed) {
      List<Bytes> fields = Words.strings(library);
      libraries.put(
          fields.get(fields.indexOf(Bytes.utf8("library_name")) + 1),
          fields.get(fields.lastIndexOf(Bytes.utf8("library_code")) + 1));
    }
    return libraries;
  }

  /// Where its stream of commands ends now.
  long offset() throws IOException {
    return offset(askLoaded(OFFSET));
  }

  /// That in a reply to [#OFFSET].
  long offset(RespValue info) throws IOException {
    Matcher field = OFFSET_FIELD.matcher(info.text());
    if (!field.find()) {
      throw failure("it does not tell its offset");
    }
    return Long.parseLong(field.group(1));
  }

  /// How many keys each database has that has any.
  Map<Integer, Long> databases() throws IOException {
    Map<Integer, Long> sizes = new TreeMap<>();
    DATABASE_FIELD
        .matcher(askLoaded(Words.of("INFO", "keyspace")).text())
        .results()
        .forEach(line -> sizes.put(Integer.parseInt(line.group(1)), Long.parseLong(line.group(2))));
    return sizes;
  }

  /// While it loads its data it answers INFO, with what it has so far, but not DBSIZE.
  private RespValue askLoaded(List<Bytes> info) throws IOException {
    return sound(askAll(List.of(Words.of("DBSIZE"), info)).getLast());
  }

  /// The reply to a command that does no harm twice.
  ///
  /// @throws IOException if it is an error
  RespValue ask(Object... words) throws IOException {
    return sound(attempt(words));
  }

  /// The same, but an error is returned.
  RespValue attempt(Object... words) throws IOException {
    return askAll(List.of(Words.of(words))).getFirst();
  }

  /// Gives a command that does no harm twice, and is of no use later.
  ///
  /// @throws SourceAwayException in place of waiting
  void orderNow(Object... words) throws IOException {
    sound(exchange(List.of(Words.of(words))).getFirst());
  }

  /// Whether it takes a command that does no harm.
  boolean knows(List<Bytes> command) throws IOException {
    return !(attempt(command) instanceof RespValue.Failure error) || error.code().equals("MOVED");
  }

  /// The replies to many in a database.
  ///
  /// @throws IOException if one is an error
  List<RespValue> askIn(int database, List<List<Bytes>> commands) throws IOException {
    return sound(attemptIn(database, commands));
  }

  /// The replies, unless one is an error.
  List<RespValue> sound(List<RespValue> replies) throws IOException {
    for (RespValue reply : replies) {
      sound(reply);
    }
    return replies;
  }

  /// The same, but returns the errors that concern a single command.
  List<RespValue> attemptIn(int database, List<List<Bytes>> commands) throws IOException {
    List<List<Bytes>> all = new ArrayList<>(commands);
    all.addFirst(Words.of("SELECT", database));
    List<RespValue> replies = askAll(all);
    sound(replies.getFirst());
    for (RespValue reply : replies) {
      if (reply instanceof RespValue.Failure error && !error.code().matches("ERR|OOM|WRONGTYPE")) {
        sound(reply);
      }
    }
    return replies.subList(1, replies.size());
  }

  private List<RespValue> askAll(List<List<Bytes>> commands) throws IOException {
    return patiently(() -> exchange(commands));
  }

  /// A connection that was closed, as for being idle, is made again once.
  private List<RespValue> exchange(List<List<Bytes>> commands) throws IOException {
    boolean wasOpen = client != null;
    RespClient open = client == null ? connectToSameProcess() : client;
    client = open;
    try {
      open.takeLongStrings();
      commands.forEach(open::send);
      open.flush();
      List<RespValue> replies = new ArrayList<>(commands.size());
      while (replies.size() < commands.size()) {
        replies.add(present(open.read()));
      }
      return replies;
    } catch (SourceAwayException e) {
      close();
      throw e;
    } catch (IOException e) {
      close();
      if (wasOpen) {
        return exchange(commands);
      }
      throw away(e);
    }
  }

  /// Cursors and fences do not outlive a restart, and perhaps its role has not.
  private RespClient connectToSameProcess() throws IOException {
    RespClient open = connect();
    try {
      Matcher shown = RUN_FIELD.matcher(sound(greet(open, "INFO", "server")).text());
      String id = shown.find() ? shown.group(1) : "";
      if (runId != null && !runId.equals(id)) {
        throw failure("it has restarted" + LOOK_AGAIN);
      }
      runId = id;
      return open;
    } catch (IOException e) {
      open.close();
      throw e;
    }
  }

  /// @throws SourceAwayException if the reply says so
  private RespValue present(RespValue reply) throws SourceAwayException {
    hasAnswered = true;
    if (reply instanceof RespValue.Failure error) {
      requirePresent(error);
    }
    return reply;
  }

  /// @throws SourceAwayException if the error will pass
  void requirePresent(RespValue.Failure error) throws SourceAwayException {
    if (PASSING.contains(error.code())) {
      throw new SourceAwayException(named(error.message()), null);
    }
  }

  /// For a connection that has failed.
  SourceAwayException away(IOException cause) {
    return new SourceAwayException(named(String.valueOf(cause.getMessage())), cause);
  }

  private RespValue sound(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure error) {
      throw failure(
          switch (error.code()) {
            case "NOAUTH" -> SourceLoginOptions.PASSWORD_MISSING;
            case "MOVED", "ASK" -> SLOTS_MOVED;
            default -> error.message();
          });
    }
    return reply;
  }

  IOException failure(String what) {
    return new IOException(named(what));
  }

  private String named(String what) {
    return "the source " + address() + ": " + what;
  }

  @Override
  public void close() throws IOException {
    RespClient open = client;
    client = null;
    if (open != null) {
      open.close();
    }
  }
}
