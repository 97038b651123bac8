/// What a Redis writes, read from the outside: snapshots, payloads of DUMP, and logs of commands.
/// [io.trivet.server.rdb.ValueReader] decodes the values, as it does for RESTORE (ADR 0170).
///
/// It knows no connection and no file names.
///
/// Main types: [io.trivet.cli.rdb.RedisInput], from which [io.trivet.cli.rdb.SnapshotReader] and
/// [io.trivet.cli.rdb.CommandReader] read; [io.trivet.cli.rdb.Value], and its
/// [io.trivet.cli.rdb.Parts].
///
/// Threads: none of its own.
@NullMarked
package io.trivet.cli.rdb;

import org.jspecify.annotations.NullMarked;
