package io.trivet.server.history;

/// Proof that a history is not strictly serializable.
///
/// @param explanation names the transactions and keys involved
public record Violation(Type type, String explanation) {

  /// The classes of anomalies. The G names are Adya's; a real-time variant is a cycle of that class
  /// in which a transaction also completed before the next was invoked.
  public enum Type {
    /// A cycle of write-write dependencies.
    G0,
    /// A cycle of write-read and write-write dependencies.
    G1C,
    /// A cycle with one read-write dependency, such as a read of half a transaction.
    G_SINGLE,
    /// A cycle with several read-write dependencies, such as write skew.
    G2,
    /// Appends are stored against their real-time order.
    G0_REALTIME,
    /// For example, a read shows an append that was invoked later.
    G1C_REALTIME,
    /// For example, a stale read.
    G_SINGLE_REALTIME,
    /// Several read-write dependencies contradict the real-time order.
    G2_REALTIME,
    /// G1a: a read shows an element of a refused transaction.
    ABORTED_READ,
    /// G1b: a read ends between two appends of another transaction.
    INTERMEDIATE_READ,
    /// A read shows an element that no transaction appended to that key.
    UNWRITTEN_ELEMENT,
    /// A read shows an element twice.
    DUPLICATE_ELEMENT,
    /// Of two reads of a key, neither is a prefix of the other.
    INCOMPATIBLE_ORDER,
    /// The last read of a key lacks an append that was acknowledged before the read began.
    LOST_APPEND,
    /// Only some appends of a transaction took effect.
    PARTIAL_TRANSACTION,
    /// A transaction contradicts its own earlier reads or the order of its own appends.
    INTERNAL_INCONSISTENCY
  }

  @Override
  public String toString() {
    return type + ": " + explanation;
  }
}
