package io.trivet.server.link.runner;

import static io.trivet.server.link.LinkRole.FOLLOWER;
import static io.trivet.server.link.LinkRole.MOVED;
import static io.trivet.server.link.LinkRole.OPENING;
import static io.trivet.server.link.LinkRole.OWNER;
import static io.trivet.server.link.LinkRole.RELEASED;
import static io.trivet.server.link.LinkRole.SEEDING;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.LinkState.Epoch;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.storage.key.KeyScope;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Changes the roles of a link's two ends (M8).
///
/// ```
///  source:  OWNER -> RELEASED ------------------------> FOLLOWER
///  target:  FOLLOWER ---------> OPENING -> OWNER
/// ```
///
/// Shards change one by one, and each step begins when all have made the previous one. The records
/// show how far a change has come, so any runner can complete it.
public final class Ownership {

  private Ownership() {}

  /// Starts an epoch whose target must be seeded.
  public static void register(SiteLink source, LinkTarget target, LinkDefinition definition)
      throws IOException {
    Epoch epoch = new Epoch(source.site().newId(), 0, false);
    source.update(_ -> LinkState.begin(definition, OWNER, epoch, SourcePosition.NONE));
    SourcePosition start =
        definition.feed().isSeeded() ? SourcePosition.NONE : source.known().marks();
    target.update(_ ->
        LinkState.begin(
            definition, definition.feed().isSeeded() ? SEEDING : FOLLOWER, epoch, start));
  }

  /// Fences other runners, and returns where this one continues. The target is then seeding or
  /// following on all shards.
  public static Change.Restart claim(SiteLink source, LinkTarget target, long runner)
      throws IOException {
    if (hasMovedTo(source.known(), target.known())) {
      adoptSource(source, target);
    }
    requireLinked(source, target);
    LinkRole role = target.known().any(FOLLOWER) ? FOLLOWER : SEEDING;
    target.update(state -> state.withRole(role).withRunner(runner));
    return target.resolve();
  }

  private static void requireLinked(SiteLink source, LinkTarget target) throws BrokenLinkException {
    LinkSurvey from = source.known();
    LinkSurvey to = target.known();
    if (to.any(LinkRole.DIVERGED)) {
      throw new BrokenLinkException(to.state().problem());
    }
    if (from.any(OWNER) && to.any(OWNER)) {
      throw new BrokenLinkException(
          "both sites accept writes. Choose the one whose data counts, and run kv mirror reseed from there");
    }
    if (!from.all(OWNER, RELEASED, MOVED)) {
      throw new BrokenLinkException(
          source.name() + " is not the link's source. See kv mirror status");
    }
    if (!to.all(SEEDING, FOLLOWER) || to.state().epoch().id() != from.state().epoch().id()) {
      throw BrokenLinkException.needsReseed(
          target.name()
              + (to.exists()
                  ? " follows another history of the link"
                  : " has no position of the link"));
    }
  }

  /// Whether the failover of another link has given this one a new source, which the target does
  /// not follow yet.
  private static boolean hasMovedTo(LinkSurvey source, LinkSurvey target) {
    Epoch next = source.state().epoch();
    return source.all(OWNER)
        && !next.isForced()
        && target.states().anyMatch(state -> state.epoch().id() == next.predecessor())
        && target
            .states()
            .allMatch(state ->
                state.role() == FOLLOWER
                    && (state.epoch().id() == next.predecessor() || state.epoch().equals(next)));
  }

  private static void adoptSource(SiteLink source, LinkTarget target) throws IOException {
    LinkState next = source.known().state();
    if (target.known().all(FOLLOWER)) {
      if (!target.known().newestComplete().position().includes(next.base())) {
        throw new BrokenLinkException(
            "the target lacks changes of the previous owner. First run the link with --from that site and the same --to, or reseed it");
      }
      target.update(state -> state);
      target.resolve();
    }
    follow(target, source.known());
  }

  private static void follow(LinkEnd follower, LinkSurvey owner) throws IOException {
    LinkState state =
        LinkState.begin(owner.state().definition(), FOLLOWER, owner.state().epoch(), owner.marks());
    follower.update(_ -> state);
  }

  /// Stops the scope's writes at the source for good, and returns where they end. Its other links
  /// get no further changes of those keys.
  public static SourcePosition release(SiteLink source) throws IOException {
    LinkState link = source.known().state();
    long mark = ~link.epoch().id();
    if (!source.known().any(RELEASED) && !source.overlapping(link.scope()).isEmpty()) {
      source.updateFirst(
          state -> state.withRole(RELEASED).withMark(mark)); // decides between two failovers
    }
    if (!source.known().all(RELEASED)) {
      source.update(state -> state.withRole(RELEASED).withMark(mark));
    }
    for (String name : namesOf(source.overlapping(link.scope()), other -> other.role() == OWNER)) {
      new SiteLink(source.site(), name)
          .update(state -> state.role() == OWNER ? state.withRole(MOVED).withMark(mark) : state);
      source.refresh();
    }
    return source.known().marks();
  }

  private static List<String> namesOf(List<LinkState> states, Predicate<LinkState> isWanted) {
    return states.stream().filter(isWanted).map(LinkState::name).distinct().toList();
  }

  /// Makes a claimed and following target the owner, without loss.
  public static void switchOver(SiteLink source, LinkTarget target, Delivery delivery)
      throws IOException {
    delivery.deliverThrough(release(source));
    close(target, source.site().newId(), false);
    complete(source, target);
  }

