package io.trivet.server.crossshard.call;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.Permissions;
import io.trivet.server.crossshard.call.PipelineBatch.Entry;
import io.trivet.server.crossshard.strategy.WaiterOrder;
import io.trivet.server.execute.Client;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestReader;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.session.Transaction.Queued;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the pipelined requests that can share a transaction across shards with a client's present
/// one (ADR 0099).
///
/// Threads: the client's event loop. One for each client of the node port.
public final class PipelineBatcher {
  /// Keeps every step on its event loop, and every argument below the limits on their sizes.
  private static final int MAX_REQUEST_BYTES = 128 << 10;

  /// The replies of a batch are produced together, whether or not the client reads them.
  private static final long TARGET_REPLY_BYTES = 1 << 20;

  private static final int FIRST_COMMANDS = 16;
  private static final int MAX_COMMANDS = 256;

  private final Client client;
  private final CommandTable table;
  private int commandLimit = FIRST_COMMANDS;

  /// How many more requests across shards run alone, after a batch that was refused.
  private int unbatched;

  /// A batcher for a client whose commands are in this table.
  public PipelineBatcher(Client client, CommandTable table) {
    this.client = client;
    this.table = table;
  }

  /// The batch that begins with the present request; null if that runs alone.
  @Nullable PipelineBatch gather(CommandSpec spec, Request request) {
    Session session = client.session();
    if (unbatched > 0) {
      unbatched--;
      return null;
    }
    long room = MAX_REQUEST_BYTES - request.extentBytes() - session.transaction().queuedBytes();
    RequestReader behind = room > 0 ? client.requestsBehind((int) room) : null;
    if (behind == null
        || !session.takesReplies()
        || session.tracker() != null
        || session.transaction().hasWatchState()) {
      return null;
    }
    Entry first = first(new Queued(spec, request.copy()), session.transaction());
    if (!first.commands().stream().allMatch(this::mayJoin)) {
      return null;
    }
    List<Entry> entries = extend(first, behind);
    if (entries.size() == 1) {
      return null;
    }
    PipelineBatch batch = new PipelineBatch(client, this, entries);
    List<Queued> writes = batch.commands().stream().filter(PipelineBatcher::writes).toList();
    CrossShardRules.shards(writes, session).stream().forEach(client.router()::wroteTo);
    return batch;
  }

  private static Entry first(Queued request, Transaction transaction) {
    return request.spec().handler() == FlowHandler.EXEC
        ? new Entry(null, List.copyOf(transaction.queued()), request, 0)
        : new Entry(null, List.of(request), null, 0);
  }

  /// Reads would wait for two fsyncs if a write joined them. Requests within one shard are cheaper
  /// alone, so they join only to connect two that are not.
  private List<Entry> extend(Entry first, RequestReader behind) {
    boolean takesWrites = writes(first);
    List<Entry> entries = new ArrayList<>(List.of(first));
    int worthwhile = 1;
    int commands = first.commands().size();
    WaiterOrder waiters = new WaiterOrder();
    while (commands < commandLimit) {
      entries.getLast().commands().forEach(each -> waiters.add(each.spec(), each.request()));
      Entry entry = next(behind);
      if (entry == null
          || (!takesWrites && writes(entry))
          || !entry.commands().stream()
              .allMatch(each -> waiters.admits(each.spec(), each.request()))) {
        break;
      }
      entries.add(entry);
      commands += entry.commands().size();
      BitSet shards = CrossShardRules.shards(entry.commands(), client.session());
      if (shards.cardinality() > 1) {
        worthwhile = entries.size();
      }
    }
    return entries.subList(0, worthwhile);
  }

  private static boolean writes(Entry entry) {
    return entry.commands().stream().anyMatch(PipelineBatcher::writes);
  }

  private static boolean writes(Queued command) {
    return command.spec().mayWrite();
  }

  /// The next command or whole transaction; null if it may not join.
  private @Nullable Entry next(RequestReader behind) {
    Queued command = nextCommand(behind);
    if (command == null || !command.spec().has(CommandFlag.OPENS_TRANSACTION)) {
      return command != null && mayJoin(command)
          ? new Entry(null, List.of(command), null, behind.readBytes())
          : null;
    }
    List<Queued> queue = new ArrayList<>();
    Queued next = nextCommand(behind);
    while (next != null && mayJoin(next) && queue.size() < commandLimit) {
      queue.add(next);
      next = nextCommand(behind);
    }
    return next != null
            && next.spec().handler() == FlowHandler.EXEC
            && !queue.isEmpty()
            && isAllowed(command)
            && isAllowed(next)
        ? new Entry(command, queue, next, behind.readBytes())
        : null;
  }

  private @Nullable Queued nextCommand(RequestReader behind) {
    Request request = behind.next();
    if (request == null) {
      return null;
    }
    CommandSpec spec = table.find(request);
    return spec != null && spec.acceptsCount(request.count()) ? new Queued(spec, request) : null;
  }

  private boolean mayJoin(Queued command) {
    return CrossShardRules.mayBeBatched(command.spec(), command.request()) && isAllowed(command);
  }

  private boolean isAllowed(Queued command) {
    Session session = client.session();
    return Permissions.allows(
        command.spec(), command.request(), session.databaseIndex(), session.user());
  }

  void answered(int commands, long replyBytes) {
    long fitting = commands * TARGET_REPLY_BYTES / Math.max(1, replyBytes);
    commandLimit = Math.clamp(fitting, 2, Math.min(2 * commandLimit, MAX_COMMANDS));
  }

  void refused(int requests) {
    unbatched = requests;
    commandLimit = Math.min(commandLimit, FIRST_COMMANDS);
  }
}
