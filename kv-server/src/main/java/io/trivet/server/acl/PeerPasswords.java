package io.trivet.server.acl;

import io.trivet.raft.peer.PeerSecrets;
import io.trivet.server.resp.Request;
import java.util.ArrayList;
import java.util.List;

/// Which passwords let a new node join: those that give a client as much power as a peer has
/// (ADR-0043).
///
/// That is the password of an administrator, a user who may run ACL SETUSER, as `default` under
/// requirepass may. Where no administrator has a password, it is all passwords together.
public final class PeerPasswords {
  private static final Demand SETUSER =
      new Demand("acl|setuser", false, Request.of("ACL", "SETUSER"), List.of(), List.of());

  private PeerPasswords() {}

  /// The secrets of a node with these users, `default` among them.
  public static PeerSecrets of(Users users) {
    List<User> enabled = users.all().stream().filter(User::isOn).toList();
    List<String> secrets = new ArrayList<>();
    List<String> all = enabled.stream().flatMap(user -> user.hashes().stream()).sorted().toList();
    if (!all.isEmpty()) {
      secrets.add(String.join("", all.stream().distinct().toList()));
    }
    secrets.addAll(ofAdministrators(users));
    User anonymous = users.find(User.DEFAULT);
    boolean isOpen = anonymous != null && anonymous.isOpen() && isAdministrator(anonymous);
    return new PeerSecrets(secrets, !isOpen && !secrets.isEmpty());
  }

  /// The password hashes of the enabled administrators.
  static List<String> ofAdministrators(Users users) {
    return users.all().stream()
        .filter(user -> user.isOn() && isAdministrator(user))
        .flatMap(user -> user.hashes().stream())
        .toList();
  }

  private static boolean isAdministrator(User user) {
    return user.denial(SETUSER) == null;
  }
}
