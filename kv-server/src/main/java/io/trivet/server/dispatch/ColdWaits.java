package io.trivet.server.dispatch;

import io.trivet.server.execute.Abort;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.ColdReads;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.execute.MemoryRoom;
import io.trivet.server.execute.RetryPolicy;
import io.trivet.server.reply.CommandError;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.txn.Draws;
import java.io.IOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Clients of one event loop whose command waits for keys from disk, or for memory.
///
/// When the keys are there the client gives its request again, which may come to need more of them;
/// what was read stays in memory until it has run. When keys cannot be read, or do not stay, the
/// same request is answered with the reason: nothing of it has happened.
///
/// Threads: the event loop's.
final class ColdWaits {

  /// While the turn of the long run is taken, a request may miss so many times as much on the loop.
  private static final int PATIENCE_WITHOUT_TURN = 4;

  /// The request of one client.
  private static final class Wait {
    private final ColdReads reads;
    private int count;
    private RetryPolicy policy = RetryPolicy.INITIAL;
    private boolean isPending;
    private boolean foundNoRoom;
    private boolean needsWorker;
    private boolean hasMissed;
    private boolean mayRestart;
    private boolean needsDraft;
    private long seed;
    private @Nullable IOException failure;

    Wait(ColdReads reads) {
      this.reads = reads;
    }
  }

  private final ColdLoader loader;
  private final MemoryRoom room;
  private final Residence residence;
  private final ReadAhead readAhead;
  private final IdentityHashMap<Client, Wait> waits = new IdentityHashMap<>();
  private final Draws draws;
  private long lastSeed;

  /// @param draws those of the event loop's transaction
  ColdWaits(ColdLoader loader, MemoryRoom room, Residence residence, Draws draws) {
    this.draws = draws;
    this.lastSeed = draws.nextLong();
    this.readAhead = new ReadAhead(room, residence);
    this.loader = loader;
    this.room = room;
    this.residence = residence;
  }

  /// The client's request is about to be attempted. After a miss it draws the same numbers again.
  void seedDraws(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    draws.seed(wait != null && wait.hasMissed ? wait.seed : ++lastSeed);
  }

  /// Loads keys, after which the client is resumed; or resumes it at once if it [#needsWorker].
  ///
  /// @param mayMove whether a worker can execute the request
  /// @param mayRestart see [DraftRestart#isPossible]
  /// @return false if they were loaded too often already: nothing follows
  boolean load(Client client, ColdMissException miss, boolean mayMove, boolean mayRestart) {
    Wait wait = waitOf(client);
    wait.hasMissed = true;
    wait.mayRestart = mayRestart;
    wait.seed = draws.seed();
    if (!wait.reads.add(miss)) {
      return false;
    }
    boolean isTurnTaken = client.session().server().scripts().longRun().isTaken();
    if (mayMove
        && !wait.needsWorker
        && wait.reads.isLong(isTurnTaken ? PATIENCE_WITHOUT_TURN : 1)) {
      wait.needsWorker = true;
      wait.reads.end();
      resumption(client).done(null);
      return true;
    }
    List<ColdKey> keys = new ArrayList<>(miss.keys());
    keys.addAll(readAhead.guess(client));
    loader.load(keys, ColdLoader.maxBytes(client.session().server()), resumption(client));
    return true;
  }

  /// How often the request that the client gives now has waited for keys or for memory.
  int count(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait == null ? 0 : wait.count - wait.reads.pageMisses();
  }

  /// Whether the client's current request has waited for keys or for memory before.
  boolean hasWaited(Client client) {
    return waits.containsKey(client);
  }

  /// [ColdReads#keepsManyPages] of the request that the client gives now.
  boolean keepsManyPages(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.reads.keepsManyPages();
  }

  /// [ColdReads#keepsValues] of the request that the client gives now.
  boolean keepsValues(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.reads.keepsValues();
  }

  /// Whether the request that the client gives now misses too many pages for an event loop.
  boolean needsWorker(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.needsWorker;
  }

  /// Whether the request that the client gives now must take the [DraftRestart].
  boolean needsDraft(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.needsDraft;
  }

  /// Counts an aborted attempt of the client's request, and returns what follows from it.
  RetryPolicy aborted(Client client, Abort abort) {
    Wait wait = waitOf(client);
    wait.policy = wait.policy.after(abort, false);
    return wait.policy;
  }

  /// Resumes the client when it is called, on any thread.
  ColdLoader.Completion resumption(Client client) {
    Wait wait = waitOf(client);
    wait.count++;
    wait.isPending = true;
    return onLoop(client, wait, failure -> resume(client, wait, failure));
  }

  /// Resumes the client when memory has room for so many bytes, or to refuse its request.
  void awaitRoom(Client client, long bytes, boolean isCollection) {
    awaitRoom(client, bytes, isCollection, failure -> resume(client, waitOf(client), failure));
  }

  /// The same for a request that runs even if no room comes.
  void awaitRoomIfAny(Client client, long bytes, boolean isCollection) {
    awaitRoom(
        client,
        bytes,
        isCollection,
        failure -> {
          Wait wait = waitOf(client);
          wait.foundNoRoom = failure != null;
          resume(client, wait, null);
        });
  }

  /// A request that finds room only without the data that it pins takes the [DraftRestart].
  ///
  /// @param end runs on the loop, unless the client is gone
  private void awaitRoom(
      Client client, long bytes, boolean isCollection, ColdLoader.Completion end) {
    Wait wait = waitOf(client);
    wait.count++;
    wait.isPending = true;
    ColdLoader.Completion afterRelease =
        failure -> {
          wait.needsDraft = failure == null;
          end.done(failure);
        };
    ColdLoader.Completion first =
        failure -> {
          if (wait.mayRestart
              && DraftRestart.isBlockedByOwnReads(client.session(), wait.reads, failure)) {
            wait.reads.end();
            room.await(bytes, isCollection, onLoop(client, wait, afterRelease));
          } else {
            end.done(failure);
          }
        };
    room.await(bytes, isCollection, wait.reads.pinned(), onLoop(client, wait, first));
  }

  private ColdLoader.Completion onLoop(Client client, Wait wait, ColdLoader.Completion end) {
    return failure ->
        client.onLoop(() -> {
          if (waits.get(client) == wait) { // or the client is gone
            end.done(failure);
          }
        });
  }

  /// Whether the request that the client gives now has waited for memory in vain.
  boolean foundNoRoom(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    return wait != null && wait.foundNoRoom;
  }

  private Wait waitOf(Client client) {
    return waits.computeIfAbsent(client, _ -> new Wait(new ColdReads(residence)));
  }

  /// Why the request that the client gives now cannot be executed, or null.
  @Nullable CommandError failure(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.get(client);
    IOException failure = wait == null ? null : wait.failure;
    return failure == null ? null : ErrorReplies.coldRead(failure);
  }

  /// The client's request has been answered, or the client is gone.
  void end(Client client) {
    Wait wait = waits.isEmpty() ? null : waits.remove(client);
    if (wait != null) {
      wait.reads.end();
    }
  }

  private void resume(Client client, Wait wait, @Nullable IOException failure) {
    if (wait.mayRestart && DraftRestart.lacksMemory(failure)) {
      wait.needsDraft = true;
      wait.reads.end();
      room.await(0, false, resumption(client)); // or it would find memory full of what it has read
      return;
    }
    wait.isPending = false;
    wait.failure = failure;
    client.resume();
    if (waits.get(client) == wait && !wait.isPending && !wait.needsWorker && !wait.needsDraft) {
      end(client); // refused, or it waits for something else now
    }
  }
}
