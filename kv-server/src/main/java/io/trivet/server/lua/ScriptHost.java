package io.trivet.server.lua;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The world as one run of a script sees it.
///
/// Whatever one of these methods throws ends the script at once, past every `pcall`; the host is
/// not called again, and the [Interpreter]'s caller gets the same throwable. So a caller can take
/// its transaction back and run the script anew.
///
/// Threads: called on the interpreter's thread. No method may use that interpreter, but for
/// [Interpreter#memoryBytes].
public interface ScriptHost {

  /// `redis.call` and `redis.pcall`: executes `command`, a name and its arguments, never empty. The
  /// list and its elements are the host's to keep.
  ///
  /// A [Reply.Failure] is the script's to catch. Other replies are shown to the script as a client
  /// of version `protocol` would see them.
  ///
  /// @param protocol 2, or 3 after `redis.setresp(3)`
  Reply execute(List<Bytes> command, int protocol);

  /// `redis.acl_check_cmd`: whether the script's user may execute `command`, which is never empty.
  Permission permission(List<Bytes> command);

  /// `os.clock`: seconds since some fixed time, which never go back.
  double clockSeconds();

  /// The seed of `math.random`, unless the script sets one.
  long randomSeed();

  /// Whether a library that is loaded for this host finds `server` and `os`. An older node could
  /// not load one that needs them.
  default boolean allowsNewerGlobals() {
    return true;
  }

  /// `redis.log`.
  ///
  /// @param level 0 debug, 1 verbose, 2 notice, 3 warning
  void log(int level, Bytes message);

  /// `redis.set_repl`: where the script wants the effects of its next commands to go.
  ///
  /// @param targets 0 nowhere, 1 the log, 2 the replicas, 3 both
  /// @return null to agree, or the error that is raised in the script, error word included
  @Nullable String replicate(int targets);

  /// Asked every so many instructions, about once a millisecond or more often.
  ///
  /// @return null to go on, or the error that ends the script past every `pcall`, error word
  ///   included: `ERR Script killed by user with SCRIPT KILL...`, `ERR FUNCTION LOAD timeout`
  @Nullable String poll();

  /// What `redis.acl_check_cmd` learns.
  enum Permission {
    GRANTED,
    DENIED,
    UNKNOWN_COMMAND
  }
}
