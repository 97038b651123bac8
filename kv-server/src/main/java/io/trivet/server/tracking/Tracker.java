package io.trivet.server.tracking;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.event.KeyReader;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One client's tracking, from CLIENT TRACKING ON until OFF.
///
/// Threads: changed by the thread that executes the client's commands; told and asked by any.
public final class Tracker implements KeyReader {
  /// What a prefix takes of the heap besides its bytes, here and in the table, about.
  private static final int PREFIX_BYTES = 280;

  private final TrackingTable table;
  private final Recipient client;
  private final boolean isRelay;
  private final NavigableSet<Bytes> prefixes = new TreeSet<>();
  private volatile TrackingOptions options;
  private volatile boolean isRedirectBroken;
  private volatile boolean isReplyDue;
  private volatile long heapBytes;
  private boolean isCachingGiven;

  /// One that tracks nothing until [#start].
  ///
  /// @param isRelay whether others track for the client, and this only has to [#pass] on
  public Tracker(TrackingTable table, Recipient client, TrackingOptions options, boolean isRelay) {
    this.isRelay = isRelay;
    this.table = table;
    this.client = client;
    this.options = options;
  }

  /// Tracks so from now on, and with these prefixes besides those that it has.
  ///
  /// @throws CommandError if two prefixes overlap; nothing has changed then
  public void start(TrackingOptions wanted, List<Bytes> more) {
    NavigableSet<Bytes> added = new TreeSet<>();
    for (Bytes prefix : more) {
      Bytes existing = overlapping(prefix, prefixes);
      if (existing != null) {
        throw new CommandError(ErrorText.PREFIX_OVERLAPS_EXISTING, prefix, existing);
      }
      Bytes provided = overlapping(prefix, added);
      if (provided != null) {
        throw new CommandError(ErrorText.PREFIX_OVERLAPS_PROVIDED, provided, prefix);
      }
      added.add(prefix);
    }
    if (more.isEmpty() && wanted.mode() == TrackingOptions.Mode.BCAST) {
      added.add(Bytes.EMPTY);
    }
    options = wanted;
    isRedirectBroken = false;
    prefixes.addAll(added);
    long bytes = heapBytes + heapBytesOf(more);
    heapBytes = bytes;
    if (!isRelay) {
      table.add(this, added);
    }
  }

  /// What its prefixes take of the heap, about. The table bounds the keys that were read.
  public long heapBytes() {
    return heapBytes;
  }

  /// The same for any prefixes.
  public static long heapBytesOf(List<Bytes> prefixes) {
    return prefixes.stream().mapToLong(prefix -> PREFIX_BYTES + 2L * prefix.length()).sum();
  }

  /// Among prefixes that do not overlap each other, only a neighbour can.
  private static @Nullable Bytes overlapping(Bytes prefix, NavigableSet<Bytes> others) {
    Bytes shorter = others.contains(Bytes.EMPTY) ? Bytes.EMPTY : others.floor(prefix);
    if (shorter != null && TrackingTable.begins(prefix, shorter)) {
      return shorter;
    }
    Bytes longer = others.ceiling(prefix);
    return longer != null && TrackingTable.begins(longer, prefix) ? longer : null;
  }

  /// Tracks no more.
  public void stop() {
    table.remove(this, prefixes);
  }

  public TrackingOptions options() {
    return options;
  }

  /// In the order of their bytes.
  public List<Bytes> prefixes() {
    return List.copyOf(prefixes);
  }

  public boolean isRedirectBroken() {
    return isRedirectBroken;
  }

  /// Whether CLIENT CACHING has been given for the next command.
  public boolean isCachingGiven() {
    return isCachingGiven;
  }

  /// Turns round for the next command, or transaction, whether its keys are noted.
  public void giveCaching() {
    isCachingGiven = true;
  }

  /// To which client one redirects, as Redis tells it: 0 for none, -1 if it does not track.
  public static long redirectOf(@Nullable Tracker tracker) {
    return tracker == null ? -1 : tracker.options.redirect();
  }

  /// Its letters among the flags of CLIENT LIST.
  public String flags() {
    return "t"
        + (isRedirectBroken ? "R" : "")
        + (options.mode() == TrackingOptions.Mode.BCAST ? "B" : "");
  }

  /// A transaction is about to execute a command of the client.
  public void executes(boolean onlyReads, OwnedTxn txn) {
    isReplyDue = true;
    txn.readFor(this, onlyReads && notesReads());
  }

  /// The client has been answered.
  ///
  /// @param keepsCaching whether the command is still to come that CLIENT CACHING was given for
  public void answered(boolean keepsCaching) {
    isReplyDue = false;
    isCachingGiven &= keepsCaching;
  }

  /// Whether the client may need an invalidation of a key that it changes itself.
  public boolean wantsOwnWrite(Bytes key) {
    Bytes prefix = prefixes.contains(Bytes.EMPTY) ? Bytes.EMPTY : prefixes.floor(key);
    return !options.isNoLoop()
        && (prefixes.isEmpty() || (prefix != null && TrackingTable.begins(key, prefix)));
  }

  /// Whether the keys that the present command reads are tracked.
  public boolean notesReads() {
    return switch (options.mode()) {
      case DEFAULT -> true;
      case OPTIN -> isCachingGiven;
      case OPTOUT -> !isCachingGiven;
      case BCAST -> false;
    };
  }

  /// Whether a command has been executed and not answered. No invalidation may pass its reply: the
  /// client would keep that value for ever.
  public boolean isReplyDue() {
    return isReplyDue;
  }

  @Override
  public void remember(Bytes key) {
    table.remember(key, id());
  }

  /// Tells of keys, or with null of all, whose change is committed elsewhere.
  public void pass(@Nullable List<Bytes> keys) {
    invalidate(keys, null, 0);
  }

  /// Closes the client that is told in place of this one, if there is one.
  public void loseRedirect() {
    Recipient told = table.recipient(options.redirect());
    if (told != null) {
      told.lose();
    }
  }

  long id() {
    return client.id();
  }

  /// Tells the client, or the one that it has named, unless the change is its own and unwanted.
  void invalidate(@Nullable List<Bytes> keys, @Nullable KeyReader author, long sequence) {
    TrackingOptions now = options;
    if (now.isNoLoop() && equals(author)) {
      return;
    }
    Recipient told = now.redirect() == 0 ? client : table.recipient(now.redirect());
    if (told == null) {
      isRedirectBroken = true;
      client.post(new Notice.BrokenRedirect(now.redirect()), sequence);
    } else {
      told.post(new Notice.Invalidation(keys, now.redirect() != 0), sequence);
    }
  }
}
