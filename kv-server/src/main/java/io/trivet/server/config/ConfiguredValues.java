package io.trivet.server.config;

import java.util.Map;

/// What a node's files and command line say about the [ClusterWideOptions]. Both maps have the
/// values by name, as CONFIG GET shows them.
///
/// @param all every cluster-wide option, including defaults
/// @param explicit only those that have a directive
public record ConfiguredValues(Map<String, String> all, Map<String, String> explicit) {}
