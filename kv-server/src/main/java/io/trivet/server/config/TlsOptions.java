package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.yesNo;

import java.util.List;

/// Certificates, keys, and where they are used: for clients, and between nodes.
///
/// Names and meanings are Redis's. Files are in the PEM format, relative to the folder in which the
/// server was started.
public final class TlsOptions {
  public static final Option<Integer> TLS_PORT =
      integer("tls-port", 0, ClusterOptions.LAST_PORT)
          .atRunTime()
          .byDefault(0)
          .means(
              "Port on which clients are served over TLS, on the addresses of bind; 0 is none. It"
                  + " needs tls-cert-file and tls-key-file. In a cluster the ports of the shards"
                  + " follow it as they follow port. CONFIG SET cannot change it.");
  public static final Option<String> TLS_AUTH_CLIENTS =
      OptionDraft.of("tls-auth-clients", new WordKind(List.of("no", "yes", "optional"), false))
          .readingFiles()
          .byDefault("yes")
          .means(
              "Whether clients of tls-port must present a certificate from a trusted CA. With"
                  + " optional they need not, but one that they present must be valid. A"
                  + " certificate does not replace the password.");
  public static final Option<Boolean> TLS_REPLICATION =
      yesNo("tls-replication")
          .atRunTime()
          .byDefault(false)
          .means(
              "Whether peer connections use TLS, for replication and Raft. Each member presents"
                  + " a certificate from a CA in tls-ca-cert-file whose subject alternative names"
                  + " include its ID and the host of its peer address, or a wildcard for that host."
                  + " Plain text is always refused, so enable tls-cluster first in a running"
                  + " cluster. CONFIG SET cannot change it.");
  public static final Option<Boolean> TLS_CLUSTER =
      yesNo("tls-cluster")
          .readingFiles()
          .byDefault(false)
          .means(
              "Whether peer connections switch to TLS, node by node. Plain text is refused once all"
                  + " nodes use TLS. Peers need a certificate from a trusted CA, with any names, and"
                  + " still authenticate by password. Enabling it needs a restart; CONFIG SET to no"
                  + " allows plain text again. tls-replication yes overrides it.");
  public static final Option<Boolean> CONSOLE_TLS =
      yesNo("console-tls")
          .byDefault(false)
          .means(
              "Whether metrics-port serves HTTPS with tls-cert-file, and the console requires it."
                  + " /metrics, /live and /ready answer both HTTP and HTTPS.");
  public static final Option<String> TLS_CERT_FILE =
      text("tls-cert-file")
          .readingFiles()
          .byDefault("")
          .means(
              "File with the node's certificate, followed by any intermediate CAs. Changed"
                  + " certificate, key and CA files are reloaded automatically, or at once by CONFIG"
                  + " SET; open connections are not affected.");
  public static final Option<String> TLS_KEY_FILE =
      text("tls-key-file")
          .readingFiles()
          .byDefault("")
          .means(
              "File with the private key of tls-cert-file, in the PKCS #8, PKCS #1 or SEC 1 format."
                  + " Only the user of the server should be able to read it.");
  public static final Option<String> TLS_KEY_FILE_PASS =
      text("tls-key-file-pass")
          .readingFiles()
          .secret()
          .byDefault("")
          .means("Password of tls-key-file, if that is encrypted.");
  public static final Option<String> TLS_CLIENT_CERT_FILE =
      text("tls-client-cert-file")
          .readingFiles()
          .byDefault("")
          .means(
              "File with the certificate that the node presents on outgoing connections; empty"
                  + " means tls-cert-file. For CAs that issue separate client and server"
                  + " certificates.");
  public static final Option<String> TLS_CLIENT_KEY_FILE =
      text("tls-client-key-file")
          .readingFiles()
          .byDefault("")
          .means("File with the private key of tls-client-cert-file.");
  public static final Option<String> TLS_CLIENT_KEY_FILE_PASS =
      text("tls-client-key-file-pass")
          .readingFiles()
          .secret()
          .byDefault("")
          .means("Password of tls-client-key-file, if that is encrypted.");
  public static final Option<String> TLS_CA_CERT_FILE =
      text("tls-ca-cert-file")
          .readingFiles()
          .byDefault("")
          .means(
              "File with one or more trusted CA certificates. Use a dedicated CA for the group:"
                  + " any certificate from it with a member's names authenticates as that member.");
  public static final Option<String> TLS_CA_CERT_DIR =
      text("tls-ca-cert-dir")
          .readingFiles()
          .byDefault("")
          .means(
              "Directory with more CA certificates, in files that end in .pem, .crt or .0 to"
                  + " .9. Other files are ignored.");
  public static final Option<String> TLS_PROTOCOLS =
      text("tls-protocols")
          .readingFiles()
          .byDefault("")
          .means(
              "Enabled TLS versions, in quotes if more than one: TLSv1.2, TLSv1.3. Empty means"
                  + " both. Older versions are not supported.");
  public static final Option<String> TLS_CIPHERS =
      text("tls-ciphers")
          .readingFiles()
          .byDefault("")
          .means(
              "TLS 1.2 ciphers for clients, as an OpenSSL cipher list such as"
                  + " ECDHE+AESGCM:!AES128. It selects among those that the JDK considers safe;"
                  + " empty means all of them.");
  public static final Option<String> TLS_CIPHERSUITES =
      text("tls-ciphersuites")
          .readingFiles()
          .byDefault("")
          .means(
              "Ciphers for clients of TLS 1.3, with colons between them, such as"
                  + " TLS_AES_256_GCM_SHA384. Empty is all.");
  public static final Option<Boolean> TLS_PREFER_SERVER_CIPHERS =
      yesNo("tls-prefer-server-ciphers")
          .readingFiles()
          .byDefault(false)
          .means("Whether the server's order of ciphers decides, and not the client's.");
  public static final Option<Boolean> TLS_SESSION_CACHING =
      yesNo("tls-session-caching")
          .readingFiles()
          .byDefault(true)
          .means(
              "Whether a client may resume an earlier session, which saves most of a handshake."
                  + " CONFIG SET of any directive of TLS ends all sessions that could be resumed.");
  public static final Option<Integer> TLS_SESSION_CACHE_SIZE =
      integer("tls-session-cache-size", 0, Integer.MAX_VALUE)
          .readingFiles()
          .byDefault(20_480)
          .means("Sessions that are kept for clients who take no ticket; 0 is no limit.");
  public static final Option<Integer> TLS_SESSION_CACHE_TIMEOUT =
      integer("tls-session-cache-timeout", 0, Integer.MAX_VALUE)
          .readingFiles()
          .byDefault(300)
          .means("Seconds for which a session can be resumed; 0 is not at all.");

  private TlsOptions() {}

  static OptionSection section() {
    return new OptionSection(
        "TLS",
        List.of(
            TLS_PORT,
            TLS_AUTH_CLIENTS,
            TLS_REPLICATION,
            TLS_CLUSTER,
            CONSOLE_TLS,
            TLS_CERT_FILE,
            TLS_KEY_FILE,
            TLS_KEY_FILE_PASS,
            TLS_CLIENT_CERT_FILE,
            TLS_CLIENT_KEY_FILE,
            TLS_CLIENT_KEY_FILE_PASS,
            TLS_CA_CERT_FILE,
            TLS_CA_CERT_DIR,
            TLS_PROTOCOLS,
            TLS_CIPHERS,
            TLS_CIPHERSUITES,
            TLS_PREFER_SERVER_CIPHERS,
            TLS_SESSION_CACHING,
            TLS_SESSION_CACHE_SIZE,
            TLS_SESSION_CACHE_TIMEOUT));
  }

  static OptionSection sectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "Parameters of TLS",
        "The JDK uses the named groups of RFC 7919 for Diffie-Hellman.",
        List.of(text("tls-dh-params-file").atRunTime().byDefault("")));
  }
}
