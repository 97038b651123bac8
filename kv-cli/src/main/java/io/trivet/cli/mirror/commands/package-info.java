/// The targets that a link writes with ordinary commands: a Redis or Valkey, and a change feed (ADR
/// 0185).
///
/// Main types: [CommandTarget] and [EffectCommands].
///
/// Threads: one at a time.
@NullMarked
package io.trivet.cli.mirror.commands;

import org.jspecify.annotations.NullMarked;
