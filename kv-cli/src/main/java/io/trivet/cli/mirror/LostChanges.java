package io.trivet.cli.mirror;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.log.QuotedText;
import io.trivet.cli.mirror.commands.EffectCommands;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.reader.ChangeReader;
import io.trivet.server.link.runner.LinkSurvey;
import io.trivet.server.link.runner.Ownership;
import io.trivet.server.link.runner.SiteLink;
import io.trivet.storage.change.Edit;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.function.LongUnaryOperator;

/// Writes the changes that a forced promotion has left behind to a text file. Each line is one
/// [KeyOperation]:
///
/// ```
/// CHANGE TIME DATABASE OPERATION "KEY" "ARGUMENT"...
/// ```
final class LostChanges {

  private LostChanges() {}

  /// Whether the new owner knows how far it had followed the former one.
  static boolean areKnown(LinkSurvey former, LinkSurvey owner) {
    LinkState.Epoch next = Ownership.successor(former, owner);
    return next != null
        && next.isForced()
        && former.all(LinkRole.OWNER, LinkRole.RELEASED)
        && !owner.state().base().shards().isEmpty();
  }

  /// Saves the changes between two positions durably, and returns their number. The file appears
  /// only when it is complete.
  static long save(
      SiteLink former, SourcePosition from, SourcePosition end, Path file, Path scratch)
      throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling("");
    Path unfinished = Files.createTempFile(directory, ".lost-", "");
    try (ChangeReader reader =
            new ChangeReader(former.known().state(), former.site().primaries(), scratch);
        FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE);
        Writer out = Channels.newWriter(channel, StandardCharsets.UTF_8)) {
      reader.start(from, 0);
      long count = 0;
      do {
        for (Change change = reader.poll(); change != null; change = reader.poll()) {
          write(++count + " " + Instant.ofEpochMilli(change.timeMs()), change, out);
          reader.releaseChanges();
        }
      } while (!reader.position().includes(end) && reader.receive());
      out.flush();
      channel.force(true);
      Files.move(unfinished, file);
      RealDisk.at(directory).syncDirectory();
      return count;
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  private static void write(String heading, Change change, Writer out) throws IOException {
    EffectCommands commands =
        new EffectCommands(
            LongUnaryOperator.identity(),
            operation -> {
              out.write("%s %d %s".formatted(heading, operation.database(), operation.name()));
              for (Bytes argument : Words.of(operation.key(), operation.arguments())) {
                out.write(" " + QuotedText.of(argument, Integer.MAX_VALUE));
              }
              out.write('\n');
            });
    for (Edit edit : change.edits()) {
      commands.translate(edit);
    }
  }
}
