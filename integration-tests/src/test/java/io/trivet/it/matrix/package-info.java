/// The generated differential test of combinations: every data command, in each context, placement,
/// data size, server mode, client setting and cluster event, against Valkey.
///
/// [Scenarios] chooses the combinations, [CallGenerator] derives requests from COMMAND DOCS,
/// [TestCase] compares one command, and [ScenarioRunner] injects events and checks health.
///
/// Threads: each case has its own keys and connections, so cases can run concurrently.
@NullMarked
package io.trivet.it.matrix;

import org.jspecify.annotations.NullMarked;
