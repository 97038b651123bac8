/// Receipts, from which the next primary tells a forwarding node what became of its unanswered
/// writes (ADR 0101). They travel ahead of the frames, in memory only.
///
/// A primary records them in [ConnectionReceipts], [ReceiptLog] collects them for the standbys, and
/// a standby keeps them in its [ReceiptStore]. Knows sequences and replies, nothing of commands or
/// sockets. Threads: as each class states.
@NullMarked
package io.trivet.server.receipt;

import org.jspecify.annotations.NullMarked;
