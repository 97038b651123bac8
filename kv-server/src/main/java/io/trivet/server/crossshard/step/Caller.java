package io.trivet.server.crossshard.step;

/// The settings of a client that apply wherever its commands are executed, also in a step.
///
/// The user is not part of it: home checks each of the client's commands against the ACL before it
/// plans any step, and records it in statistics and for monitors. A step may consist of commands
/// that the client neither sent nor may send, as LMOVE becomes a pop and a push.
///
/// @param keepsAccessClock CLIENT NO-TOUCH
/// @param isScript whether a script calls the commands
/// @param allowsOom whether the commands may write while memory is full, like those of a script
///   that has already written
public record Caller(boolean keepsAccessClock, boolean isScript, boolean allowsOom) {
  /// A client with default settings.
  public static final Caller PLAIN = new Caller(false, false, false);

  /// A client with CLIENT NO-TOUCH.
  public static final Caller NO_TOUCH = new Caller(true, false, false);

  /// The same caller for a lookup that is no access.
  public Caller withoutTouch() {
    return new Caller(true, isScript, allowsOom);
  }
}
