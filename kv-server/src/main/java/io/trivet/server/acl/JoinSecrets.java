package io.trivet.server.acl;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.peer.PeerSecrets;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// The password-based secrets with which new nodes join (ADR 0172).
///
/// Backups contain password hashes. A *derived* secret is another hash of an administrator's
/// password, which is stored nowhere: the node computes it from `requirepass` or at a login.
///
/// Threads: any; [#current] never waits.
final class JoinSecrets {
  /// Persistent: never change, never reuse.
  private static final String PREFIX = "trivet peer join ";

  /// Beyond this, only `default` adds secrets, and at most as many again. That leaves room for the
  /// hashes in a proof.
  private static final int MAX_DERIVED = PeerSecrets.MOST / 4;

  /// By the stored hash of their password.
  @GuardedBy("this")
  private final Map<String, String> derived = new HashMap<>();

  @GuardedBy("this")
  private PeerSecrets hashes = PeerSecrets.NONE;

  @GuardedBy("this")
  private Set<String> defaultHashes = Set.of();

  @GuardedBy("this")
  private boolean hasConfiguredPassword;

  @GuardedBy("this")
  private boolean doPeersDerive;

  /// The hashes of the administrators' passwords for which a login would add a secret.
  private volatile Set<String> unseen = Set.of();

  private volatile PeerSecrets current = PeerSecrets.NONE;

  /// What this node proves and accepts now.
  PeerSecrets current() {
    return current;
  }

  /// Whether `requirepass` is an administrator's current password.
  synchronized boolean hasConfiguredPassword() {
    return hasConfiguredPassword;
  }

  /// Follows a change of the users, who include `default`.
  synchronized void update(Users users, String requirepass) {
    Set<String> valid = Set.copyOf(PeerPasswords.ofAdministrators(users));
    String own = Passwords.hash(RuleText.bytes(requirepass));
    hashes = PeerPasswords.of(users);
    defaultHashes = Set.copyOf(Objects.requireNonNull(users.find(User.DEFAULT)).hashes());
    derived.keySet().retainAll(valid);
    hasConfiguredPassword = !requirepass.isEmpty() && valid.contains(own);
    if (hasConfiguredPassword) {
      derived.put(own, derive(requirepass));
    }
    publish(valid);
  }

  /// Derives a secret from the password of a successful login, if that is an administrator's.
  void loggedIn(Bytes password) {
    if (unseen.isEmpty()) {
      return;
    }
    String hash = Passwords.hash(password);
    if (unseen.contains(hash)) {
      add(hash, derive(new String(password.array(), StandardCharsets.ISO_8859_1)));
    }
  }

  private synchronized void add(String hash, String secret) {
    if (unseen.contains(hash)) {
      derived.put(hash, secret);
      publish(unseen);
    }
  }

  /// All nodes prove derived secrets, so one with a valid `requirepass` stops accepting hashes.
  synchronized void peersDerive() {
    doPeersDerive = true;
    publish(unseen);
  }

  @GuardedBy("this")
  private void publish(Set<String> candidates) {
    Set<String> missing = new HashSet<>(candidates);
    missing.removeAll(derived.keySet());
    if (derived.size() >= MAX_DERIVED) {
      missing.retainAll(derived.size() < 2 * MAX_DERIVED ? defaultHashes : Set.of());
    }
    unseen = missing;
    List<String> values = new ArrayList<>(derived.values());
    if (!doPeersDerive || !hasConfiguredPassword) {
      values.addAll(hashes.values());
    }
    current = new PeerSecrets(values, hashes.areRequired());
  }

  private static String derive(String password) {
    return Passwords.hash(RuleText.bytes(PREFIX + password));
  }
}
