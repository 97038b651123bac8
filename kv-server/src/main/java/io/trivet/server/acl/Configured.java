package io.trivet.server.acl;

/// What a node's next start would read of users: its `aclfile` or user directives, and its
/// `requirepass`. A cluster compares the fingerprints with those it has recorded to tell an edited
/// configuration from a stale one (ADR-0046).
///
/// @param stated the users as the configuration states them ([Users#encodeAsStated])
/// @param isFile whether the users are those of an `aclfile`
/// @param password empty if there is none
/// @param areUsersInForce whether this process has loaded or written the users after its start
/// @param isPasswordInForce whether it has written the password
public record Configured(
    Users users,
    String stated,
    boolean isFile,
    String password,
    boolean areUsersInForce,
    boolean isPasswordInForce) {

  private static final int FINGERPRINT_DIGITS = 16;

  static Configured atStart(Users users, boolean isFile, String password) {
    return new Configured(users, users.encodeAsStated(), isFile, password, false, false);
  }

  /// Changes with the users' rules, and not with comments, the order of lines, acl-pubsub-default
  /// or the commands of a release. It begins with `f` for a file or `d` for directives, in upper
  /// case if they define `default`. Persistent: never change, never reuse.
  public String usersFingerprint() {
    char source = isFile ? 'f' : 'd';
    char kind = users.find(User.DEFAULT) == null ? source : Character.toUpperCase(source);
    return kind + fingerprint("users " + stated);
  }

  /// Not the hash by which a user's password is kept. Persistent: never change, never reuse.
  public String passwordFingerprint() {
    return fingerprint("requirepass " + password);
  }

  /// Whether a [#usersFingerprint] is that of an `aclfile`.
  public static boolean isOfFile(String fingerprint) {
    return fingerprint.startsWith("f") || fingerprint.startsWith("F");
  }

  /// Whether the users of a [#usersFingerprint] include `default`.
  public static boolean definesDefault(String fingerprint) {
    return fingerprint.startsWith("D") || fingerprint.startsWith("F");
  }

  /// Whether two [#usersFingerprint]s are of the same users, in a file or in directives.
  public static boolean areSameUsers(String one, String other) {
    return one.substring(1).equals(other.substring(1));
  }

  private static String fingerprint(String text) {
    return Passwords.hash(RuleText.bytes(text)).substring(0, FINGERPRINT_DIGITS);
  }

  Configured withLoadedUsers(Users now) {
    return new Configured(now, now.encodeAsStated(), isFile, password, true, isPasswordInForce);
  }

  /// What is written states the channels of every selector.
  Configured withWrittenUsers(Users now) {
    return new Configured(now, now.encode(), isFile, password, true, isPasswordInForce);
  }

  /// Writing a password that the file had at the start does not put it in force.
  Configured withWrittenPassword(String now) {
    return now.equals(password)
        ? this
        : new Configured(users, stated, isFile, now, areUsersInForce, true);
  }

  /// Without the password, which is for no log.
  @Override
  public String toString() {
    return usersFingerprint();
  }
}
