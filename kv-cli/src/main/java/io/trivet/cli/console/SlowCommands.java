package io.trivet.cli.console;

import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.log.QuotedText;
import io.trivet.cli.node.FrequentPrefix;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// The newest entries of SLOWLOG of all copies, in one list. Standbys are asked too: they may have
/// been primaries.
final class SlowCommands {
  private static final int MOST = 50;
  private static final int MOST_WORDS = 12;
  private static final int WORD_BYTES = 160;

  private record Entry(long atSeconds, long id, Map<String, Object> json) {}

  private record Answer(List<Entry> entries, String problem) {}

  private SlowCommands() {}

  /// The entries, the newest first, why some copies did not tell theirs, and placement rules that
  /// would help.
  static Map<String, Object> ask(Picture picture) {
    List<Answer> answers =
        SideBySide.ask(
                picture.shards(),
                part -> part.copies().stream().map(copy -> ask(copy, part.number())).toList())
            .stream()
            .flatMap(List::stream)
            .toList();
    return Map.of(
        "entries",
        answers.stream()
            .flatMap(answer -> answer.entries().stream())
            .sorted(
                Comparator.comparingLong(Entry::atSeconds).thenComparingLong(Entry::id).reversed())
            .limit(MOST)
            .map(Entry::json)
            .toList(),
        "problems",
        answers.stream().map(Answer::problem).filter(each -> !each.isEmpty()).distinct().toList(),
        "advice",
        advice(picture.nodes()));
  }

  private static List<String> advice(List<Picture.Node> nodes) {
    return FrequentPrefix.of(nodes.stream().map(node -> node.info().fields()).toList()).stream()
        .map(each -> each.finding() + ". " + each.remedy(nodes.getFirst().address()))
        .toList();
  }

  private static Answer ask(MemberView view, int shard) {
    GroupMember copy = view.member();
    if (!view.answers()) {
      return new Answer(List.of(), copy.id() + " is unreachable, so its slow log is missing.");
    }
    try (RespClient client = copy.connect(Viewer.TIMEOUT_MS)) {
      List<Entry> entries = new ArrayList<>();
      for (RespValue each : Viewer.items(client.call("SLOWLOG", "GET", Integer.toString(MOST)))) {
        entries.add(entry(Viewer.items(each), copy.id(), shard));
      }
      return new Answer(entries, "");
    } catch (IOException e) {
      return new Answer(List.of(), Viewer.plain(e.getMessage()));
    }
  }

  /// @param fields id, time, microseconds, words, address and name of the client
  private static Entry entry(List<RespValue> fields, String node, int shard) throws IOException {
    List<RespValue> all = Viewer.items(fields.get(3));
    List<String> words =
        all.stream()
            .limit(MOST_WORDS)
            .map(word -> QuotedText.of(((RespValue.Bulk) word).bytes(), WORD_BYTES))
            .toList();
    long atSeconds = Long.parseLong(fields.get(1).text());
    return new Entry(
        atSeconds,
        Long.parseLong(fields.get(0).text()),
        Map.of(
            "atSeconds", atSeconds,
            "durationUs", Long.parseLong(fields.get(2).text()),
            "words", words,
            "hasMore", all.size() > words.size(),
            "client", fields.get(4).text(),
            "node", node,
            "shard", shard));
  }
}
