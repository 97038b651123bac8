/// Digests of slots, by which copies of the data find out whether they are equal.
///
/// It knows the log, in which the primary's digests travel, and not who ships it. Main types:
/// [DigestSource] (reads memory), [Verification] and [VerificationStep] (the primary's part),
/// [DigestComparison] (a standby's). Threads: the housekeeping's on a primary, the applier's on a
/// standby, and there one more for a large collection.
@NullMarked
package io.trivet.storage.digest;

import org.jspecify.annotations.NullMarked;
