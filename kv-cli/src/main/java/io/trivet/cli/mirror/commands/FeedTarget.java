package io.trivet.cli.mirror.commands;

import io.trivet.cli.bench.process.InfoFields;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.storage.change.Edit;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A stream as a target: each [KeyOperation] becomes one entry.
///
/// IDs are `SERIES-N`. N counts from 1 after each seed. Each connection begins a higher series, so
/// no ID is used again if the target has lost entries.
final class FeedTarget extends CommandTarget {
  private static final List<Bytes> FIELDS = Words.of("txn", "last", "time", "db", "key", "op");
  private static final Bytes XADD = Bytes.utf8("XADD");

  private final LinkDefinition.Feed feed;
  private final EffectCommands commands =
      new EffectCommands(LongUnaryOperator.identity(), this::next);
  private Set<Bytes> feedStreams;
  private StreamId lastEntry = StreamId.MIN;
  private boolean isRedis;

  /// How many entries of the current change the stream has or will have.
  private long written;

  private Change change = new Change(0, List.of(), null);

  /// Held back until it is known whether it ends its change.
  private @Nullable KeyOperation pending;

  FeedTarget(String name, Connector connector, LinkDefinition definition) throws IOException {
    super(name, connector, definition);
    this.feed = definition.feed();
    this.feedStreams = feed.isAtSource() ? Set.of(feed.stream()) : Set.of();
  }

  @Override
  public void requireSuitable() throws IOException {
    try (RespClient client = connector.connect()) {
      String type = TargetWriter.expectSuccess(client.call(Words.of("TYPE", feed.stream()))).text();
      if (!type.equals("stream") && !type.equals("none")) {
        throw new BrokenLinkException("the feed's key holds a " + type + " on " + name());
      }
    }
  }

  @Override
  public Change.Restart resolve() throws IOException {
    lastEntry = batches.stored().lastEntry();
    written = batches.stored().partial().entries();
    beginSeries(lastEntry.sequence());
    return super.resolve();
  }

  @Override
  public long rollbackWindowMs() {
    return isRedis ? REDIS_ROLLBACK_WINDOW_MS : 0;
  }

  private void beginSeries(long lastNumber) throws IOException {
    try (RespClient client = connector.connect()) {
      isRedis = !InfoFields.ask(client).fields().containsKey("trivet_version");
      List<RespValue> newest =
          Words.items(client.call(Words.of("XREVRANGE", feed.stream(), "+", "-", "COUNT", 1)));
      long usedMs =
          newest.isEmpty()
              ? 0
              : Long.parseUnsignedLong(
                  Words.items(newest.getFirst()).getFirst().text().split("-", -1)[0]);
      lastEntry =
          new StreamId(
              Math.max(System.currentTimeMillis(), Math.max(usedMs, lastEntry.ms()) + 1),
              lastNumber);
    }
  }

  /// A feed only appends, so it endangers no data.
  @Override
  public boolean hasKeys(KeyScope scope) {
    return false;
  }

  @Override
  public void clear() throws IOException {
    beginSeries(0);
    change = new Change(lastEntry.ms(), List.of(), null);
    next(new KeyOperation(0, Bytes.EMPTY, "reset", List.of()));
    endChange();
  }

  @Override
  public void sourceLinks(List<LinkRecord> links) {
    feedStreams =
        links.stream()
            .map(link -> link.state().definition())
            .filter(link -> link.feed().isAtSource())
            .map(link -> link.feed().stream())
            .collect(Collectors.toSet());
  }

  @Override
  public void add(Change next) throws IOException {
    change = next;
    // Feeds from other sites are recognized by their bookmarks, or two feeds could copy each other
    // for ever.
    Set<Bytes> bookmarks = new HashSet<>();
    for (Edit edit : next.edits()) {
      if (edit instanceof Edit.OfKey each && LinkBookmark.isKey(each.key())) {
        bookmarks.add(each.key());
      }
    }
    for (Edit edit : EffectCommands.keepingLists(next.edits())) {
      if (!(edit instanceof Edit.OfKey each
          && each.database() == 0
          && (LinkBookmark.isKey(each.key())
              || (!bookmarks.isEmpty()
                  && bookmarks.contains(LinkBookmark.keyOfStream(each.key())))))) {
        commands.translate(edit);
      }
    }
    endChange();
  }

  private void next(KeyOperation operation) throws IOException {
    // The streams can differ when the change is read again, so their operations are counted too.
    if (!progress.next() || (operation.database() == 0 && feedStreams.contains(operation.key()))) {
      return;
    }
    writePending(false);
    Change.Restart restart = change.restart();
    if (restart != null && written > 0 && batches.isFull()) {
      progress.divide(restart);
      commit(restart.position());
    }
    pending = operation;
  }

  private void endChange() throws IOException {
    writePending(true);
    progress.endChange();
    written = 0;
  }

  private void writePending(boolean isLast) throws IOException {
    KeyOperation operation = pending;
    pending = null;
    if (operation == null) {
      return;
    }
    lastEntry = new StreamId(lastEntry.ms(), lastEntry.sequence() + 1);
    List<Bytes> values =
        Words.of(
            lastEntry.sequence() - written++,
            isLast ? 1 : 0,
            change.timeMs(),
            operation.database(),
            operation.key(),
            operation.name());
    List<Bytes> command = Words.of(XADD, feed.stream(), lastEntry);
    for (int i = 0; i < FIELDS.size(); i++) {
      command.add(FIELDS.get(i));
      command.add(values.get(i));
    }
    for (int i = 0; i < operation.arguments().size(); i++) {
      command.add(Bytes.utf8(Integer.toString(i + 1)));
      command.add(operation.arguments().get(i));
    }
    batches.add(0, command);
  }

  @Override
  public void commit(SourcePosition position) throws IOException {
    if (feed.maxLength() > 0 && !batches.isEmpty()) {
      batches.add(0, Words.of("XTRIM", feed.stream(), "MAXLEN", "~", feed.maxLength(), "LIMIT", 0));
    }
    batches.commit(
        new LinkBookmark(
            batches.latest().nextBatch(position), lastEntry, progress.toStore(written)));
  }
}
