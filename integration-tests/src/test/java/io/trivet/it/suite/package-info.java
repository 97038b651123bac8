/// The runner behind `.ci/full`: it divides all tests into units, runs each in a JVM of its own,
/// and records the results so that a later run resumes (ADR 0114).
///
/// Uses no product code. Threads: one for each running unit, at most two.
@NullMarked
package io.trivet.it.suite;

import org.jspecify.annotations.NullMarked;
