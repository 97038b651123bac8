/// Changes of data in a form that fits any cluster, whatever its shards, spaces and encodings (ADR
/// 0181).
///
/// Main types: [Edit], [ValueEffects] and [MirrorPart]. It knows neither sockets nor the commit
/// protocol.
///
/// Threads: each object belongs to one.
@NullMarked
package io.trivet.storage.change;

import org.jspecify.annotations.NullMarked;
