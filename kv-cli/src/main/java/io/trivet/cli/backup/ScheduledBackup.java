package io.trivet.cli.backup;

import io.netty.util.NetUtil;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.cli.resp.Tls;
import io.trivet.server.web.BackupClient;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.ObjectStore;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/// Runs `kv backup` with its default options inside a node, for `backup-every`.
public final class ScheduledBackup implements BackupClient {
  @Override
  public BackupManifest take(Source source, ObjectStore store) throws IOException {
    String host = NetUtil.toAddressString(source.address().getAddress());
    SSLContext context = source.tls();
    Bytes password = Bytes.of(source.password().getBytes(StandardCharsets.ISO_8859_1));
    Login login =
        new Login(source.user(), password, source.renames())
            .named("kv-backup")
            .over(context == null ? null : new Tls(context, host));
    ClientPort port = new ClientPort(new ServerAddress(host, source.address().getPort()), login);
    return BackupRun.take(port, store, _ -> {}).backup();
  }
}
