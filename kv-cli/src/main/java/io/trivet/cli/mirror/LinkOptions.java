package io.trivet.cli.mirror;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.ServerUrl;
import io.trivet.cli.node.SourceLoginOptions;
import io.trivet.server.link.LinkState;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A link's name, and its two sites with their credentials.
final class LinkOptions {
  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  @Parameters(index = "0", paramLabel = "NAME", description = "The link's name.")
  private String name = "";

  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description = "Address or URL of any node of the source. Repeat it to name fallbacks.")
  private List<String> sources = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT",
      description = "The same for the target. --user, --password and the TLS options apply here.")
  private List<String> targets = new ArrayList<>();

  @Mixin private SourceLoginOptions sourceLogin = new SourceLoginOptions();
  @Mixin private LoginOptions targetLogin = new LoginOptions();

  private @Nullable SiteAddress from;
  private @Nullable SiteAddress to;

  /// The link's name.
  String name() {
    return valid(() -> LinkState.none(name).name());
  }

  boolean hasFrom() {
    return !sources.isEmpty();
  }

  boolean hasTo() {
    return !targets.isEmpty();
  }

  /// The site of `--from`.
  SiteAddress from() throws IOException {
    if (from == null) {
      Login login =
          valid(
                  () -> {
                    sourceLogin.check();
                    return sourceLogin;
                  })
              .login();
      from = site("--from", sources, login, SourceLoginOptions.PASSWORD_MISSING);
    }
    return from;
  }

  /// The site of `--to`.
  SiteAddress to() throws IOException {
    if (to == null) {
      to = site("--to", targets, targetLogin.login().or(Login.ofEnvironment()), Login.MISSING);
    }
    return to;
  }

  private SiteAddress site(String option, List<String> addresses, Login login, String passwordHint)
      throws IOException {
    if (addresses.isEmpty()) {
      throw misuse(option + " is required");
    }
    List<ClientPort> ports = new ArrayList<>();
    for (String address : addresses) {
      ServerUrl url = valid(() -> ServerUrl.parse(address));
      if (url.database() != null && url.database() != 0) {
        throw misuse(
            "a link keeps the numbers of its databases. Remove the number from the URL, and use kv mirror create --db");
      }
      ports.add(url.port(login));
    }
    return new SiteAddress(ports, passwordHint, this::tell);
  }

  /// Fails at once for a wrong address or password, which no retry would fix.
  void requireReachable() throws IOException {
    name();
    for (SiteAddress site : List.of(from(), to())) {
      site.isTrivet();
    }
    from().origin();
  }

  /// Warns of the users that the target lacks, because a link does not copy them.
  void compareUsers() {
    try {
      List<Bytes> missing = Words.strings(from().ask("ACL", "USERS"));
      missing.removeAll(Words.strings(to().ask("ACL", "USERS")));
      if (!missing.isEmpty()) {
        Printing.warn(
            spec,
            "%s lacks the users %s. A link copies neither users nor settings"
                .formatted(to().name(), missing));
      }
    } catch (IOException _) {
      // The link's own user need not be allowed to list users.
    }
  }

  /// Prints a line of progress.
  void tell(String line) {
    Printing.progress(spec, line);
  }

  /// Makes a usage error of an `IllegalArgumentException`.
  <T> T valid(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw misuse(String.valueOf(e.getMessage()));
    }
  }

  ParameterException misuse(String message) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
  }
}