  /// The first step of a forced promotion: completes the last whole batch, and refuses all later
  /// ones. [#open] follows.
  ///
  /// @param epoch a new random id
  public static void closeByForce(LinkTarget target, long epoch) throws IOException {
    if (target.known().any(OPENING) || target.known().all(OWNER)) {
      closeRemainingShards(target);
      return;
    }
    requirePromotable(target);
    if (target.known().all(SEEDING, FOLLOWER)) {
      target.update(state -> state.withRunner(epoch));
      target.resolve();
    }
    close(target, epoch, true);
  }

  /// An unfinished seed or change cannot be promoted (M6).
  public static void requirePromotable(LinkTarget target) throws BrokenLinkException {
    LinkSurvey shards = target.known();
    boolean isSeeded =
        !shards.any(SEEDING) || (shards.all(SEEDING, FOLLOWER) && shards.any(FOLLOWER));
    if (!isSeeded
        || target.hasPartialChange()
        || shards.any(LinkRole.NONE)
        || shards.any(MOVED)
        || shards.any(LinkRole.DIVERGED)) {
      throw new BrokenLinkException(
          target.name()
              + " has no complete copy of the link's data, so it cannot be promoted. kv mirror remove makes it writable as it is");
    }
  }

  private static void close(LinkTarget target, long epoch, boolean isForced) throws IOException {
    LinkState last =
        target
            .known()
            .states()
            .filter(state -> state.role() == FOLLOWER)
            .findFirst()
            .orElse(target.known().state());
    SourcePosition reached = target.known().newestComplete().position();
    LinkState next =
        LinkState.begin(
                last.definition(), OPENING, new Epoch(epoch, last.epoch().id(), isForced), reached)
            .withRunner(last.runner());
    target.update(_ -> next);
  }

  /// No shard opens before all have marked their WALs, so the reverse link sees whole transactions.
  private static void closeRemainingShards(LinkTarget target) throws IOException {
    if (!target.known().all(OPENING, OWNER)) {
      LinkState next =
          target
              .known()
              .states()
              .filter(state -> state.role() == OPENING)
              .findFirst()
              .orElseThrow();
      target.update(_ -> next);
    }
  }

  /// Lets a closed target accept writes.
  public static void open(LinkTarget target) throws IOException {
    closeRemainingShards(target);
    if (!target.known().any(OWNER)) {
      target.prepareForWrites();
    }
    if (!target.known().all(OWNER)) {
      target.update(state -> state.withRole(OWNER).withRunner(0));
    }
  }

  /// The epoch that one end has begun after that of the other, which does not follow it yet; or
  /// null.
  public static @Nullable Epoch successor(LinkSurvey former, LinkSurvey next) {
    return next.states()
        .filter(state -> state.role() == OPENING || state.role() == OWNER)
        .map(LinkState::epoch)
        .filter(epoch ->
            former
                .states()
                .anyMatch(
                    state -> state.role().isSource() && state.epoch().id() == epoch.predecessor()))
        .findFirst()
        .orElse(null);
  }

  /// Whether the second of two Trivet sites is the source, or the former owner during a change.
  public static boolean isReversed(LinkSurvey first, LinkSurvey second) {
    return successor(first, second) == null
        && (successor(second, first) != null
            || (second.all(OWNER, RELEASED, MOVED) && !first.all(OWNER, RELEASED, MOVED)));
  }

  /// Completes the change to a [#successor]. After a forced one, the former owner stays read-only
  /// until it is reseeded.
  public static void complete(SiteLink former, LinkTarget next) throws IOException {
    if (former.known().any(OWNER)) {
      former.refresh(); // it may have been read during the release
    }
    Epoch epoch = successor(former.known(), next.known());
    if (epoch == null) {
      throw new IOException("the link has changed at " + former.name());
    }
    if (!epoch.isForced()
        && former.known().any(OWNER)) { // it was released before the other site opened
      Epoch unrelated = new Epoch(former.site().newId(), 0, false);
      former.update(
          state -> LinkState.begin(state.definition(), RELEASED, unrelated, SourcePosition.NONE));
      throw BrokenLinkException.needsReseed(
          former.name() + " was restored from before the failover, and is read-only now");
    }
    if (epoch.isForced() && former.known().all(OWNER, RELEASED)) {
      release(former);
    }
    if (!epoch.isForced() && next instanceof MirrorTarget mirror) {
      if (!next.known().any(OWNER)) {
        closeRemainingShards(next);
        moveOtherLinks(former, mirror.link().site(), epoch);
      }
      open(next);
      follow(former, next.known());
    } else {
      open(next);
      former.sendToAll(_ ->
          new LinkRequest.Ack(
              former.known().state().name(),
              epoch.predecessor(),
              epoch.isForced() ? 0 : Long.MAX_VALUE,
              next.known().state().base().timeMs(),
              0,
              LinkReport.WalEnd.NONE));
      former.site().receiveAll();
    }
  }

  private static void moveOtherLinks(SiteLink former, LinkSite next, Epoch epoch)
      throws IOException {
    KeyScope scope = former.known().state().scope();
    for (String name :
        namesOf(
            former.overlapping(scope),
            other -> other.mark() == ~epoch.predecessor() && scope.contains(other.scope()))) {
      LinkSurvey moved = new SiteLink(former.site(), name).known();
      SiteLink arriving = new SiteLink(next, name);
      long before = moved.state().epoch().id();
      Epoch after = new Epoch(before ^ epoch.id(), before, false);
      if (moved.all(MOVED)
          && arriving
              .known()
              .states()
              .allMatch(state ->
                  state.role() == LinkRole.NONE
                      || state.role() == MOVED
                      || state.epoch().equals(after))) {
        LinkState state = LinkState.begin(moved.state().definition(), OWNER, after, moved.marks());
        arriving.update(_ -> state);
      }
    }
  }
}
