package io.trivet.cli.ingest;

import io.trivet.cli.log.QuotedText;
import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Builds a value that is too large for one request, in many transactions (ADR 0083).
///
/// The first one deletes the key. Each one also sets a *marker* key to `RUN PARTS`, the number of
/// parts applied so far. The marker shows that the key is incomplete, and whether a transaction
/// without a reply was executed. The caller deletes it together with its last write.
///
/// Threads: one.
final class Assembly implements Part.Sink {
  private static final int REQUEST_BYTES = 256 << 10;
  private static final int WORD_BYTES = 16;
  private static final int SHOWN_KEY_BYTES = 200;

  /// Each part may change other pages, which must all fit in the target's memory.
  private static final int MOST_PARTS = 1024;

  /// After an `OOM` has halved a transaction, each success adds this fraction again.
  private static final int GROWTH_DIVISOR = 128;

  /// XIDMPRECORD's reply if the entry was trimmed or deleted. The stream is kept without that ID.
  private static final String ENTRY_GONE = "ERR No such message in stream";

  private static final String ENTRY_MISSING =
      "a stream with pending entries that were deleted: raise proto-max-bulk-len";
  private static final String LOST =
      "the target lost part of the value, as by an eviction or a flush";

  /// The target will not take the value.
  private static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    RefusedException(String reason) {
      super(reason);
    }
  }

  private record Command(Part.Kind kind, List<Bytes> words) {}

  private final Lane lane;
  private final Listener listener;
  private final long position;
  private final int database;
  private final Bytes key;
  private final Bytes marker;
  private final String run = UUID.randomUUID() + " ";
  private final List<Part> pending = new ArrayList<>();
  private long pendingBytes;
  private long applied;
  private int mostParts = MOST_PARTS;
  private boolean hasFieldTimes;

  /// Whether a transaction without a reply may have been executed, or still may be.
  private boolean isInDoubt;

  /// @param position where the value ends in the source
  Assembly(Lane lane, Listener listener, long position, int database, Bytes key) {
    this.lane = lane;
    this.listener = listener;
    this.position = position;
    this.database = database;
    this.key = key;
    this.marker = lane.markerOf(key);
  }

  /// The key that exists while the value is incomplete.
  Bytes marker() {
    return marker;
  }

  /// Builds it, after all that the lane has sent. Returns null on success, or else why the target
  /// refused it; the key may then hold some parts. A value without parts changes nothing.
  @Nullable String build(Value value) throws IOException {
    try {
      Parts.of(value, this);
      send();
      return null;
    } catch (RefusedException | DamagedInputException e) {
      return e.getMessage();
    } catch (IOException e) {
      if (applied == 0 && !isInDoubt) {
        throw e;
      }
      throw new IOException(
          "%s. The key %s of database %d is incomplete in the target"
              .formatted(e.getMessage(), QuotedText.of(key, SHOWN_KEY_BYTES), database),
          e);
    }
  }

  /// Whether no part was applied.
  boolean isEmpty() {
    return applied == 0;
  }

  @Override
  public void take(Part part) throws IOException {
    for (Bytes word : part.words()) {
      pendingBytes += WORD_BYTES + word.length();
      if (word.length() > lane.mostRequestBytes()) {
        throw new RefusedException(TargetWriter.tooLong(word.length()));
      }
    }
    hasFieldTimes |= part.kind() == Part.Kind.HPEXPIREAT;
    pending.add(part);
    if (pendingBytes >= REQUEST_BYTES || pending.size() >= mostParts) {
      send();
    }
  }

  private void send() throws IOException {
    while (!pending.isEmpty()) {
      Optional<String> refusal = lane.patiently(() -> Optional.ofNullable(attempt()));
      if (refusal.isPresent()) {
        throw new RefusedException(refusal.get());
      }
    }
    pendingBytes = 0;
    listener.assembling(applied);
  }

  /// Makes one attempt at the first pending parts. Returns why they are refused, or null.
  ///
  /// @throws IOException if they are worth another attempt later
  private @Nullable String attempt() throws IOException {
    if (lane.hasNow(position)) {
      pending.clear(); // another run has completed the key
      return null;
    }
    if (isInDoubt && skipExecuted()) {
      return null;
    }
    int count = Math.min(mostParts, pending.size());
    List<Command> commands = commands(pending.subList(0, count));
    boolean wasInDoubt = isInDoubt;
    isInDoubt = true;
    Transaction.Outcome outcome = lane.attempt(writes(commands, count));
    isInDoubt = wasInDoubt || outcome instanceof Transaction.Outcome.Unsure;
    return switch (outcome) {
      case Transaction.Outcome.Executed(_, var replies) -> executed(commands, count, replies);
      case Transaction.Outcome.Refused(var culprits) -> culprits.getFirst().reason();
      case Transaction.Outcome.TooMuch _ when count > 1 -> {
        mostParts = count / 2;
        yield null;
      }
      case Transaction.Outcome.TooMuch(var error) when !Patience.mayPass(error) -> error.message();
      case Transaction.Outcome.TooMuch(var error) -> throw new IOException(error.message());
      case Transaction.Outcome.Unsure(String reason) -> throw new IOException(reason);
    };
  }

  /// Drops the pending parts that the marker shows as applied; returns whether there were any.
  /// Claims are idempotent and are repeated, because only their replies show a missing entry.
  private boolean skipExecuted() throws IOException {
    long count = appliedBy(lane.read(database, marker)) - applied;
    if (count <= 0) {
      return false;
    }
    pending
        .subList(0, (int) count)
        .removeIf(part -> part.kind() != Part.Kind.XCLAIM && part.kind() != Part.Kind.XNACK);
    applied += count;
    return true;
  }

  /// The count in a value of the marker; 0 if it is absent or from another run.
  private long appliedBy(RespValue held) throws IOException {
    String text = held instanceof RespValue.Bulk ? held.text() : "";
    return text.startsWith(run) ? Long.parseLong(text.substring(run.length())) : 0;
  }

  /// Expiry times come last, so that all fields share one HSET.
  private List<Command> commands(List<Part> parts) {
    List<Command> commands = new ArrayList<>();
    List<Command> times = new ArrayList<>();
    for (Part part : parts) {
      if (part.kind() == Part.Kind.HPEXPIREAT) {
        times.add(new Command(part.kind(), part.command(key)));
      } else if (part.kind().isJoinable() && !commands.isEmpty()) {
        commands.getLast().words().addAll(part.words());
      } else {
        commands.add(new Command(part.kind(), part.command(key)));
      }
    }
    commands.addAll(times);
    return commands;
  }

  private List<Write> writes(List<Command> commands, int count) {
    List<List<Bytes>> all = new ArrayList<>();
    all.add(Words.of("SET", marker, run + (applied + count), "GET"));
    all.add(Words.of(applied == 0 ? "DEL" : "EXISTS", key));
    commands.forEach(command -> all.add(command.words()));
    return all.stream().map(words -> new Write(position, database, key, words)).toList();
  }

  private @Nullable String executed(List<Command> commands, int count, List<RespValue> replies)
      throws IOException {
    // A hash is also absent if all its fields so far have expired.
    boolean isAbsent = !hasFieldTimes && replies.get(1).equals(new RespValue.Int(0));
    boolean isLost = applied > 0 && (isAbsent || appliedBy(replies.getFirst()) != applied);
    isInDoubt = false;
    applied += count;
    pending.subList(0, count).clear();
    mostParts = Math.min(MOST_PARTS, mostParts + 1 + mostParts / GROWTH_DIVISOR);
    String refusal = isLost ? LOST : null;
    for (int i = 0; i < commands.size() && refusal == null; i++) {
      refusal = refusal(commands.get(i).kind(), replies.get(2 + i));
    }
    return refusal;
  }

  private static @Nullable String refusal(Part.Kind kind, RespValue reply) {
    return switch (reply) {
      case RespValue.Failure(String message) when !message.equals(ENTRY_GONE) -> message;
      case RespValue.Int(long released) when kind == Part.Kind.XNACK && released == 0 ->
          ENTRY_MISSING;
      case RespValue.Array(var claimed) when kind == Part.Kind.XCLAIM && claimed.isEmpty() ->
          ENTRY_MISSING;
      default -> null;
    };
  }
}
