package io.trivet.server.tls;

import io.trivet.server.config.Config;
import io.trivet.server.config.TlsOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/// Makes the server's end of TLS for clients, as the configuration and its files were at one
/// moment.
///
/// Threads: any.
final class ServerEngines implements Reloader.Context {
  private final KeyManager[] keys;
  private final TrustManager[] authorities;
  private final Identity identity;
  private final SSLContext shared;
  private final SSLParameters parameters;
  private final boolean resumes;

  /// Reads the files.
  ///
  /// @param clientAuth a value of `tls-auth-clients`
  /// @throws IOException if they or the options do not do; the message begins with an option
  ServerEngines(Config config, String clientAuth) throws IOException {
    identity = TlsFiles.server(config);
    int sessionSeconds = config.get(TlsOptions.TLS_SESSION_CACHE_TIMEOUT);
    keys = keys(identity);
    authorities =
        clientAuth.equals("no") ? new TrustManager[0] : new TrustManager[] {TlsFiles.trust(config)};
    resumes = config.get(TlsOptions.TLS_SESSION_CACHING) && sessionSeconds > 0;
    shared = context(keys, authorities);
    shared.getServerSessionContext().setSessionTimeout(sessionSeconds);
    shared
        .getServerSessionContext()
        .setSessionCacheSize(config.get(TlsOptions.TLS_SESSION_CACHE_SIZE));
    parameters = parameters(config, List.of(shared.getDefaultSSLParameters().getCipherSuites()));
    switch (clientAuth) {
      case "yes" -> parameters.setNeedClientAuth(true);
      case "optional" -> parameters.setWantClientAuth(true);
      default -> {}
    }
  }

  /// The engine of one connection. The JDK has no switch for resumption, but sessions and the keys
  /// of tickets belong to a context: one that serves a single connection resumes nothing.
  SSLEngine newEngine() {
    SSLEngine engine = (resumes ? shared : context(keys, authorities)).createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public List<Identity> identities() {
    return List.of(identity);
  }

  private static SSLParameters parameters(Config config, List<String> offered) throws IOException {
    List<String> suites =
        new ArrayList<>(CipherList.ofTls13(config.get(TlsOptions.TLS_CIPHERSUITES), offered));
    suites.addAll(CipherList.ofTls12(config.get(TlsOptions.TLS_CIPHERS), offered));
    SSLParameters made =
        new SSLParameters(
            suites.toArray(String[]::new), TlsFiles.protocols(config).toArray(String[]::new));
    made.setUseCipherSuitesOrder(config.get(TlsOptions.TLS_PREFER_SERVER_CIPHERS));
    return made;
  }

  private static KeyManager[] keys(Identity identity) throws IOException {
    char[] noPassword = {};
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setKeyEntry(
          "node", identity.key(), noPassword, identity.chain().toArray(X509Certificate[]::new));
      KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
      factory.init(store, noPassword);
      return factory.getKeyManagers();
    } catch (GeneralSecurityException e) {
      throw new IOException("tls-cert-file: " + e.getMessage(), e);
    }
  }

  private static SSLContext context(KeyManager[] keys, TrustManager[] authorities) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, authorities, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS", e);
    }
  }
}
