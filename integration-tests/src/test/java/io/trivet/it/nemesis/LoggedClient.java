package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.history.HistoryRecorder;
import io.trivet.it.history.Outcome;
import io.trivet.it.history.Verb;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// One client: a request at a time, each in the history, to whichever member serves.
///
/// It asks a member's own port for everything, or as a client of Redis Cluster does each shard on
/// the shard's port. After an unknown outcome it takes a new name in the history. It never sends a
/// request twice.
///
/// Threads: one, its own; stop(), pause() and resume() any.
final class LoggedClient implements Runnable {
  private static final long PACE_MS = 2;
  private static final long RETRY_MS = 10;

  /// What may change nothing, and so does not show that writes are taken.
  private static final Set<Verb> READS =
      Set.of(
          Verb.READ,
          Verb.READ_BOTH,
          Verb.GET,
          Verb.TAKE,
          Verb.READ_QUEUE,
          Verb.READ_ACCOUNTS,
          Verb.OBSERVE_AGAIN,
          Verb.LOAD);

  private final Ground ground;
  private final Target target;
  private final HistoryRecorder recorder;
  private final KeyWindows keys;
  private final Pulse pulse;
  private final int lane;
  private final int patienceMs;
  private final boolean knowsShards;
  private final Random random;
  private final Map<Integer, Contact> contacts = new HashMap<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Lock turn = new ReentrantLock(true);
  private int name;

  /// @param lane its number among the clients, from 0 on
  /// @param patienceMs how long it waits for a reply
  /// @param knowsShards whether it goes to the shards' ports
  LoggedClient(
      Ground ground,
      Target target,
      HistoryRecorder recorder,
      KeyWindows keys,
      Pulse pulse,
      int lane,
      int patienceMs,
      boolean knowsShards,
      Random random) {
    this.ground = ground;
    this.target = target;
    this.recorder = recorder;
    this.keys = keys;
    this.pulse = pulse;
    this.lane = lane;
    this.patienceMs = patienceMs;
    this.knowsShards = knowsShards;
    this.random = random;
    this.name = recorder.newClient();
  }

  @Override
  public void run() {
    ground.enterAsClient();
    boolean isServed = true;
    while (!isStoppedWithin(isServed ? PACE_MS : RETRY_MS)) {
      turn.lock();
      try {
        isServed = perform(keys.next(lane, knowsShards, random));
      } finally {
        turn.unlock();
      }
    }
    disconnect();
  }

  /// Repeats a request that may be done twice until it is answered.
  ///
  /// @param withinMs of patience with all members together
  /// @return false if none answered
  boolean insist(Call call, long withinMs) {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs);
    while (!perform(call)) {
      if (System.nanoTime() > endNs || isStoppedWithin(RETRY_MS)) {
        return false;
      }
    }
    return true;
  }

  /// Closes its connections.
  void disconnect() {
    contacts.values().forEach(Contact::disconnect);
  }

  /// Waits for the request in flight. No other is sent until the same thread calls [#resume].
  void pause() {
    turn.lock();
  }

  void resume() {
    turn.unlock();
  }

  /// Ends it after the request that is under way.
  void stop() {
    stopped.countDown();
  }

  private boolean isStoppedWithin(long ms) {
    try {
      return stopped.await(ms, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /// Says whether the request was acknowledged.
  private boolean perform(Call call) {
    int shard = target.shard(call.routingKey());
    Contact contact = contact(knowsShards ? shard : 0);
    if (!contact.isConnected()) {
      keys.ended(call, Outcome.FAIL);
      return false;
    }
    String node = "n" + contact.member();
    long invokedNs = System.nanoTime();
    recorder.invoke(name, call);
    try {
      String reply = Requests.perform(contact.wire(), call);
      recorder.complete(name, call, Outcome.OK, reply, node);
      keys.acknowledged(call, reply);
      pulse.acknowledged(contact.member(), shard, provesWrite(call), invokedNs);
      return true;
    } catch (Refused e) {
      String text = String.valueOf(e.getMessage());
      recorder.complete(name, call, Outcome.FAIL, text, node);
      keys.ended(call, Outcome.FAIL);
      pulse.notAcknowledged(text);
      noteError(contact, text);
      contact.leave(text);
    } catch (IOException e) {
      String text = e.getClass().getSimpleName() + ": " + e.getMessage();
      recorder.complete(name, call, Outcome.INFO, text, node);
      keys.ended(call, Outcome.INFO);
      if (e instanceof StrangeReplyException) {
        pulse.strange(node + ": " + call + ": " + e.getMessage());
      }
      pulse.notAcknowledged(text);
      if (!(e instanceof SocketTimeoutException)) {
        noteError(contact, text);
      }
      name = recorder.newClient();
      contact.leave(null);
    }
    return false;
  }

  /// A call on a group may change nothing, or change keys of another shard than the routing key's.
  private static boolean provesWrite(Call call) {
    return !READS.contains(call.verb()) && !call.isOnGroup();
  }

  private void noteError(Contact contact, String text) {
    if (!knowsShards) {
      pulse.errorOnNodePort(contact.member(), text);
    }
  }

  private Contact contact(int shard) {
    return contacts.computeIfAbsent(
        shard, _ -> new Contact(ground, target, shard, lane, patienceMs));
  }
}
