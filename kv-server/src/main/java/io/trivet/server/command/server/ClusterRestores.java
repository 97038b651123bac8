package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int32;
import static io.trivet.server.command.Arguments.int64;

import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.RestoreControl;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// CLUSTER RESTORE-STATUS, -BEGIN, -WRITE and -COMMIT, which Redis does not have: with them `kv
/// cluster restore` uploads shards to an empty node. All run in the background.
final class ClusterRestores {
  private static final BytesArg ID = bytes("id");
  private static final BytesArg TOKEN = bytes("token");
  private static final Int64Arg SHARD = int32("shard");
  private static final BytesArg FILE = bytes("file");
  private static final Int64Arg OFFSET = int64("offset");
  private static final Int64Arg CRC = int64("crc32c");
  private static final BytesArg CHUNK = bytes("chunk");

  @FunctionalInterface
  private interface Work {
    Reply on(RestoreControl restores) throws IOException;
  }

  private ClusterRestores() {}

  static CommandSpec statusSpec() {
    return Cluster.request(
            "RESTORE-STATUS", "Lists the shards that a restore has uploaded to this node.")
        .arguments(ID)
        .workingHandler(ClusterRestores::status, Cluster::notInMulti);
  }

  static CommandSpec beginSpec() {
    return Cluster.request(
            "RESTORE-BEGIN", "Starts an upload to an empty node, for `kv cluster restore`.")
        .arguments(ID)
        .workingHandler(ClusterRestores::begin, Cluster::notInMulti);
  }

  static CommandSpec writeSpec() {
    return Cluster.request("RESTORE-WRITE", "Appends a chunk to a file of an uploaded shard.")
        .arguments(TOKEN, SHARD, FILE, OFFSET, CRC, CHUNK)
        .secrets((_, word) -> word > 1)
        .workingHandler(ClusterRestores::write, Cluster::notInMulti);
  }

  static CommandSpec commitSpec() {
    return Cluster.request("RESTORE-COMMIT", "Completes the upload of a shard.")
        .arguments(TOKEN, SHARD)
        .workingHandler(ClusterRestores::commit, Cluster::notInMulti);
  }

  private static @Nullable Reply status(Call call, SessionAccess session, Answer answer) {
    String id = text(call, ID);
    return inBackground(
        session,
        answer,
        restores -> {
          List<Integer> shards = restores.status(id);
          return shards == null
              ? Reply.absent()
              : Reply.array(shards.stream().<Reply>map(Reply::integer).toList());
        });
  }

  private static @Nullable Reply begin(Call call, SessionAccess session, Answer answer) {
    String id = text(call, ID);
    return inBackground(session, answer, restores -> Reply.bulk(restores.begin(id)));
  }

  private static @Nullable Reply write(Call call, SessionAccess session, Answer answer) {
    String token = text(call, TOKEN);
    int shard = (int) call.get(SHARD);
    String file = text(call, FILE);
    long offset = call.get(OFFSET);
    long expectedCrc = call.get(CRC);
    byte[] chunk = call.get(CHUNK).array();
    return inBackground(
        session,
        answer,
        restores -> {
          CRC32C crc = new CRC32C();
          crc.update(chunk);
          if (crc.getValue() != expectedCrc) {
            throw new IOException("a chunk does not match its checksum");
          }
          restores.write(token, shard, file, offset, chunk);
          return Reply.OK;
        });
  }

  private static @Nullable Reply commit(Call call, SessionAccess session, Answer answer) {
    String token = text(call, TOKEN);
    int shard = (int) call.get(SHARD);
    return inBackground(
        session,
        answer,
        restores -> {
          restores.commit(token, shard);
          return Reply.OK;
        });
  }

  private static String text(Call call, BytesArg argument) {
    return new String(call.get(argument).array(), StandardCharsets.UTF_8);
  }

  private static @Nullable Reply inBackground(SessionAccess session, Answer answer, Work work) {
    RestoreControl restores = Cluster.cluster(session.server()).maps().restores();
    session.server().background().execute(() -> answer.give(outcome(work, restores)));
    return null;
  }

  private static Reply outcome(Work work, RestoreControl restores) {
    try {
      return work.on(restores);
    } catch (IOException e) {
      return Reply.error(ErrorText.RESTORE_REFUSED, FileFailure.text(e));
    }
  }
}
