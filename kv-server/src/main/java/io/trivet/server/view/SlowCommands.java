package io.trivet.server.view;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// The commands that took long lately, or that were large: SLOWLOG and COMMANDLOG.
///
/// Threads: any.
public interface SlowCommands {

  /// One of them.
  ///
  /// @param id grows from entry to entry and is never used again
  /// @param finishedAtUs on the wall clock
  /// @param amount microseconds in the slow log, bytes in the others
  /// @param words as received, long ones and long lists cut short, secrets left out
  /// @param address of the client
  /// @param clientName empty if it has none
  record SlowCommand(
      long id,
      long finishedAtUs,
      long amount,
      List<Bytes> words,
      String address,
      Bytes clientName) {}

  /// The newest ones, newest first.
  List<SlowCommand> newest(long count);

  /// How many are kept.
  int count();

  /// Forgets them.
  void reset();
}
