/// Admits each request, follows its route, chooses the thread that executes it, and parks its
/// client while it waits for cold keys, memory, a reservation or a worker. Knows sessions, not
/// sockets.
///
/// Threads: each event loop has its own [Dispatcher], which never blocks.
@NullMarked
package io.trivet.server.dispatch;

import org.jspecify.annotations.NullMarked;
