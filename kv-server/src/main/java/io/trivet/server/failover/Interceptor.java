package io.trivet.server.failover;

/// Lets a simulation observe a part of a member, or replace it with a faulty one, while the member
/// is assembled (ADR 0113). It is never called for a request.
public interface Interceptor {
  /// Leaves every part as it is.
  Interceptor NONE = new Interceptor() {};

  /// The part to use instead of the given one.
  default <T> T intercept(Class<T> type, T part) {
    return part;
  }
}
