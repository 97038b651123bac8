/// HyperLogLog: strings that estimate how many different elements they were shown.
///
/// The strings are Redis's byte for byte, so they can be carried over by GET and SET. [Sketch] is
/// one of them, [SketchKey] its way from and to a key, [HyperLogLogCommands] lists the commands.
/// They know keys and replies, no session. Threads: none of their own.
@NullMarked
package io.trivet.server.command.hyperloglog;

import org.jspecify.annotations.NullMarked;
