package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trivet.raft.SlotRange;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.config.GroupMember;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PauseControl;
import io.trivet.server.view.ServingState;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.SetEditor;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamModel;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The clients' side of a simulated process: executes requests in transactions of the keyspace, and
/// lets answers leave through a gate.
final class SimService implements GroupClients {
  /// A key in the slot of the libraries.
  private static final Bytes LIBRARY = Bytes.utf8("libraries");

  private static final int ROOM_BYTES = 4096;
  private static final long AGAIN_NS = 5 * MS;
  private static final int STALENESS_MS = 5000;

  private final SimServer server;
  private final Storage storage;
  private final ReplyGate gate;
  private final OwnedTxn txn;
  private final BooleanSupplier cuts;
  private final Set<HeldAnswer> held = new HashSet<>();
  private @Nullable GroupAccess group;
  private long pausedUntilMs;
  private PauseControl.Scope paused = PauseControl.Scope.WRITE;

  /// @param cuts false plants a bug: whoever waits for an answer goes on waiting
  SimService(SimServer server, Storage storage, CommitWatermark watermark, BooleanSupplier cuts) {
    this.server = server;
    this.storage = storage;
    this.gate = new ReplyGate(server.loop(), watermark);
    this.txn = storage.transaction();
    this.cuts = cuts;
  }

  void begin(GroupAccess access) {
    group = access;
  }

  /// Takes no requests any more.
  void stop() {
    group = null;
  }

  void end() {
    txn.close();
  }

  /// Executes a request, or says that nothing is executed. On the event loop.
  void execute(SimRequest request) throws IOException {
    if (!isTaken(request)) {
      request.refused();
      return;
    }
    boolean mustWait =
        request.isWrite()
            ? isPaused() || !storage.log().hasRoom(ROOM_BYTES)
            : isPaused() && paused == PauseControl.Scope.DATA;
    if (mustWait) {
      server.later(AGAIN_NS, () -> server.laterOnLoop(0, () -> resume(request)));
      return;
    }
    SimRequest.Answer answer = new SimRequest.Answer(request, run(request));
    long needed = txn.observedSequence();
    txn.unlock();
    storage.log().endBatch();
    if (gate.isOpen(needed, 0)) {
      server.answers(answer, needed);
    } else {
      HeldAnswer waiting = new HeldAnswer(answer, needed);
      held.add(waiting);
      gate.hold(waiting);
    }
    gate.release();
  }

  /// A real client would have been disconnected or routed again at a split.
  private void resume(SimRequest request) {
    if (owns(request.key)) {
      server.execute(request);
    } else {
      request.refused();
    }
  }

  private boolean owns(Bytes key) {
    SlotRange range = server.access().range();
    return has(key) && (range == null || range.contains(Slot.of(key.array())));
  }

  /// Whether its data still covers the slot of a key.
  boolean has(Bytes key) {
    return storage.keyspace().droppedSlots().kept().contains(Slot.of(key.array()));
  }

  /// Appends as a read does that meets an expired key, unless reads are held. On the event loop.
  void appendAsRead() {
    appendAsRead("text");
  }

