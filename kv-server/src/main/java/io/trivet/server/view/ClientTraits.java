package io.trivet.server.view;

import io.trivet.storage.value.Bytes;
import java.util.EnumSet;
import java.util.Set;

/// What a client told of itself and asked for: its name, its library, how it wants to be treated.
///
/// Threads: written by the client's loop, read by any.
public final class ClientTraits {
  private volatile Bytes name = Bytes.EMPTY;
  private volatile Bytes libraryName = Bytes.EMPTY;
  private volatile Bytes libraryVersion = Bytes.EMPTY;
  private volatile boolean isKeptFromEviction;
  private volatile boolean leavesAccessClock;
  private volatile boolean followsRedirects;
  private volatile boolean wantsTopology;
  private final Set<SyncWish> syncWishes = EnumSet.noneOf(SyncWish.class);
  private ReplyMode replyMode = ReplyMode.ON;

  /// The name given by CLIENT SETNAME, empty if there is none.
  public Bytes name() {
    return name;
  }

  public void name(Bytes text) {
    name = text;
  }

  /// The library given by CLIENT SETINFO, empty if there is none.
  public Bytes libraryName() {
    return libraryName;
  }

  public void libraryName(Bytes text) {
    libraryName = text;
  }

  /// The library's version given by CLIENT SETINFO, empty if there is none.
  public Bytes libraryVersion() {
    return libraryVersion;
  }

  public void libraryVersion(Bytes text) {
    libraryVersion = text;
  }

  /// Returns an action that restores the present name and library.
  public Runnable saveNames() {
    Bytes savedName = name;
    Bytes savedLibrary = libraryName;
    Bytes savedVersion = libraryVersion;
    return () -> {
      name = savedName;
      libraryName = savedLibrary;
      libraryVersion = savedVersion;
    };
  }

  /// Whether the client is spared when clients are closed for memory.
  public boolean isKeptFromEviction() {
    return isKeptFromEviction;
  }

  public void keptFromEviction(boolean isTrue) {
    isKeptFromEviction = isTrue;
  }

  /// Whether the client's commands leave the access clocks of keys as they are.
  public boolean leavesAccessClock() {
    return leavesAccessClock;
  }

  public void leavesAccessClock(boolean isTrue) {
    leavesAccessClock = isTrue;
  }

  /// Whether the client has sent CLIENT CAPA redirect. Nothing undoes that.
  public boolean followsRedirects() {
    return followsRedirects;
  }

  public void followRedirects() {
    followsRedirects = true;
  }

  /// Whether the client has sent CLIENT CAPA topology, which overrides `cluster-discovery no`.
  public boolean wantsTopology() {
    return wantsTopology;
  }

  public void requestTopology() {
    wantsTopology = true;
  }

  /// Whether the client wants replies. Only for its loop.
  public ReplyMode replyMode() {
    return replyMode;
  }

  public void replyMode(ReplyMode mode) {
    replyMode = mode;
  }

  /// What the client asks of SYNC, to be read and changed. Only for its loop.
  public Set<SyncWish> syncWishes() {
    return syncWishes;
  }

  /// What RESET does: only the library and the capabilities stay, and the wish that RESET itself be
  /// not answered.
  public void reset() {
    name = Bytes.EMPTY;
    isKeptFromEviction = false;
    leavesAccessClock = false;
    syncWishes.clear();
    if (replyMode != ReplyMode.SKIP) {
      replyMode = ReplyMode.ON;
    }
  }
}
