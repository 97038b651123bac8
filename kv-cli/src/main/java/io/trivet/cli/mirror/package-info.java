/// `kv mirror`: creates, runs and switches links to another Trivet, a Redis or a stream (ADR 0181).
///
/// Main types: [LinkRunner] and [OpenLink]. The protocols are in `server.link`; this package adds
/// sockets, snapshots and retries.
///
/// Threads: the command's, and one for [ClaimKeeper].
@NullMarked
package io.trivet.cli.mirror;

import org.jspecify.annotations.NullMarked;