  /// The same with a value of less than 4 KiB.
  void appendAsRead(String value) {
    boolean isHeld = isPaused() && paused == PauseControl.Scope.DATA;
    if (!isHeld && server.isServing() && storage.log().hasRoom(ROOM_BYTES)) {
      try {
        with(1, aside(0), false, () -> txn.putString(aside(0), Bytes.utf8(value)));
        txn.unlock();
        storage.log().endBatch();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private boolean isTaken(SimRequest request) {
    GroupAccess access = group;
    if (access == null || (request.isOfReader && !owns(request.key))) {
      return false;
    }
    return switch (access.serving()) {
      case ServingState.Serving _ -> true;
      case ServingState.Standby standby -> request.isOfReader && !standby.isOlderThan(STALENESS_MS);
      case ServingState.TooFewCopies _ -> !request.isWrite();
      case ServingState.Unsettled _, ServingState.Voter _ -> false;
    };
  }

  /// Whether clients may read a standby's data now.
  boolean isReadable() {
    GroupAccess access = group;
    return access != null && access.serving() instanceof ServingState.Standby;
  }

  /// Whether a client waits for an answer.
  boolean holdsAnswers() {
    return !held.isEmpty();
  }

  /// Whether writes are held back.
  boolean isPaused() {
    return server.machine().wallMs() < pausedUntilMs;
  }

  /// The elements of a list, as this copy has them. For the observer.
  List<Long> look(Bytes key) throws IOException {
    List<Long> elements = run(new SimRequest(key, 0, Set.of()));
    txn.unlock();
    return elements;
  }

  private List<Long> run(SimRequest request) throws IOException {
    if (!request.isWrite()) {
      List<Long> elements = new ArrayList<>();
      with(0, request.key, true, () -> read(txn.view(CollectionType.LIST, request.key), elements));
      return elements;
    }
    changeAside(new SplittableRandom(request.element));
    Bytes element = Bytes.utf8(Long.toString(request.element));
    with(0, request.key, false, () -> txn.edit(CollectionType.LIST, request.key).pushLast(element));
    return List.of();
  }

  /// Changes what no client asks for: strings, sets, streams, fields that expire, libraries, and
  /// which database has which.
  private void changeAside(SplittableRandom random) throws IOException {
    int database = 1 + random.nextInt(SimulatedGroup.DATABASES - 1);
    Bytes key = aside(random.nextInt(SimulatedGroup.KEYS));
    if (!has(key)) {
      return;
    }
    switch (random.nextInt(server.group().hasAllTypes() ? 32 : 16)) {
      case 0 -> rearrange(() -> txn.databases().flush(database));
      case 1 -> rearrange(() -> txn.databases().swap(1, 2));
      case 2, 3 -> with(database, key, false, () -> txn.remove(key));
      case 4, 5, 6 -> with(database, key, false, () -> addMembers(key, random));
      case 16, 17, 18, 19, 20, 21, 22, 23 ->
          with(database, key, false, () -> changeStream(key, random));
      case 24, 25, 26, 27, 28 -> with(database, key, false, () -> addField(key, random));
      case 29, 30, 31 -> with(0, LIBRARY, false, () -> putLibrary(random));
      default -> {
        Bytes value = Bytes.utf8("text".repeat(random.nextInt(1 << random.nextInt(9))));
        with(database, key, false, () -> txn.putString(key, value));
      }
    }
    txn.unlock();
  }

  /// A key of the databases that no client asks for.
  static Bytes aside(int index) {
    return Bytes.utf8("aside:" + index);
  }

  private void addMembers(Bytes key, SplittableRandom random) {
    if (txn.type(key) != ValueType.SET) {
      txn.remove(key);
    }
    SetEditor set = txn.edit(CollectionType.SET, key);
    for (int i = random.nextInt(30); i >= 0; i--) {
      set.add(Bytes.utf8("member" + random.nextInt(1000)));
    }
  }

  private void changeStream(Bytes key, SplittableRandom random) {
    ColdPages.requireWhole(txn, key);
    if (txn.type(key) != ValueType.STREAM) {
      txn.remove(key);
    }
    StreamEditor editor = txn.edit(CollectionType.STREAM, key);
    StreamModel stream = editor.exists() ? StreamModel.of(editor.value()) : StreamModel.empty();
    for (int i = random.nextInt(12); i >= 0; i--) {
      StreamChange change = stream.randomChange(random, () -> key);
      editor.apply(change);
      stream = stream.after(change);
    }
  }

  /// With a time that no clock reaches, for those of two machines differ.
  private void addField(Bytes key, SplittableRandom random) {
    if (txn.type(key) != ValueType.HASH) {
      txn.remove(key);
    }
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    Bytes field = Bytes.utf8("field" + random.nextInt(4));
    hash.put(field, key);
    hash.expireAt(field, 4_000_000_000_000L + random.nextInt(1000));
  }

  private void putLibrary(SplittableRandom random) {
    txn.libraries().put(aside(random.nextInt(2)), Bytes.utf8("return " + random.nextInt(1000)));
  }

  private void rearrange(Runnable work) {
    txn.begin(0, server.machine().wallMs());
    txn.lockAll();
    if (storage.keyspace().reservations().isEmpty()) { // a real client would wait
      work.run();
    }
    txn.commit();
  }

  /// Works on a key in a transaction, whose slot stays locked.
  private void with(int database, Bytes key, boolean isReadOnly, Runnable work) throws IOException {
    while (true) {
      txn.begin(database, server.machine().wallMs());
      txn.lock(Slot.of(key.array()));
      try {
        if (isReadOnly) {
          txn.readOnly();
        }
        txn.requireResident(key);
        work.run();
        txn.commit();
        return;
      } catch (ColdMissException e) {
        txn.commit();
        txn.unlock();
        storage.coldReader().loadNow(e.keys());
      }
    }
  }

  private static void read(@Nullable ListValue list, List<Long> elements) {
    if (list != null) {
      list.forEach(
          0,
          list.size(),
          (array, from, to) ->
              elements.add(Long.parseLong(new String(array, from, to - from, US_ASCII))));
    }
  }

  /// A planned failover leaves no client without an answer: commands are held, and those before
  /// them are answered.
  @Override
  public CompletionStage<?> cut() {
    GroupAccess access = group;
    GroupFacts facts = access == null ? null : access.facts();
    boolean isPlanned =
        isPaused() && facts != null && facts.failover() == GroupFacts.Failover.HANDING_OVER;
    SimWatch.check(!isPlanned || held.isEmpty(), "%s hands over with answers held", server);
    if (cuts.getAsBoolean()) {
      held.forEach(each -> each.isCut = true);
      held.clear();
    }
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public CompletionStage<?> passLoops() {
    CompletableFuture<Object> passed = new CompletableFuture<>();
    server.laterOnLoop(0, () -> passed.complete(this));
    return passed;
  }

  @Override
  public CompletionStage<?> finishCommands() {
    return passLoops(); // all run there
  }

  @Override
  public void pause(PauseControl.Scope scope, long forMs) {
    paused = scope;
    pausedUntilMs = server.machine().wallMs() + forMs;
  }

  @Override
  public void resume() {
    pausedUntilMs = 0;
  }

  @Override
  public void primaryChanged(@Nullable GroupMember before, GroupMember now) {}

  @Override
  public void standbyChanged(GroupMember standby, GroupMember primary, boolean isInSync) {}

  /// An answer that waits for what it depends on.
  private final class HeldAnswer implements ReplyGate.Held {
    private final SimRequest.Answer answer;
    private final long needed;
    private boolean isCut;

    private HeldAnswer(SimRequest.Answer answer, long needed) {
      this.answer = answer;
      this.needed = needed;
    }

    @Override
    public long neededSequence() {
      return isCut ? 0 : needed;
    }

    @Override
    public long asked() {
      return 0;
    }

    @Override
    public void release() {
      if (isCut) {
        return;
      }
      if (!gate.isOpen(needed, asked())) {
        gate.hold(this);
        return;
      }
      held.remove(this);
      server.answers(answer, needed);
    }
  }
}
