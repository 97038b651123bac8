package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.choice;
import static io.trivet.server.config.OptionDraft.longInteger;
import static io.trivet.server.config.OptionDraft.renames;
import static io.trivet.server.config.OptionDraft.text;

import java.util.List;
import java.util.Map;

/// Who may do what.
public final class SecurityOptions {
  public static final Option<String> REQUIREPASS =
      text("requirepass")
          .atRunTime()
          .secret()
          .byDefault("")
          .means(
              "Password that clients must give with AUTH; empty is none. On the command line every"
                  + " user of the machine can read it, so the server logs a warning. CONFIG GET"
                  + " answers it in clear only where enable-protected-configs permits.");
  public static final Option<String> REQUIREPASS_FILE =
      text("requirepass-file")
          .byDefault("")
          .means(
              "File whose first line is the password, for secrets supplied by a service manager"
                  + " or container. requirepass takes precedence.");
  public static final Option<String> PEER_SECRET_FILE =
      text("peer-secret-file")
          .byDefault("")
          .means(
              "File with the secret that a new node needs to join, instead of an administrator's"
                  + " password: one line of at least 32 random characters, the same on all nodes."
                  + " Unlike password hashes, it is in no backup.");
  public static final Option<Permission> ENABLE_DEBUG_COMMAND =
      choice("enable-debug-command", Permission.class)
          .byDefault(Permission.NO)
          .means("Who may use DEBUG, which can stop the server and show any key.");
  public static final Option<Permission> ENABLE_PROTECTED_CONFIGS =
      choice("enable-protected-configs", Permission.class)
          .byDefault(Permission.NO)
          .means("Who may change protected options by CONFIG SET, and see secrets by CONFIG GET.");
  public static final Option<Map<String, String>> RENAME_COMMAND =
      renames("rename-command")
          .notShown()
          .byDefault(Map.of())
          .means(
              "Renames a command; \"\" removes it. May be repeated, and only in the"
                  + " configuration file or on the command line.");

  public static final Option<List<List<String>>> USER =
      OptionDraft.of("user", new UsersKind())
          .secret()
          .notShown()
          .byDefault(List.of())
          .means(
              "A user and its rules, as for ACL SETUSER; see docs/operate/users.md. Use one"
                  + " line per user, in the configuration file or on the command line. A line for"
                  + " default overrides requirepass. A cluster whose map has users uses those.");

  public static final Option<String> ACLFILE =
      text("aclfile")
          .byDefault("")
          .means(
              "File of user lines that the start and ACL LOAD read and ACL SAVE writes, in place of"
                  + " such lines in the configuration file. A relative name is one in dir.");

  public static final Option<String> ACL_PUBSUB_DEFAULT =
      OptionDraft.of(
              "acl-pubsub-default", new WordKind(List.of("allchannels", "resetchannels"), false))
          .atRunTime()
          .byDefault("resetchannels")
          .means("Whether a new user or selector begins with all channels, or with none.");

  public static final Option<Long> ACLLOG_MAX_LEN =
      longInteger("acllog-max-len", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(128L)
          .means("Denials that ACL LOG keeps; each takes a few kilobytes of memory at most.");

  private SecurityOptions() {}

  static OptionSection section() {
    return new OptionSection(
        "Security",
        List.of(
            REQUIREPASS,
            REQUIREPASS_FILE,
            PEER_SECRET_FILE,
            USER,
            ACLFILE,
            ACL_PUBSUB_DEFAULT,
            ACLLOG_MAX_LEN,
            ENABLE_DEBUG_COMMAND,
            ENABLE_PROTECTED_CONFIGS,
            RENAME_COMMAND));
  }

  static OptionSection sectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "Modules",
        "There are no loadable modules.",
        List.of(
            choice("enable-module-command", Permission.class)
                .refusing(who -> who != Permission.NO, "modules cannot be loaded: leave it at no")
                .byDefault(Permission.NO)));
  }
}
