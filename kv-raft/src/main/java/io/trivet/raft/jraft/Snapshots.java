package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The library's snapshots, which can be fetched from a leader with an IPv6 address, too.
///
/// The library cuts the address in the leader's offer at its first colon. So it gets one without
/// colons, and [PeerAddress] puts them back when the connection is made.
///
/// Threads: the library's.
final class Snapshots extends LocalSnapshotStorage {

  private static final Pattern IPV6 = Pattern.compile("\\[[0-9a-fA-F:.]+]");

  Snapshots(NodeOptions options) {
    super(options.getSnapshotUri(), null, options.getRaftOptions());
  }

  @Override
  public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
    String readable =
        IPV6.matcher(uri).replaceFirst(host -> host.group().replace(':', PeerAddress.FOR_COLON));
    return super.startToCopyFrom(readable, options);
  }
}
