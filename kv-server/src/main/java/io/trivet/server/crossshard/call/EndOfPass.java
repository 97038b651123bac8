package io.trivet.server.crossshard.call;

import io.trivet.server.crossshard.strategy.SharedScript;

/// Ends a script's pass, past every `pcall`. Its [ScriptDriver] throws and catches it.
final class EndOfPass extends RuntimeException {
  private static final long serialVersionUID = 1;

  final transient SharedScript.Progress progress;

  EndOfPass(SharedScript.Progress progress) {
    super(null, null, false, false);
    this.progress = progress;
  }
}
