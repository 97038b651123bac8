/// The commands of scripts and functions: EVAL, SCRIPT, FCALL, FUNCTION.
///
/// They find what is to be run, and keep the lists of it. They must never know where and how often
/// it is run, which is the dispatcher's affair.
///
/// Main types: [io.trivet.server.command.scripting.ScriptingCommands].
///
/// Threads: an event loop or a worker.
@NullMarked
package io.trivet.server.command.scripting;

import org.jspecify.annotations.NullMarked;
