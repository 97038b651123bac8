package io.trivet.cli.bench.workload;

/// One command of a [CommandMix].
///
/// @param weight its share of the draws; 0 unless it is [Trigger#DRAWN]
record Step(CommandTemplate template, Trigger trigger, int weight, ReplyShape reply) {
  /// When a command is sent. One that is not drawn uses the last key of the step before it.
  enum Trigger {
    /// At random, by its weight.
    DRAWN,

    /// Right after the step before it.
    THEN,

    /// When the step before it has got a null reply.
    MISS
  }

  /// A command that is drawn, and may get any reply.
  static Step drawn(CommandTemplate template, int weight) {
    return new Step(template, Trigger.DRAWN, weight, ReplyShape.ANY);
  }
}
