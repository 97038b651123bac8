/// Decides where a request is executed, and when. Executes nothing and does no I/O.
///
/// It reads a command's typed routing declaration, never its name or hints. Main types: [Router],
/// [Route], [Placement], [PipelineOrder]. Threads: a router belongs to its client's event loop.
@NullMarked
package io.trivet.server.route;

import org.jspecify.annotations.NullMarked;
