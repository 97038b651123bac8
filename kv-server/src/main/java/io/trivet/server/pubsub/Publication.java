package io.trivet.server.pubsub;

import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A message on its way: who listened when it was published, and what each gets.
///
/// Threads: made and delivered by the publisher's.
public final class Publication {

  private record Delivery(Subscriber subscriber, Message message) {}

  /// Found nobody.
  static final Publication TO_NOBODY =
      new Publication(new Transit(), ChannelKind.CHANNEL, Bytes.EMPTY, Bytes.EMPTY);

  /// What one takes of the heap, with its place in a list.
  private static final int DELIVERY_BYTES = 32;

  /// What the message for a pattern takes of the heap besides its head, about.
  private static final int PATTERN_BYTES = 48;

  private final Transit transit;
  private final ChannelKind kind;
  private final Bytes channel;
  private final Bytes payload;
  private final List<Delivery> deliveries = new ArrayList<>(0);
  private @Nullable Runnable relay;
  private @Nullable Message byName; // null until there is a subscriber on this node
  private long messageBytes;

  Publication(Transit transit, ChannelKind kind, Bytes channel, Bytes payload) {
    this.transit = transit;
    this.kind = kind;
    this.channel = channel;
    this.payload = payload;
    this.messageBytes = (long) Transit.MESSAGE_BYTES + channel.length() + payload.length();
  }

  /// Adds the subscribers of the channel.
  void add(Set<Subscriber> subscribers) {
    addDeliveries(subscribers, byName());
  }

  /// Adds the subscribers of a pattern that matches the channel.
  void add(Set<Subscriber> subscribers, Bytes pattern) {
    Message message = byName().forPattern(pattern);
    messageBytes += PATTERN_BYTES + message.head().length;
    addDeliveries(subscribers, message);
  }

  private Message byName() {
    if (byName == null) {
      byName = Message.ofChannel(kind, channel, payload);
      messageBytes += byName.body().length;
    }
    return byName;
  }

  private void addDeliveries(Set<Subscriber> subscribers, Message message) {
    for (Subscriber each : subscribers) {
      if (each.mayHear(message)) {
        deliveries.add(new Delivery(each, message));
      }
    }
  }

  /// What it takes of the heap, about.
  public long heapBytes() {
    return messageBytes + (long) count() * DELIVERY_BYTES;
  }

  /// Takes the message to other nodes when it is delivered.
  void relay(Runnable others) {
    relay = others;
  }

  /// Leaves other nodes out.
  public void keep() {
    relay = null;
  }

  /// Leaves those out who do not hear the keyspace events of a shard.
  void keepTo(int shard) {
    deliveries.removeIf(delivery -> !hears(delivery.subscriber(), shard));
  }

  /// Whether a subscriber hears the keyspace events of a shard.
  static boolean hears(Subscriber subscriber, int shard) {
    int heard = subscriber.heardShard();
    return heard == Subscriber.ALL_SHARDS || heard == shard;
  }

  /// Whether there is anybody to tell, here or on other nodes.
  public boolean isWanted() {
    return count() > 0 || relay != null;
  }

  /// How many messages there are on this node: a client that listens by a channel and by a pattern
  /// gets two.
  public int count() {
    return deliveries.size();
  }

  /// Hands the messages over: at once to subscribers of `current`, the loop that calls, and to each
  /// other loop in one piece. Never waits.
  ///
  /// @param sequence what has to be committed before anybody may see it
  public void deliver(Executor current, long sequence) {
    Runnable toOthers = relay;
    if (toOthers != null) {
      toOthers.run();
    }
    Map<Executor, List<Delivery>> others = new LinkedHashMap<>();
    for (Delivery delivery : deliveries) {
      Executor loop = delivery.subscriber().loop();
      if (loop.equals(current)) {
        delivery.subscriber().receive(delivery.message(), sequence);
      } else {
        others.computeIfAbsent(loop, _ -> new ArrayList<>()).add(delivery);
      }
    }
    others.forEach((loop, all) -> transit.hand(loop, heapBytes(), () -> handOver(all, sequence)));
  }

  /// Like [#deliver], from any thread: each subscriber gets what is posted in the order of that.
  void post(long sequence) {
    Runnable toOthers = relay;
    if (toOthers != null) {
      toOthers.run();
    }
    deliveries.forEach(delivery -> delivery.subscriber().post(delivery.message(), sequence));
  }

  private static void handOver(List<Delivery> deliveries, long sequence) {
    for (Delivery delivery : deliveries) {
      delivery.subscriber().receive(delivery.message(), sequence);
    }
  }
}
