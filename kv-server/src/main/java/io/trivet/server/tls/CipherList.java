package io.trivet.server.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Chooses among the JDK's cipher suites by the words of OpenSSL, in which `tls-ciphers` and
/// `tls-ciphersuites` are written (ciphers(1)).
///
/// As there, a word that names nothing on offer is passed over, and only an empty choice is an
/// error.
final class CipherList {
  /// Words for a class of suites, each with what the standard names of those contain.
  private static final Map<String, String> CLASSES =
      Map.ofEntries(
          Map.entry("ALL|DEFAULT|HIGH", "TLS_"),
          Map.entry("k?ECDHE?|k?EECDH", "_ECDHE_"),
          Map.entry("k?DHE?|k?EDH", "_DHE_"),
          Map.entry("aRSA", "_RSA_"),
          Map.entry("k?RSA", "TLS_RSA_"),
          Map.entry("a?ECDSA", "_ECDSA_"),
          Map.entry("a?DSS", "_DSS_"),
          Map.entry("AES", "_AES_"),
          Map.entry("AES128", "_AES_128_"),
          Map.entry("AES256", "_AES_256_"),
          Map.entry("AESGCM", "_GCM_"),
          Map.entry("CHACHA20", "_CHACHA20_"),
          Map.entry("CBC", "_CBC_"),
          Map.entry("SHA1?", "_CBC_SHA$"),
          Map.entry("SHA256", "_CBC_SHA256$"),
          Map.entry("SHA384", "_CBC_SHA384$"),
          Map.entry("SSLv3|TLSv1(\\.0)?", "_CBC_SHA$"),
          Map.entry("TLSv1\\.2", "_SHA256$|_SHA384$"));

  private CipherList() {}

  /// The suites of TLS 1.3 that a list names, in its order; all for an empty one.
  ///
  /// @param offered standard names, of any version
  static List<String> ofTls13(String list, List<String> offered) throws IOException {
    List<String> all =
        offered.stream().filter(suite -> suite.matches("TLS_(AES|CHACHA20)_.*")).toList();
    return list.isBlank()
        ? all
        : some("tls-ciphersuites", words(list).filter(all::contains).distinct().toList(), all);
  }

  /// The suites of TLS 1.2 that a list leaves, in its order; all for an empty one.
  ///
  /// @param offered standard names, of any version
  static List<String> ofTls12(String list, List<String> offered) throws IOException {
    List<String> all = offered.stream().filter(suite -> suite.contains("_WITH_")).toList();
    if (list.isBlank()) {
      return all;
    }
    List<String> allowed = new ArrayList<>(all);
    List<String> chosen = new ArrayList<>();
    words(list).forEach(word -> apply(word, allowed, chosen));
    return some("tls-ciphers", chosen, all.stream().map(CipherList::openSslName).toList());
  }

  private static void apply(String word, List<String> allowed, List<String> chosen) {
    String rest = word.substring(1);
    switch (word.charAt(0)) {
      case '!' -> {
        allowed.removeAll(named(rest, allowed));
        chosen.retainAll(allowed);
      }
      case '-' -> chosen.removeAll(named(rest, chosen));
      case '+' -> {
        List<String> last = named(rest, chosen);
        chosen.removeAll(last);
        chosen.addAll(last);
      }
      case '@' -> {
        if (rest.equals("STRENGTH")) {
          chosen.sort(Comparator.comparing(suite -> suite.contains("_128_")));
        }
      }
      default ->
          named(word, allowed).stream()
              .filter(suite -> !chosen.contains(suite))
              .forEach(chosen::add);
    }
  }

  /// Those that are all that a word says: `ECDHE+AESGCM`.
  private static List<String> named(String word, List<String> suites) {
    return suites.stream()
        .filter(suite -> Stream.of(word.split("\\+", -1)).allMatch(part -> names(part, suite)))
        .toList();
  }

  private static boolean names(String word, String suite) {
    return word.equals(suite)
        || word.equals(openSslName(suite))
        || CLASSES.entrySet().stream()
            .anyMatch(each ->
                word.matches(each.getKey()) && suite.matches(".*(" + each.getValue() + ").*"));
  }

  private static String openSslName(String suite) {
    return suite
        .replaceAll("^TLS_(RSA_)?|WITH_|CBC_|(?<=POLY1305)_SHA256", "")
        .replace("AES_", "AES")
        .replace('_', '-');
  }

  private static Stream<String> words(String list) {
    return Stream.of(list.split("[:, ]", -1)).filter(word -> !word.isEmpty());
  }

  private static List<String> some(String option, List<String> chosen, List<String> all)
      throws IOException {
    if (chosen.isEmpty()) {
      throw new IOException(option + ": it leaves none of " + String.join(":", all));
    }
    return chosen;
  }
}
