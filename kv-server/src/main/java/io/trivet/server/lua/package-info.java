/// Lua 5.1 as Redis's scripts know it: the real interpreter, in a sandbox, with the `redis` table
/// and the libraries `cjson`, `cmsgpack`, `struct` and `bit` (ADR 0018).
///
/// It knows replies and byte strings. It must never know the dispatcher, a session or the keyspace:
/// all that a script does to the world goes through a [io.trivet.server.lua.ScriptHost].
///
/// Main types: [io.trivet.server.lua.Interpreter] runs a [io.trivet.server.lua.Chunk].
///
/// Threads: an interpreter belongs to one thread; chunks are shared.
@NullMarked
package io.trivet.server.lua;

import org.jspecify.annotations.NullMarked;
