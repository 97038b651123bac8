package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.history.HistoryRecorder;
import io.trivet.it.history.Outcome;
import io.trivet.it.history.Verb;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/// One client: sends requests to whichever member serves, and records each in the history. On the
/// node ports of a cluster it also sends pipelines, whose calls the history treats as concurrent.
///
/// It asks a member's own port for everything, or as a client of Redis Cluster does each shard on
/// the shard's port. After an unknown outcome it takes a new name in the history. It never sends a
/// request twice.
///
/// Threads: one, its own; stop(), pause() and resume() any.
final class LoggedClient implements Runnable {
  private static final long PACE_MS = 2;
  private static final long RETRY_MS = 10;
  private static final int PIPELINE_ONE_IN = 5;
  private static final int LONGEST_PIPELINE = 4;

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

  /// Its names in the history, one for each place in a pipeline.
  private final int[] names;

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
    this.names = IntStream.generate(recorder::newClient).limit(LONGEST_PIPELINE).toArray();
  }

  @Override
  public void run() {
    ground.enterAsClient();
    boolean isServed = true;
    while (!isStoppedWithin(isServed ? PACE_MS : RETRY_MS)) {
      turn.lock();
      try {
        isServed = perform(nextCalls());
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
    while (!perform(List.of(call))) {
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

  private List<Call> nextCalls() {
    boolean isPipeline =
        !knowsShards && target.shards().size() > 1 && random.nextInt(PIPELINE_ONE_IN) == 0;
    return isPipeline
        ? keys.nextPipeline(lane, random.nextInt(2, LONGEST_PIPELINE + 1), random)
        : List.of(keys.next(lane, knowsShards, random));
  }

  /// Sends one call, or several as a pipeline. Says whether all were acknowledged.
  private boolean perform(List<Call> calls) {
    int shard = target.shard(calls.getFirst().routingKey());
    Contact contact = contact(knowsShards ? shard : 0);
    if (!contact.isConnected()) {
      calls.forEach(call -> keys.ended(call, Outcome.FAIL));
      return false;
    }
    String node = "n" + contact.member();
    long invokedNs = System.nanoTime();
    for (int i = 0; i < calls.size(); i++) {
      recorder.invoke(names[i], calls.get(i));
    }
    IOException broken = null;
    String failure = null;
    for (int i = 0; i < calls.size(); i++) {
      Call call = calls.get(i);
      try {
        if (broken != null) {
          throw broken;
        }
        String reply = reply(contact.wire(), calls, i);
        recorder.complete(names[i], call, Outcome.OK, reply, node);
        keys.acknowledged(call, reply);
        pulse.acknowledged(contact.member(), shard, provesWrite(call), invokedNs);
      } catch (Refused e) {
        failure = String.valueOf(e.getMessage());
        recordFailure(names[i], call, Outcome.FAIL, failure, node);
        noteError(contact, failure);
      } catch (IOException e) {
        failure = e.getClass().getSimpleName() + ": " + e.getMessage();
        recordFailure(names[i], call, Outcome.INFO, failure, node);
        if (e instanceof StrangeReplyException && broken == null) {
          pulse.strange(node + ": " + call + ": " + e.getMessage());
        }
        if (!(e instanceof SocketTimeoutException)) {
          noteError(contact, failure);
        }
        names[i] = recorder.newClient();
        broken = Requests.isInDoubt(e) ? null : e;
      }
    }
    if (failure != null) {
      contact.leave(failure);
    }
    return failure == null;
  }

  /// The reply to one of the calls. The first call sends them all.
  private static String reply(Wire wire, List<Call> calls, int index) throws IOException, Refused {
    if (calls.size() == 1) {
      return Requests.perform(wire, calls.getFirst());
    }
    if (index == 0) {
      for (Call call : calls) {
        new GroupRequests(wire, call).send();
      }
      wire.flush();
    }
    return new GroupRequests(wire, calls.get(index)).receive();
  }

  private void recordFailure(int name, Call call, Outcome outcome, String text, String node) {
    recorder.complete(name, call, outcome, text, node);
    keys.ended(call, outcome);
    pulse.notAcknowledged(text);
  }

  /// A call on a group may change nothing, or change keys of another shard than the routing key's.
  static boolean provesWrite(Call call) {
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
