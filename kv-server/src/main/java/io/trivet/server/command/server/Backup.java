package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.int64;

import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapText;
import io.trivet.raft.map.PolicySettings;
import io.trivet.server.command.Answer;
import io.trivet.server.command.Argument;
import io.trivet.server.command.Arguments;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.SharedOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.BackupControl;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// BACKUP: the steps in which `kv backup` takes a copy of a primary. The copy is the connection's,
/// and ends with it.
///
///     PRIMARIES   OPEN   DIGEST...   [HOLD]   CUT   FRAMES...   (SUM [READ...])...   DONE
///
/// No step takes much more than a minute: a DIGEST that answers -1 still waits, and is sent again.
final class Backup {
  private static final int MOST_BYTES = 1 << 20;

  private static final Int64Arg FIRST_SLOT = upTo("first-slot", Slot.COUNT - 1);
  private static final Int64Arg LAST_SLOT = upTo("last-slot", Slot.COUNT - 1);
  private static final Int64Arg FILE = upTo("file", Integer.MAX_VALUE);
  private static final Int64Arg CHUNK = upTo("chunk", Integer.MAX_VALUE);
  private static final Int64Arg OFFSET = upTo("offset", Long.MAX_VALUE);
  private static final BytesArg PACK = Arguments.bytes("pack");
  private static final Int64Arg PACK_OFFSET = upTo("offset", Chunk.BYTES);
  private static final Int64Arg TIME = upTo("unix-time-milliseconds", 1L << 48).optional();
  private static final Int64Arg BYTES =
      int64("bytes").between(1, MOST_BYTES, ErrorText.BACKUP_RANGE);

  static final CommandSpec SPEC =
      CommandSpec.named("BACKUP")
          .since("7.2.0")
          .group(CommandGroup.SERVER)
          .summary("The steps in which kv backup copies the data.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              step("CUT", "Settles where the copy ends.", Backup::cut),
              step(
                  "DIGEST",
                  "Puts digests of slots into the log.",
                  Backup::digest,
                  FIRST_SLOT,
                  LAST_SLOT),
              subcommand("DONE", "Tells that the copy has become a backup.", "O(1)")
                  .arguments(TIME)
                  .deferredHandler(Backup::done, (_, _) -> Reply.error(ErrorText.NOT_IN_MULTI)),
              step("FRAMES", "Gives the next bytes of the copy's log.", Backup::frames, BYTES),
              Help.of("BACKUP", "7.2.0", CommandGroup.SERVER),
              step("HOLD", "Holds writes back until the cut, a second at most.", Backup::hold),
              step("OPEN", "Begins a copy, and describes its files.", Backup::open),
              TierCommand.inBackground(
                  subcommand(
                          "PACK",
                          "Gives bytes of a pack in the object store.",
                          "O(N) where N is the number of bytes")
                      .arguments(PACK, PACK_OFFSET, BYTES),
                  Backup::pack),
              subcommand(
                      "PRIMARIES",
                      "Tells the cluster's map, and who has the data.",
                      "O(N) where N is the number of shards")
                  .handler((Call _, SessionAccess session) -> primaries(session)),
              step("READ", "Gives bytes of a file of the copy.", Backup::read, FILE, OFFSET, BYTES),
              step("SUM", "Tells the SHA-256 of 8 MiB of a file.", Backup::sum, FILE, CHUNK))
          .container();

  /// Reads a call on the event loop, for the thread of the copy.
  @FunctionalInterface
  private interface Reading {
    BackupControl.Step of(Call call, SessionAccess session);
  }

  private Backup() {}

  private static Int64Arg upTo(String name, long last) {
    return int64(name).between(0, last, ErrorText.BACKUP_RANGE);
  }

