package io.trivet.server.command;

/// A [KeyspaceHandler] that asks whether its keys exist, of what type they are and when they
/// expire, changes that, or deletes or overwrites them, and never looks at what they hold: large
/// collections and strings that are on disk stay there.
@FunctionalInterface
public interface EntryHandler extends KeyspaceHandler {

  /// One that changes the expiry of its only key. That needs a small value, which shares a row with
  /// it.
  @FunctionalInterface
  interface OfExpiry extends EntryHandler {}
}
