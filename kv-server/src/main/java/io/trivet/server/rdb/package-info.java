/// Redis's serialization format (RDB), shared by the server and the command line (ADR 0170).
///
/// [RdbReader] and [RdbWriter] handle lengths, strings and numbers. [ValueReader] decodes every
/// collection layout into a [ValueSink]. All input is untrusted: no element count reserves memory,
/// and invalid bytes cause a [MalformedRdbException].
///
/// It must not depend on commands, transactions or sockets. Threads: none of its own.
@NullMarked
package io.trivet.server.rdb;

import org.jspecify.annotations.NullMarked;
