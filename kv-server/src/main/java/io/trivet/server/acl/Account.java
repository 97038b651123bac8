package io.trivet.server.acl;

/// A user from its making to its deletion: its clients hold this, and so go by each change at once.
/// One that is made again under the same name has another account.
///
/// Threads: any.
public final class Account {
  private volatile User user;
  private volatile boolean isDeleted;

  Account(User user) {
    this.user = user;
  }

  /// The user as it is now; one that may do nothing once it is deleted.
  public User user() {
    return user;
  }

  public boolean isDeleted() {
    return isDeleted;
  }

  void update(User changed) {
    user = changed;
  }

  void delete() {
    user = User.barred(user.name());
    isDeleted = true;
  }
}
