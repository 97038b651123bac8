package io.trivet.raft.model;

import static io.trivet.raft.model.ValueModel.replaced;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Two sites pass the ownership of a scope back and forth, planned and by force (ADR 0181).
///
/// A request is sent as soon as some command or runner could send it, and can arrive at any later
/// time and any number of times. Each site changes atomically, as in a whole-shard transaction.
///
/// @param epochs no change of owner begins after this many
record SwitchoverModel(Bug bug, int epochs, Interner<State> states)
    implements ValueModel<SwitchoverModel.State> {
  private static final int WRITES = 2;

  /// Each removes one rule of the protocol.
  enum Bug {
    NONE,
    RELEASE_IGNORES_EPOCH,
    OPEN_IGNORES_EPOCH,
    FOLLOW_IGNORES_EPOCH,
    BATCH_IGNORES_EPOCH,
    OPENS_BEFORE_CATCHING_UP,
    OPENS_BEFORE_RELEASE,
    TIMEOUT_REOPENS_SOURCE,
    FOLLOWS_FORCED_OWNER,
    EPOCHS_ARE_COUNTED
  }

  /// Only an owner accepts writes, and only a mirror accepts batches.
  enum Role {
    OWNER,
    RELEASED,
    MIRROR
  }

  /// One period of ownership.
  ///
  /// @param id unique, like a random number
  record Epoch(int id, int previous, boolean isForced) {}

  /// @param position the number of writes in this epoch
  /// @param data one bit for each write
  record Site(Role role, Epoch epoch, int position, int data) {
    Site as(Role next) {
      return new Site(next, epoch, position, data);
    }

    Site with(int write) {
      return new Site(role, epoch, position + 1, data | write);
    }
  }

  /// What a command or a runner asks of a site.
  sealed interface Request {
    /// The receiving site.
    int to();
  }

  private record Release(int to, int epoch) implements Request {}

  private record Open(int to, int epoch, int position) implements Request {}

  private record Follow(int to, Epoch epoch) implements Request {}

  private record Batch(int to, int epoch, int position, int write) implements Request {}

  /// What the checks know, but no site does.
  ///
  /// @param kept the writes whose loss no operator has accepted
  /// @param isDiverged from a forced promotion until a reseed
  record History(int epochs, int writes, int kept, boolean isDiverged) {}

  /// @param sent every request so far
  record State(List<Site> sites, Set<Request> sent, History history) {
    State with(int index, Site site) {
      return new State(replaced(sites, index, site), sent, history);
    }

    State with(History changed) {
      return new State(sites, sent, changed);
    }

    State sending(Request request) {
      Set<Request> all = new HashSet<>(sent);
      return all.add(request) ? new State(sites, all, history) : this;
    }

    List<Site> owners() {
      return sites.stream().filter(site -> site.role == Role.OWNER).toList();
    }
  }

  @Override
  public State initial() {
    Site owner = new Site(Role.OWNER, new Epoch(1, 0, false), 0, 0);
    List<Site> sites = List.of(owner, owner.as(Role.MIRROR));
    return send(new State(sites, Set.of(), new History(1, 0, 0, false)), 0);
  }

  @Override
  public void forEachNext(State state, Sink<State, String> out) {
    Sink<State, String> sending = (next, step, site) -> out.add(send(send(next, 0), 1), step, site);
    for (Request request : state.sent) {
      State next = receive(state, request);
      if (next != null) {
        sending.add(next, request.getClass().getSimpleName(), request.to());
      }
    }
    operate(state, 0, sending);
    operate(state, 1, sending);
  }

  private State send(State state, int from) {
    Site site = state.sites.get(from);
    if (site.role == Role.MIRROR) {
      return state.history.epochs < epochs
          ? state.sending(new Release(1 - from, site.epoch.id))
          : state;
    }
    State next = state;
    if (site.epoch.isForced) {
      next = next.sending(new Release(1 - from, site.epoch.previous));
    }
    if (!site.epoch.isForced || bug == Bug.FOLLOWS_FORCED_OWNER) {
      next = next.sending(new Follow(1 - from, site.epoch));
    }
    if (site.role == Role.RELEASED || bug == Bug.OPENS_BEFORE_RELEASE) {
      next = next.sending(new Open(1 - from, site.epoch.id, site.position));
    }
    return next;
  }

  /// Null if the site refuses the request.
  private @Nullable State receive(State state, Request request) {
    Site site = state.sites.get(request.to());
    return switch (request) {
      case Release(int to, int epoch) ->
          matches(site, Role.OWNER, epoch, Bug.RELEASE_IGNORES_EPOCH)
                  && state.history.epochs <= epochs
              ? state.with(to, site.as(Role.RELEASED))
              : null;
      case Open(int to, int epoch, int position) ->
          matches(site, Role.MIRROR, epoch, Bug.OPEN_IGNORES_EPOCH)
                  && (position == site.position || bug == Bug.OPENS_BEFORE_CATCHING_UP)
              ? open(state, to, false)
              : null;
      case Follow(int to, Epoch epoch) ->
          matches(site, Role.RELEASED, epoch.previous, Bug.FOLLOW_IGNORES_EPOCH)
              ? state.with(to, new Site(Role.MIRROR, epoch, 0, site.data))
              : null;
      case Batch(int to, int epoch, int position, int write) ->
          matches(site, Role.MIRROR, epoch, Bug.BATCH_IGNORES_EPOCH) && position == site.position
              ? state.with(to, site.with(write))
              : null;
    };
  }

  private boolean matches(Site site, Role role, int epoch, Bug ignoresEpoch) {
    return site.role == role && (site.epoch.id == epoch || bug == ignoresEpoch);
  }

  private void operate(State state, int index, Sink<State, String> out) {
    Site site = state.sites.get(index);
    History past = state.history;
    if (site.role == Role.OWNER && past.writes < WRITES) {
      int write = 1 << past.writes;
      History now = new History(past.epochs, past.writes + 1, past.kept | write, past.isDiverged);
      Batch batch = new Batch(1 - index, site.epoch.id, site.position, write);
      out.add(state.with(index, site.with(write)).with(now).sending(batch), "write", index);
    }
    if (site.role == Role.OWNER && past.isDiverged) {
      History now = new History(past.epochs, past.writes, site.data, false);
      out.add(state.with(1 - index, site.as(Role.MIRROR)).with(now), "reseed", 1 - index);
    }
    if (site.role != Role.OWNER && past.epochs < epochs) {
      out.add(open(state, index, true), "force", index);
    }
    if (site.role == Role.RELEASED && bug == Bug.TIMEOUT_REOPENS_SOURCE) {
      out.add(state.with(index, site.as(Role.OWNER)), "time out", index);
    }
  }

  private State open(State state, int index, boolean isForced) {
    Site site = state.sites.get(index);
    History past = state.history;
    int id = 1 + (bug == Bug.EPOCHS_ARE_COUNTED ? site.epoch.id : past.epochs);
    return state
        .with(index, new Site(Role.OWNER, new Epoch(id, site.epoch.id, isForced), 0, site.data))
        .with(new History(past.epochs + 1, past.writes, past.kept, past.isDiverged || isForced));
  }

  @Override
  public @Nullable String brokenIn(State state) {
    Site a = state.sites.getFirst();
    Site b = state.sites.getLast();
    boolean isFollowing =
        (a.role == Role.MIRROR || b.role == Role.MIRROR) && a.epoch.id == b.epoch.id;
    if (isFollowing && a.position == b.position && a.data != b.data) {
      return "M4";
    }
    List<Site> owners = state.owners();
    boolean hasLoss = owners.stream().anyMatch(owner -> owner.data != state.history.kept);
    return !state.history.isDiverged && (owners.size() > 1 || hasLoss) ? "M8" : null;
  }

  @Override
  public List<Goal<State, String>> goals() {
    return List.of(
        new Goal<>(
            "a site accepts writes again",
            state -> !state.owners().isEmpty(),
            Set.of("Batch", "Open", "Follow")));
  }
}
