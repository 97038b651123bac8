package io.trivet.server.view;

/// Holds back the commands of all clients for some time.
///
/// Threads: any.
public interface PauseControl {

  /// What is held back, the least first.
  enum Scope {
    /// Commands that write or publish.
    WRITE,
    /// Those, commands that look at keys, and every EXEC.
    DATA,
    /// All commands.
    ALL
  }

  /// Pauses for so long from now. A pause that is on is only ever made longer or stricter by this.
  void pause(Scope scope, long forMs);

  /// Ends the pause.
  void unpause();

  /// Applies what is left of that pause to another member.
  void extendTo(PauseControl other);

  /// Pauses for a hand-over. That pause and an operator's neither end nor prolong each other.
  void pauseForHandOver(Scope scope, long forMs);

  /// Ends the pause of a hand-over.
  void unpauseAfterHandOver();

  /// Holds writes back for the cut of a backup. That pause, too, is one of its own.
  void pauseForBackup(long forMs);

  /// Ends the pause of a backup.
  void unpauseAfterBackup();

  /// Whether writes are held back now, so that keys must not expire either.
  boolean holdsWrites();
}
