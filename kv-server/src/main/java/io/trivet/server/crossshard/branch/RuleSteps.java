package io.trivet.server.crossshard.branch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.PeerVersions;
import io.trivet.server.crossshard.host.LinkService;
import io.trivet.server.crossshard.step.RuleOperation;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.ClientPause;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.Relocation;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.MisplacedKeys;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes [RuleOperation]s on one primary, and keeps its search between them (ADR 0131).
///
/// Threads: workers, and the shard's for the timeout. One per epoch.
final class RuleSteps {
  /// A search that no operation has used for so long was abandoned.
  private static final long IDLE_SECONDS = 60;

  private final ClientPause pause;
  private final Keyspace keyspace;
  private final ScheduledExecutorService timer;
  private final Supplier<@Nullable LinkService> links;
  private volatile @Nullable Reservation relocating;

  @GuardedBy("this")
  private @Nullable MisplacedKeys search;

  @GuardedBy("this")
  private @Nullable Future<?> timeout;

  RuleSteps(
      ClientPause pause,
      Keyspace keyspace,
      ScheduledExecutorService timer,
      Supplier<@Nullable LinkService> links) {
    this.links = links;
    this.pause = pause;
    this.keyspace = keyspace;
    this.timer = timer;
  }

  /// Returns the operation's reply.
  ///
  /// @param txn holds no slot
  /// @throws CommandError if the change cannot go on
  Reply execute(RuleOperation operation, OwnedTxn txn, Draft draft, Reservation holder) {
    if (!keyspace.allowsFormat4()) {
      throw new CommandError(
          ErrorText.NEEDS_PEER_VERSION, "CLUSTER COLOCATE", PeerVersions.WITH_LARGE_REQUESTS);
    }
    return switch (operation) {
      case RuleOperation.Search(PlacementRules rules, boolean isFirst) -> {
        MisplacedKeys running = searchFor(rules, isFirst);
        if (isFirst) {
          running.rewind();
        }
        running.scanSome();
        requireWithinLimit(running);
        // A step is repeated after a load, so the one that rewinds would keep all values in memory.
        boolean isDone = !isFirst && running.isDone() && running.loadSome();
        yield Reply.array(
            List.of(Reply.integer(isDone ? 1 : 0), Reply.integer(running.contentBytes())));
      }
      case RuleOperation.HoldWatches _ ->
          Reply.integer(pause.holdWatches(2 * RuleOperation.HoldWatches.DRAIN_MS) ? 1 : 0);
      case RuleOperation.ListKeys(PlacementRules rules) -> {
        LinkService service = links.get();
        if (service != null && !service.drainParts()) {
          throw new CommandError(ErrorText.RULES_AWAIT_LINK);
        }
        relocating = holder;
        yield list(rules, txn);
      }
      case RuleOperation.Relocate move -> {
        relocating = null;
        Relocation.write(draft, txn, holder, move.rules(), move.leaving(), move.arriving());

        yield Reply.OK;
      }
    };
  }

  /// Whether this holder exports keys in order to move them.
  boolean isRelocating(Reservation holder) {
    return holder.equals(relocating);
  }

  private synchronized MisplacedKeys searchFor(PlacementRules rules, boolean mayBegin) {
    if (search == null || !search.target().equals(rules) || (mayBegin && search.hasTooMany())) {
      if (!mayBegin) {
        throw new CommandError(ErrorText.RULES_INTERRUPTED);
      }
      search = new MisplacedKeys(keyspace, rules, RuleOperation.MAX_KEYS);
    }
    if (timeout != null) {
      timeout.cancel(false);
    }
    timeout = timer.schedule(RootTask.of(this::endSearch), IDLE_SECONDS, TimeUnit.SECONDS);
    return search;
  }

  private synchronized void endSearch() {
    if (search != null) {
      search.close();
      search = null;
    }
  }

  private static void requireWithinLimit(MisplacedKeys search) {
    if (search.hasTooMany()) {
      throw new CommandError(ErrorText.RULES_TOO_MANY_KEYS, RuleOperation.MAX_KEYS);
    }
  }

  /// The locks wait for each command that passed its check before the shard was reserved.
  private Reply list(PlacementRules rules, OwnedTxn txn) {
    txn.lockAll();
    MisplacedKeys found = searchFor(rules, false);
    requireWithinLimit(found);
    if (!found.isDone()) {
      throw new CommandError(ErrorText.RULES_INTERRUPTED);
    }
    List<Reply> fields =
        new ArrayList<>(List.of(Reply.bulk(Bytes.utf8(keyspace.rules().toString()))));
    for (DatabaseKey key : found.keys()) {
      fields.add(Reply.integer(key.database()));
      fields.add(Reply.bulk(key.key()));
    }
    return Reply.array(fields);
  }
}
