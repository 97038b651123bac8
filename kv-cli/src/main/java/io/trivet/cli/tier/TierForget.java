package io.trivet.cli.tier;

import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.storage.gc.ListCache;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv tier forget`.
@Command(
    name = "forget",
    mixinStandardHelpOptions = true,
    description = {
      "Releases the packs of a data directory that is gone for good.",
      "It needs access to tier-to. Packs that no other holder uses are deleted after tier-delete-delay-ms."
    })
final class TierForget implements Callable<Integer> {
  @Option(
      names = "--holder",
      required = true,
      paramLabel = "ID",
      description = "An abandoned holder, as kv tier status shows it.")
  private String holder = "";

  @Mixin private TierNodes nodes = new TierNodes();
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    TierNodes.Found found = nodes.find(json.text()::println);
    if (!found.unknown().isEmpty()) {
      throw new IOException(
          "the holder may still be in use, because " + String.join("; ", found.unknown()));
    }
    ObjectStore store = found.tiered().getFirst().store();
    List<ReferenceList> current = ReferenceList.current(new ListCache(store).all());
    Set<String> present = found.ownLists();
    List<ReferenceList> own =
        current.stream()
            .filter(list -> list.holder().equals(holder) && !present.contains(list.name()))
            .toList();
    if (own.isEmpty()) {
      throw new IOException(
          "holder "
              + holder
              + " is unknown, or a node still has its directory. See kv tier status");
    }
    if (found.tiered().stream().anyMatch(node -> !node.text("problem").isEmpty())) {
      throw new IOException(
          "some copies may not have published their own lists yet. See kv tier status");
    }
    ReferenceList.ending(holder, own.stream().map(ReferenceList::name).toList(), new SecureRandom())
        .publish(store);
    json.print("holder " + holder + " is forgotten\n", new JsonObject().with("forgotten", holder));
    return ExitCode.OK;
  }
}
