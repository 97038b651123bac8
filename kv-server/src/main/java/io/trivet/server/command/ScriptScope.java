package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Library;
import io.trivet.server.script.Script;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// What a [ScriptHandler] may do within its transaction.
public interface ScriptScope {

  /// The server that it runs in.
  ServerAccess server();

  /// The libraries as they are now; nobody else changes them until the transaction ends.
  Catalog catalog();

  /// Makes these the libraries.
  void store(Catalog catalog);

  /// Runs the code of a library that a client has brought, for a short time at most.
  ///
  /// @throws io.trivet.server.reply.CommandError if it is no library, or fails
  Library load(Bytes text);

  /// Runs a script, as a write unless the command is declared to be read-only. Its own error is its
  /// reply, and what it has written until then stays.
  ///
  /// @throws io.trivet.server.reply.CommandError if it may not begin
  Reply run(Script script, List<Bytes> keys, List<Bytes> arguments);
}
