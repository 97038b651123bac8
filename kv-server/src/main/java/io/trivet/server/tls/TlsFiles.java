package io.trivet.server.tls;

import io.trivet.server.config.Config;
import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.Option;
import io.trivet.server.config.PeerProtection;
import io.trivet.server.config.TlsOptions;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// What the files hold that the configuration names.
///
/// @param server shown to who connects
/// @param client shown where this node connects
/// @param authorities who believes the certificates of the trusted authorities
/// @param protocols the versions of TLS that are spoken
record TlsFiles(
    Identity server,
    Identity client,
    X509ExtendedTrustManager authorities,
    List<String> protocols) {

  private static final List<String> SPOKEN = List.of("TLSv1.3", "TLSv1.2");
  private static final String CERTIFICATE_FILES = ".*\\.(pem|crt|[0-9])";

  private static final List<Option<String>> FILES =
      List.of(
          TlsOptions.TLS_CERT_FILE,
          TlsOptions.TLS_KEY_FILE,
          TlsOptions.TLS_CLIENT_CERT_FILE,
          TlsOptions.TLS_CLIENT_KEY_FILE,
          TlsOptions.TLS_CA_CERT_FILE,
          TlsOptions.TLS_CA_CERT_DIR);

  /// The last successful read of each node in this process, for [#readOrLast].
  private static final Map<Config, TlsFiles> LAST =
      Collections.synchronizedMap(new WeakHashMap<>());

  /// Reads all that the configuration names now.
  ///
  /// @throws IOException if that does not do; the message begins with the name of an option
  static TlsFiles read(Config config) throws IOException {
    TlsFiles files = load(config);
    LAST.put(config.node(), files);
    return files;
  }

  /// As [#read], for a check that does not put the files to use.
  static TlsFiles load(Config config) throws IOException {
    Identity server = server(config);
    boolean hasOther = !config.get(TlsOptions.TLS_CLIENT_CERT_FILE).isEmpty();
    Identity client =
        hasOther
            ? identity(
                config,
                TlsOptions.TLS_CLIENT_CERT_FILE,
                TlsOptions.TLS_CLIENT_KEY_FILE,
                TlsOptions.TLS_CLIENT_KEY_FILE_PASS)
            : server;
    return new TlsFiles(server, client, trust(config), protocols(config));
  }

  /// Checks files that have changed without a command from the operator. Without peer TLS the CA
  /// files are only for clients, and say nothing about this node's certificate.
  ///
  /// @throws IOException if peers would reject them, but accept the files in use
  static void checkRenewal(Config config) throws IOException {
    if (hasValidPeerFiles(config)) {
      load(config).requireValid();
    }
  }

  private static boolean hasValidPeerFiles(Config config) {
    TlsFiles last = LAST.get(config.node());
    return last != null && PeerProtection.wantsTls(config) && last.validationFailure() == null;
  }

  private void requireValid() throws IOException {
    String failure = validationFailure();
    if (failure != null) {
      throw new IOException(
          "the certificate fails validation against this node's CA files: %s. Correct the files, or force them with CONFIG SET tls-cert-file"
              .formatted(failure));
    }
  }

  /// Why a peer with the same CA files would reject these certificates now; null if it would not.
  @Nullable String validationFailure() {
    try {
      authorities.checkServerTrusted(server.chain().toArray(X509Certificate[]::new), "UNKNOWN");
      authorities.checkClientTrusted(client.chain().toArray(X509Certificate[]::new), "UNKNOWN");
      return null;
    } catch (CertificateException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// As [#read], but returns the last usable files during an incomplete or invalid renewal.
  static TlsFiles readOrLast(Config config) throws IOException {
    try {
      TlsFiles files = load(config);
      if (hasValidPeerFiles(config)) {
        files.requireValid();
      }
      LAST.put(config.node(), files);
      return files;
    } catch (IOException e) {
      TlsFiles last = LAST.get(config.node());
      if (last == null) {
        throw e;
      }
      return last;
    }
  }

  /// Whether the node has, or has had, the files for outgoing connections.
  static boolean areUsable(Config config) {
    try {
      var _ = readOrLast(config);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /// Metadata that changes when a file is written, replaced or removed. Follows symbolic links.
  static List<String> versions(Config config) {
    List<String> versions = new ArrayList<>();
    for (Option<String> option :
        FILES.stream().filter(each -> !config.get(each).isEmpty()).toList()) {
      try {
        Path path = file(config, option);
        for (Path file : Files.isDirectory(path) ? certificateFiles(path) : List.of(path)) {
          versions.add(file + " " + Files.readAttributes(file, "unix:ino,size,ctime"));
        }
      } catch (IOException | UncheckedIOException _) {
        versions.add(option.name() + " is unreadable");
      }
    }
    return versions;
  }

  /// Reads what is shown to who connects.
  static Identity server(Config config) throws IOException {
    return identity(
        config, TlsOptions.TLS_CERT_FILE, TlsOptions.TLS_KEY_FILE, TlsOptions.TLS_KEY_FILE_PASS);
  }

  private static Identity identity(
      Config config, Option<String> certificates, Option<String> key, Option<String> password)
      throws IOException {
    Path certificateFile = file(config, certificates);
    Path keyFile = file(config, key);
    try {
      return Identity.load(
          certificateFile, keyFile, DirectiveText.unicodeOrLatin1(config.get(password)));
    } catch (IOException e) {
      throw about(certificates.name() + ", " + key.name(), e);
    }
  }

  private static List<X509Certificate> authorities(Config config) throws IOException {
    String folder = config.get(TlsOptions.TLS_CA_CERT_DIR);
    List<Path> files = new ArrayList<>();
    if (folder.isEmpty() || !config.get(TlsOptions.TLS_CA_CERT_FILE).isEmpty()) {
      files.add(file(config, TlsOptions.TLS_CA_CERT_FILE));
    }
    try {
      files.addAll(
          folder.isEmpty()
              ? List.of()
              : certificateFiles(file(config, TlsOptions.TLS_CA_CERT_DIR)));
      List<X509Certificate> found = new ArrayList<>();
      for (Path file : files) {
        found.addAll(Pem.certificates(file));
      }
      if (found.isEmpty()) {
        throw new IOException(folder + " holds no file with certificates");
      }
      return found;
    } catch (IOException e) {
      throw about("tls-ca-cert-file, tls-ca-cert-dir", e);
    }
  }

  private static List<Path> certificateFiles(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(Files::isRegularFile)
          .filter(entry -> entry.getFileName().toString().matches(CERTIFICATE_FILES))
          .sorted()
          .toList();
    }
  }

  /// Reads the trusted authorities.
  static X509ExtendedTrustManager trust(Config config) throws IOException {
    List<X509Certificate> authorities = authorities(config);
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry(Integer.toString(i), authorities.get(i));
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509ExtendedTrustManager extended) {
          return extended;
        }
      }
      throw new IOException("the JDK does not check certificates");
    } catch (GeneralSecurityException e) {
      throw about("tls-ca-cert-file, tls-ca-cert-dir", new IOException(e.getMessage(), e));
    }
  }

  /// The versions of TLS that are spoken.
  static List<String> protocols(Config config) throws IOException {
    String wanted = config.get(TlsOptions.TLS_PROTOCOLS).strip();
    if (wanted.isEmpty()) {
      return SPOKEN;
    }
    List<String> words =
        Stream.of(wanted.split("\\s+", -1)).map(word -> word.toLowerCase(Locale.ROOT)).toList();
    List<String> chosen =
        SPOKEN.stream().filter(each -> words.contains(each.toLowerCase(Locale.ROOT))).toList();
    if (chosen.size() < words.size()) {
      throw new IOException(
          "tls-protocols: only TLSv1.2 and TLSv1.3 are supported, each named once");
    }
    return chosen;
  }

  private static Path file(Config config, Option<String> option) throws IOException {
    String name = DirectiveText.unicodeOrLatin1(config.get(option));
    if (name.isEmpty()) {
      throw new IOException(option.name() + " is missing: TLS needs it");
    }
    try {
      return Path.of(name);
    } catch (InvalidPathException e) {
      throw new IOException(option.name() + ": not a path", e);
    }
  }

  private static IOException about(String options, IOException cause) {
    return new IOException(options + ": " + FileFailure.text(cause), cause);
  }
}
