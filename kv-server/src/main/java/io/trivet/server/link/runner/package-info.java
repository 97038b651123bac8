/// The protocols of a runner: staging batches on a mirror, and changing the owner (ADR 0181).
///
/// Main types: [Delivery], [MirrorTarget] and [Ownership]. It has no sockets or threads, so it also
/// runs in the simulations. After an `IOException`, close all its objects and start again.
///
/// Threads: one at a time.
@NullMarked
package io.trivet.server.link.runner;

import org.jspecify.annotations.NullMarked;
