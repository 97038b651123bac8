package io.trivet.server.lua;

import io.trivet.storage.value.Bytes;

/// The Lua source of a script or of a function library.
///
/// An interpreter remembers what it has compiled by the identity of this object: keep one for as
/// long as the script or library is known, and hand it to the interpreters of all threads. A
/// library that is loaded again is a new chunk, and so begins with new local variables.
///
/// Threads: immutable.
public final class Chunk {
  private final Bytes source;

  /// A chunk of `source`, from which a `#!` line has been taken up to, but without, its line feed,
  /// so that lines keep their numbers.
  public Chunk(Bytes source) {
    this.source = source;
  }

  /// What is compiled.
  public Bytes source() {
    return source;
  }
}