  private static CommandSpec.Builder subcommand(String name, String summary, String complexity) {
    return CommandSpec.named("BACKUP|" + name)
        .since("7.2.0")
        .group(CommandGroup.SERVER)
        .summary(summary)
        .complexity(complexity)
        .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.STALE, CommandFlag.NO_MULTI);
  }

  private static CommandSpec step(
      String name, String summary, Reading reading, Argument... arguments) {
    return subcommand(name, summary, "O(N) where N is the size of what it covers")
        .arguments(arguments)
        .deferredHandler(
            (call, session, answer) -> {
              BackupControl.Step step = reading.of(call, session);
              var _ =
                  session.server().backups().submit(session.id(), step).thenAccept(answer::give);
              return null;
            },
            (_, _) -> Reply.error(ErrorText.NOT_IN_MULTI));
  }

  /// The map, or nothing; then for each shard its number and its primary, or nothing for this node;
  /// then [#members].
  private static Reply primaries(SessionAccess session) {
    Save.requirePersistence(session.server(), "a backup, an export or a restore");
    ClusterAccess cluster = session.server().cluster();
    if (cluster == null) {
      GroupFacts group = session.server().group().facts();
      boolean isHere = group == null || group.role() == GroupFacts.Role.PRIMARY;
      GroupMember primary = group == null ? null : group.primaryMember();
      if (!isHere && primary == null) {
        throw new CommandError(ErrorText.CLUSTER_DOWN);
      }
      String address = isHere || primary == null ? "" : primary.client().toString();
      List<String> all =
          group == null
              ? List.of()
              : group.settings().members().stream().map(each -> each.client().toString()).toList();
      String identity =
          group == null
              ? session.server().backups().dataName()
              : group.settings().groupId() + all.stream().sorted().toList();
      return Reply.array(
          Reply.bulk(""), Reply.integer(0), Reply.bulk(address), members(session, identity, all));
    }
    ClusterFacts facts = cluster.facts();
    ClusterMap map = facts.map();
    if (map == null) {
      throw new CommandError(ErrorText.CLUSTER_DOWN);
    }
    // A node without a member has only the policy of its configuration file.
    ClusterMap current =
        cluster.shard() == map.shards().getFirst().number()
            ? PolicySettings.copy(SharedOptions.of(session.server().config()), map)
            : map;
    List<Reply> words = new ArrayList<>(List.of(Reply.bulk(MapText.encode(current))));
    for (ShardFacts shard : facts.shards()) {
      if (!shard.isServed() && !shard.isReported()) {
        throw new CommandError(ErrorText.CLUSTER_DOWN);
      }
      words.add(Reply.integer(shard.number()));
      words.add(Reply.bulk(session.reachable(shard.address()).toString()));
    }
    List<String> all =
        map.nodes().stream().map(node -> session.reachable(node.client()).toString()).toList();
    words.add(members(session, map.clusterId(), all));
    return Reply.array(words);
  }

  /// What all of a group or cluster say alike, the run id of this one, and where each can be asked.
  private static Reply members(SessionAccess session, String identity, List<String> addresses) {
    List<Reply> words = new ArrayList<>();
    words.add(Reply.bulk(identity));
    words.add(Reply.bulk(session.server().facts().runId()));
    addresses.forEach(address -> words.add(Reply.bulk(address)));
    return Reply.array(words);
  }

  private static BackupControl.Step open(Call call, SessionAccess session) {
    Save.requirePersistence(session.server(), "a backup or an export");
    session.server().backups().begin(session.id());
    return copy -> bulk(copy.open().encode().array());
  }

  private static BackupControl.Step digest(Call call, SessionAccess session) {
    int first = (int) call.get(FIRST_SLOT);
    int last = (int) call.get(LAST_SLOT);
    if (first > last) {
      throw new CommandError(ErrorText.BACKUP_RANGE);
    }
    return copy -> Reply.integer(copy.digest(first, last));
  }

  private static BackupControl.Step hold(Call call, SessionAccess session) {
    return copy -> {
      copy.hold();
      return Reply.OK;
    };
  }

  /// Sequence, time and last frame; after a split also the slots that are left.
  private static BackupControl.Step cut(Call call, SessionAccess session) {
    return copy -> {
      BackupControl.Cut cut = copy.cut();
      FrameMark last = cut.last();
      List<Reply> words = new ArrayList<>();
      words.add(Reply.integer(cut.sequence()));
      words.add(Reply.integer(cut.timeMs()));
      words.add(Reply.bulk(last == null ? "" : last.text()));
      if (!cut.slots().equals(SlotSpan.ALL)) {
        words.add(Reply.bulk(cut.slots().toString()));
      }
      return Reply.array(words);
    };
  }

  private static BackupControl.Step frames(Call call, SessionAccess session) {
    int bytes = (int) call.get(BYTES);
    return copy -> bulk(copy.frames(bytes));
  }

  private static BackupControl.Step sum(Call call, SessionAccess session) {
    int file = (int) call.get(FILE);
    int chunk = (int) call.get(CHUNK);
    return copy -> Reply.bulk(copy.sum(file, chunk).sha256());
  }

  private static BackupControl.Step read(Call call, SessionAccess session) {
    int file = (int) call.get(FILE);
    long offset = call.get(OFFSET);
    int bytes = (int) call.get(BYTES);
    return copy -> bulk(copy.read(file, offset, bytes));
  }

  /// It needs no copy, because an unused pack stays for the delay. A missing one has no bytes.
  private static TierCommand.Work pack(Call call) {
    PackId pack = PackId.parse(call.get(PACK).toString());
    if (pack == null) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    int offset = (int) call.get(PACK_OFFSET);
    int length = (int) call.get(BYTES);
    return tier ->
        bulk(
            Objects.requireNonNullElse(tier.client().get(pack.key(), offset, length), new byte[0]));
  }

  /// With a time it needs no copy: that is how standbys learn of a backup.
  private static @Nullable Reply done(Call call, SessionAccess session, Answer answer) {
    BackupControl backups = session.server().backups();
    if (call.has(TIME)) {
      backups.noteBackup(call.get(TIME));
      return Reply.OK;
    }
    BackupControl.Step step =
        copy -> {
          copy.done();
          return Reply.OK;
        };
    var _ = backups.submit(session.id(), step).thenAccept(answer::give);
    return null;
  }

  private static Reply bulk(byte[] bytes) {
    return Reply.bulk(Bytes.of(bytes));
  }
}
