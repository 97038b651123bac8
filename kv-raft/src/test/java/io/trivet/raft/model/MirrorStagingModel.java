package io.trivet.raft.model;

import static io.trivet.raft.model.ValueModel.appended;
import static io.trivet.raft.model.ValueModel.replaced;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runners and a forced promotion compete for a mirror that splits or changes its rules (ADR 0181).
///
/// Every batch changes all three keys, and a key's value is the source position that it has
/// reached. Each runner has another batch size. A runner may pause forever between any two
/// requests, which stands for crashes and late requests. Sets of keys and shards are bit masks.
///
/// @param runners their number, without the promotion
/// @param end the source's last position
record MirrorStagingModel(Bug bug, int runners, int end, Interner<State> states)
    implements ValueModel<MirrorStagingModel.State> {
  private static final int MOVING_KEY = 0b010;

  /// The actor that promotes. The others are runners, whose index is their batch size.
  private static final int PROMOTER = 0;

  /// Each removes one rule of the protocol.
  enum Bug {
    NONE,
    IGNORES_GENERATION,
    IGNORES_KEYS_OF_REQUEST,
    COMPLETES_PARTIAL_BATCH,
    STAGES_WITHOUT_RESOLVING,
    ACKNOWLEDGES_FIRST_REPLY,
    CHILD_DROPS_PART,
    HALVES_APPLY_WHOLE_PART,
    RULES_CHANGE_WITH_STORED_PARTS,
    PROMOTION_LEAVES_LINK_OPEN
  }

  /// The request that an actor is sending to all shards.
  enum Phase {
    IDLE,
    CLAIM,
    RESOLVE,
    STAGE,
    PROMOTED
  }

  /// One shard's share of the batch between two source positions.
  record Part(int from, int to, int keys) {}

  /// @param applied the position after the last applied part
  record Shard(int keys, int generation, int applied, @Nullable Part stored) {
    Shard withKeys(int owned) {
      return new Shard(owned, generation, applied, stored);
    }

    Shard storing(@Nullable Part part) {
      return new Shard(keys, generation, applied, part);
    }
  }

  /// @param layout the keys of each shard when the actor started
  /// @param replied the shards that have answered the current request
  record Client(Phase phase, List<Integer> layout, int replied, int position) {}

  /// @param isMisapplied a part has met a key at another position than its first
  record Mirror(List<Shard> shards, List<Integer> values, boolean isMisapplied) {
    Mirror with(int index, Shard shard) {
      return new Mirror(replaced(shards, index, shard), values, isMisapplied);
    }

    List<Integer> layout() {
      return shards.stream().map(Shard::keys).toList();
    }
  }

  /// @param acknowledged the source may have pruned its WAL up to here
  record State(Mirror mirror, List<Client> clients, int acknowledged) {
    State with(Mirror changed) {
      return new State(changed, clients, acknowledged);
    }

    State with(int actor, Client client) {
      return new State(mirror, replaced(clients, actor, client), acknowledged);
    }

    boolean isPromoted() {
      return clients.get(PROMOTER).phase == Phase.PROMOTED;
    }
  }

  @Override
  public State initial() {
    List<Shard> shards = List.of(new Shard(0b011, 0, 0, null), new Shard(0b100, 0, 0, null));
    Client idle = new Client(Phase.IDLE, List.of(), 0, 0);
    return new State(
        new Mirror(shards, List.of(0, 0, 0), false), Collections.nCopies(runners + 1, idle), 0);
  }

  @Override
  public void forEachNext(State state, Sink<State, String> out) {
    List<Integer> layout = state.mirror.layout();
    for (int actor = 0; actor <= runners; actor++) {
      Client client = state.clients.get(actor);
      String step = actor == PROMOTER ? "promote" : "run";
      boolean retries = actor == PROMOTER && !state.isPromoted() && !client.layout.equals(layout);
      if (client.phase == Phase.IDLE || retries) {
        out.add(state.with(actor, new Client(Phase.CLAIM, layout, 0, 0)), step, actor);
      }
      for (int index = 0; index < client.layout.size(); index++) {
        if ((client.replied & (1 << index)) == 0 && accepts(state, actor, index)) {
          out.add(request(state, actor, index), step, actor);
        }
      }
    }
    if ((layout.getFirst() & MOVING_KEY) != 0) {
      moveKey(state, out);
    }
  }

  private boolean accepts(State state, int actor, int index) {
    Shard shard = state.mirror.shards.get(index);
    int assumedKeys = state.clients.get(actor).layout.get(index);
    return (generationOf(actor) >= shard.generation || bug == Bug.IGNORES_GENERATION)
        && (assumedKeys == shard.keys || bug == Bug.IGNORES_KEYS_OF_REQUEST);
  }

  /// A promotion closes the link, so no runner's generation is higher.
  private int generationOf(int actor) {
    return actor == PROMOTER && bug != Bug.PROMOTION_LEAVES_LINK_OPEN ? runners + 1 : actor;
  }

  private State request(State state, int actor, int index) {
    Client client = state.clients.get(actor);
    return switch (client.phase) {
      case CLAIM -> claim(state, actor, index);
      case RESOLVE -> {
        State next = state.with(resolve(state.mirror, index, client.position));
        yield replied(next, actor, index, client.position);
      }
      case STAGE -> client.position < end ? stage(state, actor, index) : state;
      case IDLE, PROMOTED -> state;
    };
  }

  private State claim(State state, int actor, int index) {
    Client client = state.clients.get(actor);
    Shard shard = state.mirror.shards.get(index);
    int newest = shard.stored == null ? shard.applied : shard.stored.to;
    int common =
        bug == Bug.COMPLETES_PARTIAL_BATCH
            ? Math.max(client.position, newest)
            : Math.min(client.position, newest);
    Shard claimed = new Shard(shard.keys, generationOf(actor), shard.applied, shard.stored);
    State next = state.with(state.mirror.with(index, claimed));
    return replied(next, actor, index, client.replied == 0 ? newest : common);
  }

  private State stage(State state, int actor, int index) {
    Client client = state.clients.get(actor);
    Part part = new Part(client.position, client.position + actor, client.layout.get(index));
    Mirror mirror = resolve(state.mirror, index, client.position);
    boolean isLast = Integer.bitCount(client.replied) + 1 == client.layout.size();
    boolean acknowledges = isLast || bug == Bug.ACKNOWLEDGES_FIRST_REPLY;
    State next =
        new State(
            mirror.with(index, mirror.shards.get(index).storing(part)),
            state.clients,
            Math.max(state.acknowledged, acknowledges ? part.to : 0));
    return replied(next, actor, index, isLast ? part.to : client.position);
  }

  /// Applies the stored part if every shard has reached its end, and otherwise discards it.
  private Mirror resolve(Mirror mirror, int index, int common) {
    Shard shard = mirror.shards.get(index);
    Part part = shard.stored;
    if (part == null || part.to > common) {
      return mirror.with(index, shard.storing(null));
    }
    int keys = bug == Bug.HALVES_APPLY_WHOLE_PART ? part.keys : part.keys & shard.keys;
    List<Integer> values = mirror.values;
    boolean isMisapplied = false;
    for (int key = 0; key < values.size(); key++) {
      if ((keys & (1 << key)) != 0) {
        isMisapplied |= values.get(key) != part.from;
        values = replaced(values, key, part.to);
      }
    }
    return new Mirror(mirror.shards, values, isMisapplied)
        .with(index, new Shard(shard.keys, shard.generation, part.to, null));
  }

  private State replied(State state, int actor, int index, int position) {
    Client client = state.clients.get(actor);
    int replied = client.replied | (1 << index);
    if (Integer.bitCount(replied) < client.layout.size()) {
      return state.with(actor, new Client(client.phase, client.layout, replied, position));
    }
    boolean resolves = actor == PROMOTER || bug != Bug.STAGES_WITHOUT_RESOLVING;
    Phase last = actor == PROMOTER ? Phase.PROMOTED : Phase.STAGE;
    Phase phase = client.phase == Phase.CLAIM && resolves ? Phase.RESOLVE : last;
    return state.with(actor, new Client(phase, client.layout, 0, position));
  }

  private void moveKey(State state, Sink<State, String> out) {
    Shard parent = state.mirror.shards.getFirst();
    Mirror rest = state.mirror.with(0, parent.withKeys(parent.keys & ~MOVING_KEY));
    Shard clone = bug == Bug.CHILD_DROPS_PART ? parent.storing(null) : parent;
    List<Shard> halves = appended(rest.shards, clone.withKeys(MOVING_KEY));
    out.add(state.with(new Mirror(halves, rest.values, false)), "split", 0);
    if (rest.shards.stream().allMatch(shard -> shard.stored == null)
        || bug == Bug.RULES_CHANGE_WITH_STORED_PARTS) {
      Shard other = rest.shards.get(1);
      out.add(state.with(rest.with(1, other.withKeys(other.keys | MOVING_KEY))), "change rules", 0);
    }
  }

  @Override
  public @Nullable String brokenIn(State state) {
    if (state.mirror.isMisapplied) {
      return "M3";
    }
    if (!state.isPromoted()) {
      return null;
    }
    int reported = state.clients.get(PROMOTER).position;
    if (state.mirror.values.stream().anyMatch(value -> value != reported)) {
      return "M6";
    }
    return reported < state.acknowledged ? "M5" : null;
  }

  @Override
  public List<Goal<State, String>> goals() {
    return List.of(new Goal<>("promotion needs no runner", State::isPromoted, Set.of("promote")));
  }
}
