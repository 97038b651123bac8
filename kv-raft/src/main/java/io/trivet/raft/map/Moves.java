package io.trivet.raft.map;

import static io.trivet.raft.map.MemberRole.COPY;
import static io.trivet.raft.map.MemberRole.NONE;
import static io.trivet.raft.map.MemberRole.VOTER;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// What each kind of [Move] requires of a shard's intent, and how it changes that.
final class Moves {
  private Moves() {}

  /// The node that gains a role; null if none does.
  static @Nullable NodeId target(Move move) {
    return switch (move) {
      case Move.Copy copy -> copy.to();
      case Move.Voter voter -> voter.to();
      case Move.AddCopy add -> add.node();
      case Move.Primary primary -> primary.node();
      case Move.DropCopy _, Move.Split _ -> null;
    };
  }

  /// The node that gives up a role; null if none does.
  static @Nullable NodeId source(Move move) {
    return switch (move) {
      case Move.Copy copy -> copy.from();
      case Move.Voter voter -> voter.from();
      case Move.DropCopy drop -> drop.node();
      case Move.AddCopy _, Move.Primary _, Move.Split _ -> null;
    };
  }

  /// The nodes that write a new copy.
  static List<NodeId> receivers(MapShard shard, Move move) {
    return switch (move) {
      case Move.Copy copy -> List.of(copy.to());
      case Move.AddCopy add -> List.of(add.node());
      case Move.Split _ -> shard.copies();
      case Move.Voter _, Move.DropCopy _, Move.Primary _ -> List.of();
    };
  }

  /// Whether the wanted members allow the move.
  static boolean applies(MapEdit edit, MapShard shard, Move move) {
    return switch (move) {
      case Move.Copy(_, NodeId from, NodeId to, _) ->
          shard.wantedRole(from) == COPY
              && (shard.wantedRole(to) == VOTER || canReplace(edit, shard, from, to));
      case Move.Voter(_, NodeId from, NodeId to) ->
          shard.wantedRole(from) == VOTER && canReplace(edit, shard, from, to);
      case Move.AddCopy add -> shard.wantedRole(add.node()) == VOTER;
      case Move.DropCopy drop ->
          shard.wantedRole(drop.node()) == COPY && shard.wantedCopies().size() > 1;
      case Move.Primary primary -> shard.wantedRole(primary.node()) == COPY;
      case Move.Split(_, int slot) -> shard.range().first() < slot && slot <= shard.range().last();
    };
  }

  /// Whether an active node can take a member's place with the members still in distinct zones.
  static boolean canReplace(MapEdit edit, MapShard shard, NodeId from, NodeId to) {
    MapNode target = edit.hasNode(to) ? edit.node(to) : null;
    if (target == null || target.isDraining() || from.equals(to)) {
      return false;
    }
    for (MapMember member : shard.placement()) {
      boolean stays = member.wanted() != NONE && !member.node().equals(from);
      if (stays && !edit.node(member.node()).isApartFrom(target)) {
        return false;
      }
    }
    return true;
  }

  /// A shard with the wanted roles that a move gives it.
  ///
  /// @param offsets the port offset of a new member
  static MapShard after(MapShard shard, Move move, ToIntFunction<NodeId> offsets) {
    return switch (move) {
      case Move.Copy(_, NodeId from, NodeId to, _) ->
          want(want(shard, from, shard.wantedRole(to), offsets), to, COPY, offsets);
      case Move.Voter(_, NodeId from, NodeId to) ->
          want(want(shard, from, NONE, offsets), to, VOTER, offsets);
      case Move.AddCopy add -> want(shard, add.node(), COPY, offsets);
      case Move.DropCopy drop -> want(shard, drop.node(), VOTER, offsets);
      case Move.Primary primary -> shard.withPreferred(primary.node());
      case Move.Split _ -> shard;
    };
  }

  /// The same for a plan, in which ports are not assigned yet.
  static MapShard after(MapShard shard, Move move) {
    return after(shard, move, _ -> 0);
  }

  private static MapShard want(
      MapShard shard, NodeId node, MemberRole role, ToIntFunction<NodeId> offsets) {
    List<MapMember> placement = new ArrayList<>(shard.placement());
    placement.replaceAll(member -> member.node().equals(node) ? member.wanting(role) : member);
    if (shard.member(node) == null) {
      placement.add(new MapMember(node, offsets.applyAsInt(node), role, NONE));
    }
    return shard.withPlacement(placement);
  }

  /// Makes a move part of its shard's intent. It applies, and its nodes lack nothing.
  static void start(MapEdit edit, NodeLoads loads, Move move) {
    MapShard shard = edit.shard(move.shard());
    MapShard next = after(shard, move, node -> loads.freeOffset(node, shard.number()));
    if (move instanceof Move.Primary) {
      MapShard.Versions at = next.versions();
      next =
          next.withVersions(
              new MapShard.Versions(at.intent(), at.reported(), at.roster(), edit.version()));
    }
    edit.intend(next);
    List<NodeId> members = next.members();
    edit.releasePorts(port -> port.shard() == shard.number() && members.contains(port.node()));
    loads.changed(shard.placement(), next);
    if (move instanceof Move.Split(_, int firstSlot)) {
      MapShard child = child(edit, loads, shard, firstSlot);
      edit.intend(child);
      loads.changed(List.of(), child);
      loads.reserve(child.number(), child.copies());
    } else {
      loads.reserve(shard.number(), receivers(shard, move));
    }
  }

