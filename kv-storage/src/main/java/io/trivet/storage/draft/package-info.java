/// Changes that are computed now and applied later, for transactions across shards (ADR 0088).
///
/// A [Draft] collects the effects and events of commands that have run and been rolled back. It
/// knows neither commands nor the commit protocol, and does no input or output. Threads: a draft is
/// used by one at a time.
@NullMarked
package io.trivet.storage.draft;

import org.jspecify.annotations.NullMarked;
