package io.trivet.server.session;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.Account;
import io.trivet.server.acl.OnBehalf;
import io.trivet.server.acl.User;
import io.trivet.server.command.Call;
import io.trivet.server.command.Permissions;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Who a client is, and what becomes of it when its user changes.
///
/// Threads: the client's event loop; [#user] and [#changed] are for any.
public final class SessionUser {
  private static final int LOOK_AGAIN_MS = 20;

  private final Session session;
  private final ClientLink link;
  private final AccessControl access;

  /// Null unless the client is another node.
  private final @Nullable OnBehalf behalf;

  private volatile Account account;
  private @Nullable Call awaitedElsewhere;
  private boolean isCrossShard;
  private int readRound;

  SessionUser(Session session, ClientLink link, AccessControl access) {
    this.session = session;
    this.link = link;
    this.access = access;
    this.behalf = link.entrance() == Entrance.PEER ? new OnBehalf(access.grammar()) : null;
    this.account = behalf == null ? access.ofDefault() : access.trusted();
  }

  User user() {
    return account.user();
  }

  void logIn(Account proven) {
    account = proven;
  }

  /// As when the client connected.
  void reset() {
    account = behalf == null ? access.ofDefault() : access.trusted();
  }

  /// A request has come. If it is from another node, the session has the user and the settings that
  /// it names until the next.
  ///
  /// @return the request itself
  public Request admit(Request received) {
    if (behalf == null) {
      return received;
    }
    Request request = readCrossShardPrefix(applySettings(received));
    Account other = behalf.account(request);
    Account next = other == null ? access.trusted() : other;
    if (!next.equals(account)) { // a volatile write would cost each request
      account = next;
    }
    return other == null ? request : request.tail(OnBehalf.WORDS);
  }

  /// Reads the [CrossShardPrefix] of another node's request, each time that the request comes.
  ///
  /// @return the request without it; an unknown command if it is malformed
  private Request readCrossShardPrefix(Request request) {
    isCrossShard = CrossShardPrefix.isOn(request);
    if (!isCrossShard) {
      return request;
    }
    List<Transaction.Watched> watches = CrossShardPrefix.decode(request.word(1));
    if (watches == null) {
      session.dropTransaction();
      return request;
    }
    if (session.inTransaction()) {
      session.unwatch();
      session.transaction().watchRemotely(watches);
    }
    return request.tail(CrossShardPrefix.WORDS);
  }

  /// Whether another node has sent the present request for the whole cluster.
  public boolean isCrossShard() {
    return isCrossShard;
  }

  /// Whether the present request has [SettingsPrefix#AT_STANDBY].
  public boolean isForStandby() {
    return (readRound & SettingsPrefix.AT_STANDBY) != 0;
  }

  /// The present request's flags among [SettingsPrefix#READ_ROUNDS], or 0.
  public int readRound() {
    return readRound;
  }

  /// Reverses [#admit] for the present request, which is to be read again.
  public Request asReceived(Request admitted) {
    if (behalf == null) {
      return admitted;
    }
    Request request = OnBehalf.of(user(), admitted);
    if (isCrossShard) {
      request = CrossShardPrefix.of(session.transaction().watched(), request);
    }
    return SettingsPrefix.before(request, settings() | readRound);
  }

  /// The session's settings for the [SettingsPrefix] of a forwarded request.
  public int settings() {
    return session.databaseIndex()
        | (session.traits().leavesAccessClock() ? SettingsPrefix.NO_TOUCH : 0);
  }

  /// Applies the settings of a forwarded request, and returns the request without its prefix.
  ///
  /// A request for a database that this member lacks is replaced by the SELECT that reports this.
  /// The connection is shared, so an EXEC that is replaced must not leave its transaction open.
  private Request applySettings(Request request) {
    long settings = SettingsPrefix.of(request);
    long database = SettingsPrefix.database(settings);
    readRound = (int) settings & SettingsPrefix.READ_ROUNDS;
    if (database != 0 && database >= session.server().storage().databases()) {
      if (session.inTransaction()) {
        session.dropTransaction();
      }
      return Request.of("SELECT", Long.toString(database));
    }
    if (database != session.databaseIndex()) { // a volatile write would cost each request
      session.select((int) database);
    }
    boolean isNoTouch = (settings & SettingsPrefix.NO_TOUCH) != 0;
    if (isNoTouch != session.traits().leavesAccessClock()) {
      session.traits().leavesAccessClock(isNoTouch);
    }
    if ((settings & SettingsPrefix.READ_RECEIPT) != 0) {
      session.outbox().beginRequestedReadReceipt();
    }
    return settings == 0 ? request : request.view(1);
  }

  /// Notes a blocking command for which another member waits; null when it is over.
  public void awaitsElsewhere(@Nullable Call call) {
    awaitedElsewhere = call;
  }

  /// Users have changed: the client is closed if its own is deleted, or has lost what it listens to
  /// or waits for elsewhere.
  void changed() {
    if (behalf == null && !user().isUnrestricted()) {
      link.onLoop(this::review);
    }
  }

  private void review() {
    if (session.isGone()) {
      return;
    }
    boolean isWaiting = session.waitsForOthers();
    if (link.isParked() && !isWaiting) { // for a worker, or for the answer to this very change
      var _ = link.loop().schedule(RootTask.of(this::review), LOOK_AGAIN_MS, TimeUnit.MILLISECONDS);
    } else if (isBarred()) {
      if (isWaiting) {
        link.abort();
      } else {
        session.closeAfterReply();
        link.touch();
      }
    }
  }

  private boolean isBarred() {
    Call call = awaitedElsewhere;
    if (account.isDeleted()
        || (call != null
            && !Permissions.allows(call.spec(), call.request(), session.databaseIndex(), user()))) {
      return true;
    }
    return Arrays.stream(ChannelKind.values())
        .anyMatch(kind ->
            session.subscriptions().all(kind).stream().anyMatch(name -> !mayListen(kind, name)));
  }

  /// Clients of Sentinel are no user, and hear nothing but who is primary.
  boolean mayListen(ChannelKind kind, Bytes name) {
    return user().allowsChannel(name, kind == ChannelKind.PATTERN) || !session.isAuthenticated();
  }
}
