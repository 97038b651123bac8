package io.trivet.server.cluster;

import io.trivet.server.view.ClusterChanges;
import io.trivet.server.view.ClusterSettings;
import io.trivet.server.view.MapAccess;
import io.trivet.server.view.RestoreControl;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node that takes its first map, and no other one.
public final class FakeMaps implements MapAccess {
  private @Nullable String map;

  @Override
  public String self() {
    return "n1 127.0.0.1:7000 127.0.0.1:17000 zone-a";
  }

  @Override
  public @Nullable String map() {
    return map;
  }

  @Override
  public @Nullable String adopt(String text) {
    if (map != null && !map.equals(text)) {
      return "the node is in another cluster";
    }
    map = text;
    return null;
  }

  @Override
  public List<String> votes() {
    return List.of("map");
  }

  @Override
  public SortedMap<Integer, String> corruptCopies() {
    return new TreeMap<>();
  }

  @Override
  public ClusterSettings settings() {
    return new ClusterSettings() {
      @Override
      public void change(Map<String, String> values, @Nullable Consumer<Boolean> done) {
        if (done != null) {
          done.accept(true);
        }
      }

      @Override
      public void configurationRewritten() {}
    };
  }

  @Override
  public RestoreControl restores() {
    throw new AssertionError("a restore needs a real node, not FakeMaps");
  }

  @Override
  public ClusterChanges changes() {
    throw new UnsupportedOperationException();
  }
}
