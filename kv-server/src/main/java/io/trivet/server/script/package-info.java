/// The scripts and functions that a member knows, and the one that has been running for long.
///
/// It knows Lua's chunks and interpreters. It must never know a session, a command or the
/// dispatcher, which runs what is found here (ADR 0019).
///
/// Main types: [io.trivet.server.script.Scripts] has all parts.
///
/// Threads: any.
@NullMarked
package io.trivet.server.script;

import org.jspecify.annotations.NullMarked;
