package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.pattern;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandFlag.READS_BY_PATTERN;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.AclCategory;
import io.trivet.server.command.Block;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.Choice;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Patterns;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.key.Slot;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// SORT and SORT_RO: the elements of a list, a set or a sorted set in order.
///
/// With BY or GET the command reads keys that its words do not name, so it then holds all slots,
/// else those of its own keys. That, and the time it may take, is why it runs on a worker thread.
public final class Sort {
  private static final KeyArg KEY = key("key", RO, ACCESS);
  private static final BytesArg BY = pattern("by-pattern").after("BY").optional();
  private static final Int64Arg OFFSET = int64("offset");
  private static final Int64Arg COUNT = int64("count");
  private static final Block LIMIT = block("limit", OFFSET, COUNT).after("LIMIT").optional();
  private static final BytesArg GET_PATTERN = pattern("get-pattern");
  private static final Repeated GET = repeated("get-pattern", GET_PATTERN).eachAfter("GET");
  private static final Choice<Order> ORDER = oneOf("order", Order.class).lastWins();
  private static final Token ALPHA = token("ALPHA");
  private static final KeyArg STORE =
      key("destination", OW, UPDATE).after("STORE").unsearchable().optional();

  /// The declaration of SORT.
  public static final CommandSpec SORT =
      CommandSpec.named("SORT")
          .since("1.0.0")
          .group(GENERIC)
          .summary("Sorts the elements of a list, a set or a sorted set, and may store the result.")
          .complexity("O(N+N*log(N)), N being the number of elements; O(N) without sorting")
          .flags(WRITE, DENY_OOM)
          .outsideGroupCategory()
          .categories(
              AclCategory.SET, AclCategory.SORTED_SET, AclCategory.LIST, AclCategory.DANGEROUS)
          .arguments(KEY, BY, LIMIT, GET, ORDER, ALPHA, STORE)
          .clusterLimit(Sort::refusalInCluster)
          .acrossShards(acrossShards(call -> call.find(STORE)))
          .unnamedKeys(Sort::refusalWithoutAllKeys)
          .wholeKeyspaceHandler(
              new ChunkedHandler.OnWorker(
                  (call, txn) -> execute(call, txn, call.find(STORE)), Sort::chunked));

  /// The declaration of SORT_RO.
  public static final CommandSpec SORT_RO =
      CommandSpec.named("SORT_RO")
          .since("7.0.0")
          .group(GENERIC)
          .summary("Sorts the elements of a list, a set or a sorted set.")
          .complexity("O(N+N*log(N)), N being the number of elements; O(N) without sorting")
          .flags(READONLY, READS_BY_PATTERN)
          .outsideGroupCategory()
          .categories(
              AclCategory.SET, AclCategory.SORTED_SET, AclCategory.LIST, AclCategory.DANGEROUS)
          .arguments(KEY, BY, LIMIT, GET, ORDER, ALPHA)
          .clusterLimit(Sort::refusalInCluster)
          .acrossShards(acrossShards(_ -> null))
          .unnamedKeys(Sort::refusalWithoutAllKeys)
          .wholeKeyspaceHandler((call, txn) -> execute(call, txn, null));

  private Sort() {}

  private enum Order {
    ASC,
    DESC
  }

  /// Keys that the words do not name may be in other shards.
  private static @Nullable CommandError refusalInCluster(Call call) {
    int slot = Slot.of(call.get(KEY).array());
    Bytes by = call.find(BY);
    if (by != null && !SortPattern.of(by).staysIn(slot)) {
      return new CommandError(ErrorText.SORT_IN_CLUSTER, "BY");
    }
    boolean isNear = call.all(GET).stream().allMatch(get -> SortPattern.of(get).staysIn(slot));
    return isNear ? null : new CommandError(ErrorText.SORT_IN_CLUSTER, "GET");
  }

  private static boolean hasPatterns(Call call) {
    return patterns(call).findAny().isPresent();
  }

  private static ShardStrategy acrossShards(Function<Call, @Nullable Bytes> target) {
    return new ShardStrategy.BorrowByPatterns(
        Sort::hasPatterns,
        call -> new CrossShardSort(sorting(call), call.get(KEY), target.apply(call)).begin());
  }

  private static Stream<SortPattern> patterns(Call call) {
    return Stream.concat(Stream.ofNullable(call.find(BY)), call.all(GET).stream())
        .map(SortPattern::of)
        .filter(SortPattern::leadsToKeys);
  }

  private static @Nullable CommandError refusalWithoutAllKeys(Call call) {
    Bytes by = call.find(BY);
    if (by != null && SortPattern.of(by).leadsToKeys()) {
      return new CommandError(ErrorText.NO_PERMISSION_TO_SORT, "BY");
    }
    return call.count(GET) == 0 ? null : new CommandError(ErrorText.NO_PERMISSION_TO_SORT, "GET");
  }

  private static Sorting sorting(Call call) {
    Bytes by = call.find(BY);
    List<Bytes> getTexts = call.all(GET);
    Patterns.requireLength(by == null ? 0 : by.length());
    getTexts.forEach(text -> Patterns.requireLength(text.length()));
    List<SortPattern> gets = getTexts.stream().map(SortPattern::of).toList();
    return new Sorting(
        by == null ? null : SortPattern.of(by),
        call.has(ALPHA),
        call.get(ORDER) == Order.DESC,
        call.get(OFFSET, 0),
        call.get(COUNT, -1),
        gets);
  }

  private static Reply execute(Call call, KeyspaceTxn txn, @Nullable Bytes target) {
    Sorting sorting = sorting(call);
    Bytes key = call.get(KEY);
    lock(txn, key, target, sorting.leadsToKeys());
    txn.requireResident(key);
    if (target == null) {
      return Reply.bulks(sorting.run(key, txn, call.script() != null));
    }
    txn.requireResident(target);
    return Reply.integer(Sorting.store(sorting.run(key, txn, true), target, txn));
  }

  private static @Nullable ChunkedCommand chunked(Call call) {
    return call.has(STORE)
        ? new ChunkedCommand.Computation(
            call.get(KEY),
            new ChunkedCommand.Store(call, STORE, KeyEvent.SORTSTORE),
            txn -> Sorting.toList(sorting(call).run(call.get(KEY), txn, true), txn))
        : null;
  }

  private static void lock(KeyspaceTxn txn, Bytes key, @Nullable Bytes target, boolean all) {
    int source = txn.keyspace().slotOf(key);
    int other = target == null ? source : txn.keyspace().slotOf(target);
    if (all && !txn.holdsAll()) {
      txn.lockAll();
    } else if (!all && !(txn.holds(source) && txn.holds(other))) {
      txn.lock(new int[] {source, other}, 2);
    }
  }
}