  private static MapShard child(MapEdit edit, NodeLoads loads, MapShard parent, int firstSlot) {
    int number = edit.lastShard() + 1;
    List<MapMember> placement = new ArrayList<>();
    for (MapMember member : parent.placement()) {
      int offset = loads.freeOffset(member.node(), number);
      placement.add(new MapMember(member.node(), offset, member.wanted(), member.wanted()));
    }
    List<NodeId> primaries = edit.shards().stream().map(MapShard::wantedPrimary).toList();
    NodeId preferred =
        Collections.min(
            parent.copies(),
            Comparator.comparingInt(node -> Collections.frequency(primaries, node)));
    return new MapShard(
        number,
        "",
        List.of(new SlotRange(firstSlot, parent.range().last())),
        MapShard.State.PENDING,
        parent.number(),
        placement,
        preferred,
        MapShard.Versions.FIRST);
  }

  /// Takes back a shard's newest move, unless its source has already given up its role: undoing it
  /// then would be another transfer. A report that is too old to show that only costs the transfer.
  /// A split is asked to abort, and may still complete.
  static void undo(MapEdit edit, Observations seen, Move move) {
    MapShard shard = edit.shard(move.shard());
    ShardStatus status = seen.shard(move.shard());
    NodeId source = source(move);
    MemberRole had = move instanceof Move.Voter ? VOTER : COPY;
    if (status != null && source != null && status.role(source) != had) {
      return;
    }
    switch (move) {
      case Move.Copy(int number, NodeId from, NodeId to, _) ->
          edit.intend(after(shard, new Move.Copy(number, to, from, 0)));
      case Move.Voter(int number, NodeId from, NodeId to) ->
          edit.intend(after(shard, new Move.Voter(number, to, from)));
      case Move.AddCopy(int number, NodeId node, _) ->
          edit.intend(after(shard, new Move.DropCopy(number, node)));
      case Move.DropCopy(int number, NodeId node) ->
          edit.intend(after(shard, new Move.AddCopy(number, node, 0)));
      case Move.Split _ -> cancelSplit(edit, shard);
      case Move.Primary _ -> {}
    }
  }

  /// Asks a shard to abort its split, if it has one.
  static void cancelSplit(MapEdit edit, MapShard parent) {
    MapShard child = edit.childOf(parent.number());
    if (child != null && child.state() == MapShard.State.PENDING) {
      edit.put(child.withState(MapShard.State.CANCELLED)).intend(parent);
    }
  }

  /// The moves that lead from a shard's wanted members to these, with the members in distinct zones
  /// after each one, and one transfer for each new copy.
  static List<Move> towards(
      MapEdit edit, MapShard shard, List<NodeId> copies, List<NodeId> voters, long bytes) {
    List<NodeId> joining = new ArrayList<>(copies);
    joining.addAll(voters);
    List<NodeId> leaving = new ArrayList<>(shard.wanted());
    leaving.removeAll(joining);
    joining.removeAll(shard.wanted());
    List<Move> moves = new ArrayList<>();
    List<Move> afterLosingCopy = new ArrayList<>();
    for (Pair pair : pairs(edit, shard, leaving, joining, copies)) {
      if (shard.wantedRole(pair.from()) == VOTER) {
        moves.add(new Move.Voter(shard.number(), pair.from(), pair.to()));
      } else if (copies.contains(pair.to())) {
        moves.add(new Move.Copy(shard.number(), pair.from(), pair.to(), bytes));
      } else {
        afterLosingCopy.add(new Move.Voter(shard.number(), pair.from(), pair.to()));
      }
    }
    MapShard between = shard;
    for (Move move : moves) {
      between = after(between, move);
    }
    moves.addAll(roleChanges(between, copies, bytes));
    moves.addAll(afterLosingCopy);
    return moves;
  }

  private record Pair(NodeId from, NodeId to) {}

  /// A node must replace the member of its own zone; the others replace one of their role.
  private static List<Pair> pairs(
      MapEdit edit,
      MapShard shard,
      List<NodeId> leaving,
      List<NodeId> joining,
      List<NodeId> copies) {
    List<Pair> candidates = new ArrayList<>();
    leaving.forEach(from -> joining.forEach(to -> candidates.add(new Pair(from, to))));
    candidates.sort(
        Comparator.comparing(
                (Pair pair) -> edit.node(pair.from()).isApartFrom(edit.node(pair.to())))
            .thenComparing(
                pair -> (shard.wantedRole(pair.from()) == COPY) != copies.contains(pair.to())));
    List<Pair> pairs = new ArrayList<>();
    for (Pair pair : candidates) {
      if (pairs.stream().noneMatch(p -> p.from().equals(pair.from()) || p.to().equals(pair.to()))) {
        pairs.add(pair);
      }
    }
    return pairs;
  }

  private static List<Move> roleChanges(MapShard shard, List<NodeId> copies, long bytes) {
    List<NodeId> losing = new ArrayList<>(shard.wantedCopies());
    losing.removeAll(copies);
    List<Move> moves = new ArrayList<>();
    for (NodeId node : copies) {
      if (shard.wantedRole(node) == VOTER) {
        moves.add(
            losing.isEmpty()
                ? new Move.AddCopy(shard.number(), node, bytes)
                : new Move.Copy(shard.number(), losing.removeFirst(), node, bytes));
      }
    }
    losing.forEach(node -> moves.add(new Move.DropCopy(shard.number(), node)));
    return moves;
  }
}
