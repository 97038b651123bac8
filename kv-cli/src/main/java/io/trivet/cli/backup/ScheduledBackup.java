package io.trivet.cli.backup;

import io.netty.util.NetUtil;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.server.web.BackupClient;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.repository.BackupManifest;
import java.io.IOException;

/// Runs `kv backup` with its default options inside a node, for `backup-every`.
public final class ScheduledBackup implements BackupClient {
  @Override
  public BackupManifest take(Source source, ObjectStore store) throws IOException {
    String host = NetUtil.toAddressString(source.address().getAddress());
    Login login =
        Login.inNode(source.user(), source.password(), source.renames())
            .named("kv-backup")
            .overNodeTls(source.tls(), host);
    ClientPort port = new ClientPort(new ServerAddress(host, source.address().getPort()), login);
    return BackupRun.take(port, store, _ -> {}).backup();
  }
}
