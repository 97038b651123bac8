/// Converts between stored values and RDB, for DUMP, RESTORE, MIGRATE and whole files ([RdbFile]).
///
/// [Payload] is the envelope, [ValueWriter] writes a value, and [ValueBuilder] restores one. An
/// invalid payload causes a [io.trivet.server.reply.CommandError].
///
/// It must not depend on sessions or sockets. Threads: none of its own.
@NullMarked
package io.trivet.server.dump;

import org.jspecify.annotations.NullMarked;
