/// Places on the earth, as members of a sorted set whose scores are geohashes.
///
/// [Position] and [Cell] are the geometry, [Area] what is searched, [Search] the walk through the
/// set; [GeoCommands] lists the commands. The arithmetic is in the order in which Redis does it,
/// since clients see its last digits. They know keys and replies, no session. Threads: none of
/// their own.
@NullMarked
package io.trivet.server.command.geo;

import org.jspecify.annotations.NullMarked;
