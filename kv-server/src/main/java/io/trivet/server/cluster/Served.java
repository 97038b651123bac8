package io.trivet.server.cluster;

import java.util.List;

/// What a node serves to clients.
///
/// @param tenures one for each shard whose primary it is
/// @param copies numbers of the shards whose standby it is, if that can be read
/// @param wanted numbers of the shards whose primary it asks for, as their preferred node. Empty
///   below peer version 3
public record Served(List<Tenure> tenures, List<Integer> copies, List<Integer> wanted) {

  public Served {
    tenures = List.copyOf(tenures);
    copies = List.copyOf(copies);
    wanted = List.copyOf(wanted);
  }

  /// Of a node that asks for no primary.
  public Served(List<Tenure> tenures, List<Integer> copies) {
    this(tenures, copies, List.of());
  }
}
