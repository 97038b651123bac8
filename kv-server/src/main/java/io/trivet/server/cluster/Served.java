package io.trivet.server.cluster;

import io.trivet.storage.key.PlacementRules;
import java.util.List;

/// What a node serves to clients.
///
/// @param tenures one for each shard whose primary it is
/// @param copies numbers of the shards whose standby it is, if that can be read
/// @param wanted numbers of the shards whose primary it asks for, as their preferred node. Empty
///   below peer version 3
/// @param splitOff numbers of the children that it knows to own their slots, since the parent has
///   committed the split. Empty below peer version 3
/// @param rules the newest placement rules with which one of its primaries has begun its epoch
public record Served(
    List<Tenure> tenures,
    List<Integer> copies,
    List<Integer> wanted,
    List<Integer> splitOff,
    PlacementRules rules) {
  public Served {
    tenures = List.copyOf(tenures);
    copies = List.copyOf(copies);
    wanted = List.copyOf(wanted);
    splitOff = List.copyOf(splitOff);
  }

  /// Of a node without placement rules.
  public Served(
      List<Tenure> tenures, List<Integer> copies, List<Integer> wanted, List<Integer> splitOff) {
    this(tenures, copies, wanted, splitOff, PlacementRules.NONE);
  }

  /// Of a node that knows of no split.
  public Served(List<Tenure> tenures, List<Integer> copies, List<Integer> wanted) {
    this(tenures, copies, wanted, List.of());
  }

  /// Of a node that asks for no primary.
  public Served(List<Tenure> tenures, List<Integer> copies) {
    this(tenures, copies, List.of());
  }
}
