package io.trivet.cli.tier;

import io.trivet.cli.backup.KeyOption;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.repository.Repository;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv tier verify`.
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Reads every pack that the nodes use, and compares its checksum.",
      "It needs access to tier-to. Exits with 1 if a pack stays missing or corrupt."
    })
final class TierVerify implements Callable<Integer> {
  private static final int PACKS_PER_LINE = 256;

  @Option(
      names = "--repair-from",
      paramLabel = "PLACE",
      description = "Replace bad packs from this backup repository.")
  private @Nullable String place;

  @Mixin private KeyOption key = new KeyOption();
  @Mixin private TierNodes nodes = new TierNodes();
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    PrintWriter out = json.text();
    TierNodes.Found found = nodes.find(out::println);
    found.unknown().forEach(line -> out.println("not checked: " + line));
    if (found.tiered().stream().map(node -> node.text("to")).distinct().count() > 1) {
      throw new IOException("tier-to must be equal on all nodes. See kv tier status");
    }
    ObjectStore store = found.tiered().getFirst().store();
    Set<PackId> used = usedPacks(found.tiered());
    if (!used.isEmpty() && store.list(ReferenceList.FOLDER).isEmpty()) {
      recheck(found);
      throw new IOException(
          store.place()
              + " has no reference lists. Check that this is the nodes' store; if so, they publish them now, and you can try again");
    }
    Set<PackId> bad = findBad(store, used, out);
    bad.retainAll(usedPacks(found.tiered())); // some may have been released meanwhile
    int foundBad = bad.size();
    if (place != null) {
      repair(new Repository(key.open(place)), store, bad, out);
    }
    recheck(found);
    bad.forEach(pack -> out.println(pack.key() + " is missing or corrupt"));
    if (!bad.isEmpty()) {
      describeUsers(found, bad, out);
    }
    out.printf(
        "%d packs checked, %d repaired, %d bad%n", used.size(), foundBad - bad.size(), bad.size());
    json.print(
        new JsonObject()
            .with("packs", used.size())
            .with("repaired", foundBad - bad.size())
            .with("bad", bad.stream().map(PackId::key).toList())
            .with("not_checked", found.unknown()));
    return bad.isEmpty() && found.unknown().isEmpty() ? ExitCode.OK : ExitStatus.FAILURE.code();
  }

  private static void recheck(TierNodes.Found found) throws IOException {
    for (TierNodes.Node node : found.tiered()) {
      TierNodes.call(node.port(), "TIER", "CHECK");
    }
  }

  private static void describeUsers(TierNodes.Found found, Set<PackId> bad, PrintWriter out)
      throws IOException {
    for (TierNodes.Node node : found.tiered()) {
      out.printf(
          "%s uses %d bad packs%n",
          node.port().address(), usedPacks(List.of(node)).stream().filter(bad::contains).count());
    }
    if (found.tiered().size() > 1) {
      out.println(
          "A backup has only the packs of its primaries. If another copy uses no bad pack, fail over to it.");
    }
    if (found.tiered().stream().anyMatch(node -> node.number("deferred_keys") > 0)) {
      out.println("kv tier discard lists the keys whose changes wait for these packs.");
    }
  }

  private static Set<PackId> usedPacks(List<TierNodes.Node> nodes) throws IOException {
    Set<PackId> used = new LinkedHashSet<>();
    for (TierNodes.Node node : nodes) {
      for (List<String> page = node.ask("TIER", "PACKS", "");
          !page.isEmpty();
          page = node.ask("TIER", "PACKS", page.getLast())) {
        page.stream().map(PackId::parse).filter(Objects::nonNull).forEach(used::add);
      }
    }
    return used;
  }

  private static Set<PackId> findBad(ObjectStore store, Set<PackId> used, PrintWriter out)
      throws IOException {
    Set<PackId> bad = new LinkedHashSet<>();
    int done = 0;
    for (PackId pack : used) {
      byte[] content = store.get(pack.key());
      if (content == null || !pack.matches(content)) {
        bad.add(pack);
      }
      if (++done % PACKS_PER_LINE == 0) {
        out.printf("%d of %d packs%n", done, used.size());
      }
    }
    return bad;
  }

  /// Removes the repaired packs from `bad`.
  private static void repair(
      Repository repository, ObjectStore store, Set<PackId> bad, PrintWriter out)
      throws IOException {
    for (PackInfo pack :
        repository.someBackups().stream()
            .flatMap(backup -> backup.shards().stream())
            .flatMap(shard -> shard.packs().stream())
            .filter(each -> bad.contains(each.id()))
            .distinct()
            .toList()) {
      try {
        store.put(pack.id().key(), repository.get(pack.chunk()));
        bad.remove(pack.id());
      } catch (RepositoryException e) {
        out.println(e.getMessage());
      }
    }
  }
}
