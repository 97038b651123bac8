package io.trivet.server.command.stream;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STREAM;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.LongWords;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// XADD: appends an entry to a stream.
final class XAdd {
  /// An entry is one element: on the heap several times while it is written and stored.
  private static final long MAX_ENTRY_BYTES = Math.min(LongWords.MOST_ELEMENT_BYTES, 1 << 29);

  /// Elements are counted in 31 bits, and memory does not bound the entries among them.
  private static final int MAX_ELEMENTS = 2_000_000_000;

  private static final Bytes AUTOMATIC = Bytes.utf8("*");

  static final CommandSpec SPEC =
      CommandSpec.named("XADD")
          .since("5.0.0")
          .group(STREAM)
          .summary("Appends an entry to a stream, which is made if it is missing.")
          .complexity("O(log N), and O(M) for M blocks that are trimmed")
          .flags(WRITE, DENY_OOM, FAST)
          .hints("nondeterministic_output")
          .arguments(
              key("key", RW, UPDATE),
              token("NOMKSTREAM"),
              References.SYNTAX,
              ProducerOption.SYNTAX,
              Trimming.SYNTAX.optional(),
              bytes("id").shownAs("*|id"),
              repeated("data", bytes("field"), bytes("value")))
          .freeWords()
          .history("6.2.0", "Takes NOMKSTREAM, MINID and LIMIT.")
          .history("7.0.0", "Takes an id of the form ms-*.")
          .history("8.2.0", "Takes KEEPREF, DELREF and ACKED.")
          .history("8.6.0", "Takes IDMP and IDMPAUTO.")
          .handler(XAdd::add);

  /// What the client says of the id.
  ///
  /// @param id null if nothing
  private record Wish(@Nullable StreamId id, boolean hasSequence) {
    static Wish of(Bytes word) {
      if (IdText.is(word, '*')) {
        return new Wish(null, false);
      }
      int length = word.length();
      if (length < 2 || word.at(length - 1) != '*' || word.at(length - 2) != '-') {
        return new Wish(IdText.id(word), true);
      }
      byte[] withZero = word.array().clone();
      withZero[length - 1] = '0';
      return new Wish(IdText.id(Bytes.of(withZero)), false);
    }

    StreamId behind(StreamId last, long nowMs) {
      StreamId next = last.next();
      if (next == null) {
        throw new CommandError(ErrorText.STREAM_EXHAUSTED);
      }
      StreamId wished = id == null ? new StreamId(nowMs, 0) : id;
      if (wished.isAfter(last)) {
        return wished;
      }
      if (id == null || (!hasSequence && wished.ms() == last.ms() && next.ms() == last.ms())) {
        return next;
      }
      throw new CommandError(ErrorText.STREAM_ID_NOT_GREATER);
    }
  }

  private final Trimming trimming = new Trimming();
  private final Wish wish;
  private boolean needsStream;
  private @Nullable ProducerOption producer;

  /// Reads the options and the id.
  private XAdd(CallWords words) {
    while (words.left() > 0 && !IdText.is(words.peek(), '*') && takeOption(words)) {}
    wish = Wish.of(words.left() == 0 ? AUTOMATIC : words.take());
    if (producer != null && wish.id != null) {
      throw new CommandError(ErrorText.IDMP_EXPLICIT_ID);
    }
    trimming.check(false);
  }

  private boolean takeOption(CallWords words) {
    if (trimming.take(words)) {
      return true;
    }
    if (words.take("NOMKSTREAM")) {
      needsStream = true;
      return true;
    }
    ProducerOption given = ProducerOption.take(words, producer != null);
    producer = given == null ? producer : given;
    return given != null;
  }

  /// Replies with the id, which for a duplicate is that of the original; with nothing if the stream
  /// is missing and must not be made.
  private static Reply add(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    XAdd request = new XAdd(words);
    if (words.left() == 0 || words.left() % 2 != 0) {
      throw new CommandError(ErrorText.WRONG_ARITY, call.spec().name());
    }
    if (request.wish.hasSequence && StreamId.MIN.equals(request.wish.id)) {
      throw new CommandError(ErrorText.STREAM_ID_ZERO);
    }
    StreamEditor stream = txn.edit(CollectionType.STREAM, key);
    if (request.needsStream && !stream.exists()) {
      return Reply.absent();
    }
    int count = call.request().count();
    List<Bytes> content = call.request().words(count - words.left(), count);
    return IdText.reply(request.appendOnce(stream, key, content, txn));
  }

  private StreamId appendOnce(
      StreamEditor stream, Bytes key, List<Bytes> content, KeyspaceTxn txn) {
    ProducerOption option = producer;
    if (option == null) {
      return append(stream, key, content, txn);
    }
    ExtendedState.requirePeerVersion(txn, "XADD with IDMP or IDMPAUTO");
    Deduplication deduplication = new Deduplication(stream, txn);
    Bytes idempotentId = option.idempotentId(content);
    StreamId id = deduplication.find(option.producer(), idempotentId);
    if (id == null) {
      id = append(stream, key, content, txn);
      deduplication.remember(new ProducedEntry(option.producer(), idempotentId, id));
    } else {
      deduplication.countDuplicate();
    }
    return id;
  }

  private StreamId append(StreamEditor stream, Bytes key, List<Bytes> content, KeyspaceTxn txn) {
    StreamEntry entry =
        new StreamEntry(wish.behind(stream.value().head().lastId(), txn.nowMs()), content);
    if (entry.contentBytes() > MAX_ENTRY_BYTES) {
      throw new CommandError(ErrorText.STREAM_ENTRY_TOO_LARGE);
    }
    if (stream.value().size() >= MAX_ELEMENTS) {
      throw new CommandError(ErrorText.OUT_OF_MEMORY);
    }
    trimming.prepare(stream, 1, txn);
    stream.append(entry);
    txn.raise(KeyEvent.XADD, key);
    trimming.apply(stream, key, txn);
    Deduplication.removeExpired(stream, txn);
    return entry.id();
  }
}
