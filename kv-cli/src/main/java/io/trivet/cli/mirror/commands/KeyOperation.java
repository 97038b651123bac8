package io.trivet.cli.mirror.commands;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// An edit in Redis's terms, as an entry of a change feed shows it.
///
/// @param key empty if it changes no single key
/// @param name usually that of a command, in lower case. Persistent: never change
/// @param arguments those after the key
public record KeyOperation(int database, Bytes key, String name, List<Bytes> arguments) {}
