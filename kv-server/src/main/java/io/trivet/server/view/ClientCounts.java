package io.trivet.server.view;

/// The figures of INFO about the clients of one port, or of all ports of a node.
///
/// @param connected without other nodes
/// @param ofNodes the connections over which other nodes forward
public record ClientCounts(
    int connected, int ofNodes, int blocked, long bufferBytes, ClientLoad load) {}
