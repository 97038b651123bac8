package io.trivet.server.command.server;

import static io.trivet.server.command.CommandFlag.ADMIN;
import static io.trivet.server.command.CommandFlag.ALLOW_BUSY;
import static io.trivet.server.command.CommandFlag.LOADING;
import static io.trivet.server.command.CommandFlag.NOSCRIPT;
import static io.trivet.server.command.CommandFlag.NO_ASYNC_LOADING;
import static io.trivet.server.command.CommandFlag.NO_MULTI;
import static io.trivet.server.command.CommandFlag.STALE;

import io.trivet.server.command.Answer;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.dump.RdbFile;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.view.Download;
import io.trivet.server.view.SaveControl;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.Snapshots;
import io.trivet.server.view.SyncWish;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// SYNC and REPLCONF, as far as `redis-cli --rdb` needs them: one RDB file of what is committed,
/// and then the connection ends. No replica can follow: the log holds effects, not commands.
///
/// ```
/// with END_MARK   "$EOF:" mark CRLF | file | mark            the mark has 40 random digits
/// else            "$" length CRLF | file
/// ```
final class Sync {
  private static final Logger LOG = LoggerFactory.getLogger(Sync.class);

  private static final int MARK_BYTES = 20;

  static final CommandSpec SYNC =
      CommandSpec.named("SYNC")
          .since("1.0.0")
          .group(CommandGroup.SERVER)
          .summary("Sends the data as an RDB file, after REPLCONF rdb-only 1.")
          .complexity("O(N) where N is the size of the data")
          .flags(NO_ASYNC_LOADING, ADMIN, NO_MULTI, NOSCRIPT)
          .deferredHandler(Sync::sync, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI));

  static final CommandSpec REPLCONF =
      CommandSpec.named("REPLCONF")
          .since("3.0.0")
          .group(CommandGroup.SERVER)
          .summary("Says what SYNC is to send.")
          .complexity("O(1)")
          .flags(ADMIN, NOSCRIPT, LOADING, STALE, ALLOW_BUSY)
          .freeWords()
          .handler((Call call, SessionAccess session) -> configure(call.request(), session));

  private Sync() {}

  /// What a file is written by, as often as is needed.
  private interface Content {
    void writeTo(OutputStream target) throws IOException;
  }

  private static Reply configure(Request request, SessionAccess session) {
    if (request.count() % 2 == 0) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    Set<SyncWish> wishes = session.traits().syncWishes();
    for (int word = 1; word < request.count(); word += 2) {
      String value = request.word(word + 1).toString().toLowerCase(Locale.ROOT);
      switch (request.word(word).toString().toLowerCase(Locale.ROOT)) {
        case "listening-port", "ip-address", "ack", "getack" ->
            throw new CommandError(ErrorText.NO_REDIS_REPLICA);
        case "capa" -> {
          if (value.equals("eof")) {
            wishes.add(SyncWish.END_MARK);
          }
        }
        case "rdb-only" -> fileOnly(value, wishes);
        case "rdb-filter-only" -> {
          if (!value.equals("functions")) {
            throw new CommandError(ErrorText.REPLCONF_FILTER, request.word(word + 1));
          }
          wishes.add(SyncWish.LIBRARIES_ONLY);
        }
        default -> throw new CommandError(ErrorText.REPLCONF_OPTION, request.word(word));
      }
    }
    return Reply.OK;
  }

  private static void fileOnly(String value, Set<SyncWish> wishes) {
    switch (value) {
      case "0" -> wishes.remove(SyncWish.FILE_ONLY);
      case "1" -> wishes.add(SyncWish.FILE_ONLY);
      default -> throw new CommandError(ErrorText.NOT_AN_INTEGER);
    }
  }

  private static @Nullable Reply sync(Call call, SessionAccess session, Answer answer) {
    Set<SyncWish> wishes = Set.copyOf(session.traits().syncWishes());
    requireFit(session, wishes);
    Snapshots.Source source = source(session, wishes);
    Save.requirePersistence(session.server(), "an RDB file");
    ServerAccess server = session.server();
    Download download = session.download();
    Visitor<Snapshots> sender =
        snapshots -> {
          send(content(snapshots, wishes, server.clock().wallMs()), wishes, download.output());
          LOG.info("RDB sent client={}", session.id());
        };
    session.whenCommitted(() -> {
      var _ =
          source
              .take(download::isWanted, sender)
              .whenComplete((_, failure) -> end(failure, download, answer));
    });
    return null;
  }

  private static void requireFit(SessionAccess session, Set<SyncWish> wishes) {
    if (!wishes.contains(SyncWish.FILE_ONLY)) {
      throw new CommandError(ErrorText.NO_REDIS_REPLICA);
    }
    if (session.subscriptions().isAny() || session.tracker() != null || session.isMonitor()) {
      throw new CommandError(ErrorText.SYNC_WITH_MESSAGES);
    }
  }

  /// Every shard has all libraries, so the node port needs other nodes only for keys.
  private static Snapshots.Source source(SessionAccess session, Set<SyncWish> wishes) {
    if (session.isEarly() || (session.isOnOwnPort() && !wishes.contains(SyncWish.LIBRARIES_ONLY))) {
      Snapshots.Source cluster = session.server().clients().members().clusterSnapshots();
      if (cluster == null) {
        throw new CommandError(ErrorText.CLUSTER_DOWN);
      }
      return cluster;
    }
    requireData(session);
    SaveControl saves = session.server().saves();
    return (isWanted, reader) ->
        saves.snapshot(isWanted, snapshot -> reader.visit(Snapshots.of(List.of(snapshot))));
  }

  private static void requireData(SessionAccess session) {
    int mostMs = session.server().config().get(GroupOptions.REPLICA_MAX_STALENESS_MS);
    boolean hasData =
        switch (session.server().group().serving()) {
          case ServingState.Serving _, ServingState.TooFewCopies _ -> true;
          case ServingState.Standby standby ->
              standby.primary() != null && !standby.isOlderThan(mostMs);
          case ServingState.Voter _, ServingState.Unsettled _ -> false;
        };
    if (!hasData) {
      throw new CommandError(ErrorText.SYNC_WITHOUT_DATA);
    }
  }

  private static Content content(Snapshots snapshots, Set<SyncWish> wishes, long nowMs)
      throws IOException {
    if (wishes.contains(SyncWish.LIBRARIES_ONLY)) {
      return new RdbFile(snapshots, nowMs, false)::writeLibraries;
    }
    long[] timedHashes = {0};
    snapshots.forEach(snapshot -> timedHashes[0] += snapshot.timedHashes(nowMs));
    RdbFile file = new RdbFile(snapshots, nowMs, timedHashes[0] > 0);
    return target -> file.write(target, () -> {});
  }

  private static void send(Content content, Set<SyncWish> wishes, OutputStream client)
      throws IOException {
    String mark = wishes.contains(SyncWish.END_MARK) ? mark() : "";
    String head = mark.isEmpty() ? "$" + length(content) : "$EOF:" + mark;
    client.write(Bytes.utf8(head + "\r\n").array());
    content.writeTo(client);
    client.write(Bytes.utf8(mark).array());
  }

  private static String mark() {
    byte[] mark = new byte[MARK_BYTES];
    new SecureRandom().nextBytes(mark);
    return HexFormat.of().formatHex(mark);
  }

  private static long length(Content content) throws IOException {
    long[] bytes = {0};
    content.writeTo(
        new OutputStream() {
          @Override
          public void write(int octet) {
            bytes[0]++;
          }

          @Override
          public void write(byte[] array, int from, int length) {
            bytes[0] += length;
          }
        });
    return bytes[0];
  }

  /// A file that breaks off lacks its mark or some of its length, which tells the client.
  private static void end(@Nullable Throwable failure, Download download, Answer answer) {
    if (failure != null) {
      LOG.warn("RDB not sent why={}", failure.getMessage());
    }
    if (failure == null || download.isBegun()) {
      download.end();
    } else {
      answer.give(Reply.error(ErrorText.SYNC_FAILED, String.valueOf(failure.getMessage())));
    }
  }
}
