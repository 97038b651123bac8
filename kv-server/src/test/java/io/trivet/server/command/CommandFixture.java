package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogAppender;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.WrongTypeException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Commands on a keyspace of their own with a log in memory, run one at a time as a dispatcher runs
/// them.
///
/// Beside it stands a second keyspace that hears of changes only through the log. After each
/// command both must be the same (I11, I16), and a command that answered with an error must have
/// changed nothing (I27).
public final class CommandFixture implements AutoCloseable {
  private static final int DATABASES = 16;
  private static final int EPOCH = 1;
  private static final long START_MS = 1_700_000_000_000L;

  private final CommandTable table;
  private final SettableClock clock = new SettableClock(START_MS);
  private final GroupLog log;
  private final LogAppender appender;
  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final KeyspaceMirror mirror;
  private final KeyPositions keys = new KeyPositions();
  private int database;
  private @Nullable SimPages pages;
  private final Set<Bytes> evicted = new HashSet<>();
  private @Nullable Reservation holder;
  private @Nullable Draft draft;
  private boolean isDrafted;
  private long seed;

  /// An empty keyspace that is changed by `commands`, with these limits of packed encodings.
  public CommandFixture(List<CommandSpec> commands, EncodingLimits limits) {
    table = CommandTable.of(commands);
    LogOptions options = LogOptions.defaults().withRingBytes(1 << 20).withSegmentBytes(1 << 20);
    try {
      log =
          GroupLog.open(
              new SimDisk(new SplittableRandom(1)),
              options,
              0,
              (sequence, epoch, wallTimeMs, address, bytes) -> {},
              new LogListener() {});
      log.openEpoch(EPOCH);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    appender = log.appender();
    keyspace = new Keyspace(DATABASES, 1);
    keyspace.epoch(EPOCH);
    keyspace.limits(limits);
    txn = new OwnedTxn(keyspace, appender);
    mirror = new KeyspaceMirror(log, DATABASES, limits);
  }

  /// The time that the commands see.
  public SettableClock clock() {
    return clock;
  }

  /// The keyspace that the commands change.
  public Keyspace keyspace() {
    return keyspace;
  }

  /// From now on the collections that a request names have only their roots in memory.
  void evictPages() {
    pages = new SimPages(keyspace);
  }

  /// The next requests become steps of one draft, and must change nothing until [#finishDraft].
  void beginDraft() {
    text(); // deletes what is due, which the reservation would prevent
    holder = keyspace.reservations().tryReserve(new Claims());
    boolean usesCopies = seed % 2 == 0;
    draft = new Draft(Long.MAX_VALUE, usesCopies ? 1 : Integer.MAX_VALUE);
    isDrafted = true;
  }

  /// Applies the draft as a new primary would: from its bytes, and with its pages evicted.
  ///
  /// @param maxBatchBytes each batch resumes the stored draft, as after a failover
  void finishDraft(long maxBatchBytes) {
    Draft decoded = Draft.decode(draft.encode());
    if (pages != null) {
      evicted.forEach(word -> pages.evict(txn, database, word, clock.wallMs()));
    }
    long position = 0;
    do {
      DraftBatches batches = decoded.batches(holder);
      batches.resumeAt(position);
      loading(() ->
          inTransaction(() -> {
            batches.applyNext(txn, maxBatchBytes);
            return Reply.OK;
          }));
      batches.advance();
      position = batches.isPartlyApplied() ? batches.nextPosition() : 0;
    } while (position > 0);
    for (int number = 0; pages != null && number < DATABASES; number++) {
      for (Bytes word : keyspace.size(number) == 0 ? Set.<Bytes>of() : evicted) {
        pages.loadWhole(txn, number, word, clock.wallMs());
      }
    }
    evicted.clear();
    holder.release();
    draft.close();
    draft = null;
    String after = text();
    assertThat(comparable(mirror.text(clock.wallMs())))
        .describedAs("replay of a draft")
        .isEqualTo(after);
  }

  /// Everything that the keyspace holds.
  String text() {
    if (draft == null) {
      return comparable(KeyspaceText.of(txn, clock.wallMs()));
    }
    try (OwnedTxn inspector = OwnedTxn.unlogged(keyspace)) {
      return comparable(KeyspaceText.of(inspector, clock.wallMs()));
    }
  }

  /// A text without what a rollback may leave changed, if this fixture uses drafts: whether a list
  /// is packed, and whether an expanded hash has room for field times.
  String comparable(String text) {
    return isDrafted
        ? text.replace("encoding=QUICKLIST ", "encoding=LISTPACK ")
            .replace("encoding=HASHTABLE_EX ", "encoding=HASHTABLE ")
        : text;
  }

  /// Runs the requests from now on in this database.
  public void select(int number) {
    database = number;
  }

  /// Runs a request given as UTF-8 words.
  public Reply run(String... words) {
    return run(Request.of(words));
  }

  /// Runs a request and checks what it left behind.
  public Reply run(Request request) {
    seed++;
    String before = text();
    Reply reply = pages == null ? answer(request) : answerCold(request, pages);
    String after = text();
    if (reply instanceof Reply.Failure || draft != null) {
      assertThat(after).describedAs("after the error or step of %s", request).isEqualTo(before);
    }
    assertThat(comparable(mirror.text(clock.wallMs())))
        .describedAs("replay of %s", request)
        .isEqualTo(after);
    return reply;
  }

  /// Attempts a blocking call once more, as for a client that waits; null if it goes on waiting.
  public @Nullable Reply attempt(Call call) {
    return answer(() -> execute(call));
  }

  private Reply answerCold(Request request, SimPages stored) {
    List<Bytes> words = request.words(1, request.count());
    words.forEach(word -> stored.evict(txn, database, word, clock.wallMs()));
    if (draft != null) {
      evicted.addAll(words);
    }
    Reply reply = loading(() -> answer(request));
    words.forEach(word -> stored.loadWhole(txn, database, word, clock.wallMs()));
    return reply;
  }

  private Reply loading(Supplier<Reply> attempt) {
    while (true) {
      try {
        return attempt.get();
      } catch (ColdMissException miss) {
        miss.keys().forEach(pages::load);
      }
    }
  }

  private Reply answer(Request request) {
    CommandSpec spec = table.find(request);
    if (spec == null) {
      return table.unknown(request).reply();
    }
    Reply reply =
        answer(() -> {
          Call call = spec.parse(request);
          Reply answer = execute(call);
          return answer == null ? atTimeout(call) : answer;
        });
    return Objects.requireNonNull(reply);
  }

  private static @Nullable Reply answer(Supplier<@Nullable Reply> command) {
    try {
      return command.get();
    } catch (CommandError e) {
      return e.reply();
    } catch (WrongTypeException e) {
      return Reply.error(ErrorText.WRONG_TYPE);
    }
  }

  private @Nullable Reply execute(Call call) {
    if (draft == null) {
      return inTransaction(() -> {
        lock(call.spec(), call);
        return reply(call);
      });
    }
    Claims scope = scope(call);
    assertThat(holder.tryExtend(scope)).isTrue();
    return inTransaction(() -> draft.step(txn, holder, scope, () -> answer(() -> reply(call))));
  }

  private Claims scope(Call call) {
    CommandSpec spec = call.spec();
    LockMode mode = spec.has(CommandFlag.WRITE) ? LockMode.EXCLUSIVE : LockMode.SHARED;
    if (spec.handler() instanceof WholeKeyspaceHandler || spec.databaseWord(call.request()) >= 0) {
      return Claims.ofShard(mode);
    }
    spec.keys(call, keys);
    Claims scope = new Claims();
    for (int i = 0; i < keys.count(); i++) {
      scope.add(new DatabaseKey(database, call.request().word(keys.word(i))), mode);
    }
    return scope;
  }

  private @Nullable Reply inTransaction(Supplier<@Nullable Reply> work) {
    txn.begin(database, clock.wallMs());
    txn.random().seed(seed);
    try {
      return work.get();
    } catch (RuntimeException e) {
      txn.breakOff(e);
      assertThat(log.failure()).describedAs("changes before %s", e).isNull();
      throw e;
    } finally {
      txn.commit();
      txn.unlock();
    }
  }

  /// Commands over the whole keyspace lock what they walk through, unless they write.
  private void lock(CommandSpec spec, Call call) {
    if (spec.handler() instanceof WholeKeyspaceHandler) {
      if (spec.has(CommandFlag.WRITE)) {
        txn.lockAll();
      }
      return;
    }
    spec.keys(call, keys);
    int[] slots = new int[keys.count()];
    for (int i = 0; i < slots.length; i++) {
      slots[i] = Slot.of(call.request().word(keys.word(i)).array());
    }
    txn.lock(slots, slots.length);
  }

  private @Nullable Reply reply(Call call) {
    return switch (call.spec().handler()) {
      case KeyspaceHandler handler -> handler.execute(call, txn);
      case WholeKeyspaceHandler handler -> handler.execute(call, txn);
      case BlockingHandler handler -> handler.attempt().execute(call, txn);
      case SessionHandler _,
          ServerHandler _,
          DeferredHandler _,
          FlowHandler _,
          ScriptHandler _,
          ContainerHandler _ ->
          throw new IllegalArgumentException(call.spec() + " needs more than a keyspace");
    };
  }

  /// A command that would wait says at once what it says at its timeout.
  private static @Nullable Reply atTimeout(Call call) {
    return call.spec().handler() instanceof BlockingHandler handler
        ? handler.atTimeout().apply(call)
        : null;
  }

  @Override
  public void close() {
    txn.close();
    mirror.close();
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
