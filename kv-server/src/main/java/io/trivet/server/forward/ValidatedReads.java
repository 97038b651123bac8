package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.NodeId;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPartition;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.CommandObserver;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.route.NearbyReads;
import io.trivet.server.session.Session;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a client's MGET, EXISTS or TOUCH across shards without reservations (T15, ADR 0163).
///
/// Each shard returns its part with the versions of its keys. When all have answered, each returns
/// the versions again. After a difference or an error, the request is routed again and becomes a
/// transaction. With `read-from nearest`, a first try uses standbys (ADR 0183).
///
/// Threads: the client's event loop. The client has nothing else in flight.
final class ValidatedReads {
  private static final int MAX_KEYS = 1024;
  private static final int MAX_REQUEST_BYTES = 64 << 10;
  private static final int MAX_BACKOFF_READS = 64;

  private final Client client;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private final StandbyRequests standbys;

  /// How many more reads become transactions, including the one that has failed.
  private int readsToSkip;

  /// Doubles with each failure, so that contended or large values are rarely read twice.
  private int backoffReads = 1;

  ValidatedReads(Client client, LaneLoop lanes, PendingRequests pending, StandbyRequests standbys) {
    this.client = client;
    this.lanes = lanes;
    this.pending = pending;
    this.standbys = standbys;
  }

  /// Starts a well-formed request; returns false if it needs a transaction.
  ///
  /// @param isWatching whether the client has forwarded a WATCH
  boolean start(CommandSpec spec, Request request, CommandObserver observer, boolean isWatching) {
    ClusterFacts facts = lanes.cluster().facts();
    boolean isNearby =
        !isWatching && NearbyReads.applyTo(client.session(), spec) && standbys.admits(request);
    if (!isSmallRead(spec, request)
        || !(isNearby || isPlainClient())
        || observer.isMonitored() // it would see a failed read twice
        || !pending.allowsFlags()
        || !facts.coversAllSlots()) {
      return false;
    }
    if (readsToSkip > 0) {
      readsToSkip--;
      return false;
    }
    return new Read(spec, request.copy(), facts, observer, isNearby).start();
  }

  private static boolean isSmallRead(CommandSpec spec, Request request) {
    return spec.has(CommandFlag.READONLY)
        && spec.isDivisible(request)
        && request.count() <= 1 + MAX_KEYS
        && request.extentBytes() <= MAX_REQUEST_BYTES;
  }

  /// A pipeline is faster as one transaction than with two round trips for each request.
  private boolean isPlainClient() {
    Session session = client.session();
    return session.isOnOwnPort() && session.tracker() == null && client.requestsBehind(1) == null;
  }

  /// One request. It owns the replies of the first round until it ends.
  private final class Read {
    private final CommandSpec spec;
    private final Request request;
    private final CommandObserver observer;
    private final KeyPartition parts;
    private final ShardFacts[] shards;
    private final Lane[] partLanes;
    private final @Nullable WholeReply[] results;
    private final @Nullable Bytes[] versions;
    private final long startedNs = lanes.nowNs();
    private boolean usesStandbys;
    private int lostStandbyConnections;
    private int awaited;
    private boolean hasEnded;

    Read(
        CommandSpec spec,
        Request request,
        ClusterFacts facts,
        CommandObserver observer,
        boolean isNearby) {
      this.spec = spec;
      this.request = request;
      this.observer = observer;
      this.parts = Gathering.partition(spec, request, facts);
      this.shards = new ShardFacts[parts.shards().size()];
      Arrays.setAll(shards, i -> Objects.requireNonNull(facts.shard(parts.shards().get(i))));
      this.results = new WholeReply[shards.length];
      this.versions = new Bytes[shards.length];
      this.partLanes = new Lane[shards.length];
      for (int i = 0; i < shards.length; i++) {
        NodeId standby =
            isNearby ? NearbyReads.standby(shards[i], facts, lanes.cluster().self()) : null;
        partLanes[i] =
            standby == null ? pending.lane(shards[i]) : standbys.lane(shards[i], standby);
        usesStandbys |= standby != null;
      }
    }

    /// A standby that has restarted between the rounds has forgotten the versions of deletions.
    private int countLostStandbyConnections() {
      return usesStandbys ? Stream.of(partLanes).mapToInt(Lane::lostConnections).sum() : 0;
    }

    /// A transaction waits for a missing primary itself, and names the shard in its error.
    boolean start() {
      for (ShardFacts shard : shards) {
        if (!shard.isServed()) {
          return false;
        }
      }
      if (!usesStandbys && !isPlainClient()) {
        return false;
      }
      lostStandbyConnections = countLostStandbyConnections();
      send(SettingsPrefix.WITH_VERSIONS);
      return true;
    }

    private void send(int round) {
      awaited = shards.length;
      try {
        for (int i = 0; i < shards.length; i++) {
          int part = i;
          Consumer<WholeReply> answered = reply -> receive(round, part, reply);
          if (partLanes[i].target() instanceof Target.Standby) {
            standbys.send(partLanes[i], parts.requests().get(i), round, answered);
          } else {
            pending.read(partLanes[i], parts.requests().get(i), round, answered);
          }
        }
      } catch (OutOfMemoryError e) {
        release(); // the client is closed
        throw e;
      }
    }

    private void receive(int round, int part, WholeReply reply) {
      if (hasEnded) {
        reply.release();
        return;
      }
      boolean isFirstRound = round == SettingsPrefix.WITH_VERSIONS;
      Bytes received = readVersions(reply);
      if (isFirstRound) {
        results[part] = reply;
      } else {
        reply.release();
      }
      boolean isValid = isFirstRound || Objects.equals(received, versions[part]);
      versions[part] = isValid ? received : null;
      if (--awaited > 0) {
        return;
      }
      if (Arrays.asList(versions).contains(null)
          || lostStandbyConnections != countLostStandbyConnections()) {
        fallBack();
      } else if (isFirstRound) {
        send(SettingsPrefix.ONLY_VERSIONS);
      } else {
        complete();
      }
    }

    private static @Nullable Bytes readVersions(WholeReply reply) {
      return reply.isArray() && reply.number() > 0 ? reply.bulk() : null;
    }

    private void complete() {
      List<WholeReply> all = Arrays.asList(results);
      int bytes = 0;
      for (WholeReply result : all) {
        bytes += result.bytes().readableBytes();
      }
      ByteBuf out;
      try {
        out = lanes.buffer(bytes);
      } catch (OutOfMemoryError e) {
        BufferShortage.require(e);
        fallBack();
        return;
      }
      new EncodedMerge(spec).write(all, parts.order(), out);
      release();
      backoffReads = Math.max(1, backoffReads / 2);
      record(out.readableBytes());
      pending.answer(out);
    }

    private void record(int replyBytes) {
      Session session = client.session();
      observer.ended(spec, session, request, lanes.nowNs() - startedNs, false);
      observer.answered(spec, session, request, replyBytes);
      lanes
          .cluster()
          .runningShards()
          .monitor()
          .countValidatedRead(request.words(1, request.count()), session.server().clock().wallMs());
    }

    private void fallBack() {
      release();
      if (usesStandbys) {
        standbys.decline(request);
        return;
      }
      readsToSkip = backoffReads;
      backoffReads = Math.min(2 * backoffReads, MAX_BACKOFF_READS);
      pending.routeAgain(request);
    }

    private void release() {
      hasEnded = true;
      for (WholeReply result : results) {
        if (result != null) {
          result.release();
        }
      }
    }
  }
}
