package io.trivet.server.command.generic;

import io.trivet.server.command.Composition;
import io.trivet.server.command.IndexRange;
import io.trivet.server.command.PatternSteps;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// SORT with patterns across shards. It reads the elements, fetches their weights in batches,
/// sorts, and fetches what GET names only for the elements within LIMIT.
///
/// Threads: one. Made for one attempt.
final class CrossShardSort {
  private static final int BATCH_KEYS = 2_048;
  private static final int BATCH_BYTES = 128 << 10;
  private static final Reply WRONG_TYPE = Reply.error(ErrorText.WRONG_TYPE);

  private final Sorting sorting;
  private final Bytes key;
  private final @Nullable Bytes target;
  private final ReplySize size = new ReplySize();

  CrossShardSort(Sorting sorting, Bytes key, @Nullable Bytes target) {
    this.sorting = sorting;
    this.key = key;
    this.target = target;
  }

  /// The first step.
  PatternSteps begin() {
    SortPattern by = sorting.by();
    if (by == null) {
      return window(sorting.comparesTexts() ? List.of("ALPHA") : List.of());
    }
    List<String> unsorted = List.of("BY", "nosort");
    if (by.leadsToKeys()) {
      return elements(
          unsorted,
          all -> new Fetch(all, List.of(by), weights -> show(sorted(all, weights))).next());
    }
    if (target == null) {
      return window(unsorted);
    }
    return new PatternSteps.Read( // a set is stored in alphabetical order
        List.of(Composition.command("type", key)),
        type -> window(type.getFirst().equals(Reply.simple("set")) ? List.of("ALPHA") : unsorted));
  }

  /// Without weights, the key's own shard sorts and applies LIMIT.
  private PatternSteps window(List<String> order) {
    List<String> options = new ArrayList<>(order);
    options.addAll(List.of("LIMIT", "" + sorting.offset(), "" + sorting.count()));
    return elements(options, this::show);
  }

  private PatternSteps elements(List<String> options, Function<List<Bytes>, PatternSteps> next) {
    List<Bytes> arguments =
        new ArrayList<>(List.of(key, Bytes.utf8(sorting.isDescending() ? "DESC" : "ASC")));
    options.forEach(option -> arguments.add(Bytes.utf8(option)));
    return new PatternSteps.Read(
        List.of(Composition.command("sort_ro", arguments)),
        replies -> {
          Composition.requireSuccess(replies.getFirst());
          return next.apply(orEmpty(((Reply.Bulks) replies.getFirst()).elements()));
        });
  }

  private List<Bytes> sorted(List<Bytes> elements, List<@Nullable Bytes> weights) {
    List<SortElement> weighed = new ArrayList<>(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      weighed.add(Sorting.weighed(elements.get(i), weights.get(i), sorting.comparesTexts()));
    }
    weighed.sort(sorting.order(sorting.comparesTexts()));
    IndexRange window = sorting.window(weighed.size());
    return weighed.subList(window.from(), window.to()).stream().map(SortElement::element).toList();
  }

  private PatternSteps show(List<Bytes> window) {
    return sorting.gets().isEmpty()
        ? end(window)
        : new Fetch(window, sorting.gets(), this::end).next();
  }

  private PatternSteps end(List<? extends @Nullable Bytes> result) {
    return target == null
        ? new PatternSteps.Done(Reply.bulks(result))
        : new PatternSteps.Store(target, orEmpty(result));
  }

  private static List<Bytes> orEmpty(List<? extends @Nullable Bytes> values) {
    List<Bytes> present = new ArrayList<>(values.size());
    for (Bytes value : values) {
      present.add(value == null ? Bytes.EMPTY : value);
    }
    return present;
  }

  /// Collects what each pattern leads to from each element, element by element.
  private final class Fetch {

    private final List<Bytes> elements;
    private final List<SortPattern> patterns;
    private final Function<List<@Nullable Bytes>, PatternSteps> done;
    private final List<@Nullable Bytes> values = new ArrayList<>();

    Fetch(
        List<Bytes> elements,
        List<SortPattern> patterns,
        Function<List<@Nullable Bytes>, PatternSteps> done) {
      this.elements = elements;
      this.patterns = patterns;
      this.done = done;
    }

    PatternSteps next() {
      List<Request> reads = new ArrayList<>();
      List<Integer> positions = new ArrayList<>();
      long total = (long) elements.size() * patterns.size();
      for (long bytes = 0;
          values.size() < total && reads.size() < BATCH_KEYS && bytes < BATCH_BYTES; ) {
        Bytes element = elements.get(values.size() / patterns.size());
        SortPattern pattern = patterns.get(values.size() % patterns.size());
        Bytes value = pattern.isElement() ? element : null;
        if (pattern.leadsToKeys()) {
          reads.add(pattern.read(element));
          positions.add(values.size());
          bytes += reads.getLast().wordBytes();
        } else {
          size.add(value);
        }
        values.add(value);
      }
      return reads.isEmpty()
          ? done.apply(values)
          : new PatternSteps.Read(reads, replies -> received(positions, replies));
    }

    private PatternSteps received(List<Integer> positions, List<Reply> replies) {
      for (int i = 0; i < replies.size(); i++) {
        Reply reply = replies.get(i);
        if (!reply.equals(WRONG_TYPE)) {
          Composition.requireSuccess(reply);
        }
        size.add(reply);
        values.set(positions.get(i), reply instanceof Reply.Bulk(Bytes value) ? value : null);
      }
      return next();
    }
  }
}
