package io.trivet.server.net;

import io.trivet.server.tls.ClientTls;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Where to listen.
///
/// @param isOptional whether it is left out, without an error, if the machine does not have it
/// @param tls null for plain text
public record ListenAddress(
    InetSocketAddress address, boolean isOptional, @Nullable ClientTls tls) {
  /// An address for plain text.
  public ListenAddress(InetSocketAddress address, boolean isOptional) {
    this(address, isOptional, null);
  }
}
