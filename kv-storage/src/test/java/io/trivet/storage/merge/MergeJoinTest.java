package io.trivet.storage.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkAppender;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sources in memory, in one merge pass, and in many.
final class MergeJoinTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 100, 3000, 1 << 20})
  void buildsBothTreesOfASortedSetInOrder(int chunkBytes, @TempDir Path directory)
      throws IOException {
    SplittableRandom random = new SplittableRandom(chunkBytes);
    Map<Bytes, Double> expected = new HashMap<>();
    Disk disk = RealDisk.at(directory);
    try (MergeJoin join =
        new MergeJoin(ValueType.ZSET, cells -> cells.getLast().cell(), disk, chunkBytes)) {
      for (int source : new int[] {2, 0, 1}) {
        List<ChunkCell> cells =
            random
                .ints(0, 500)
                .distinct()
                .limit(300)
                .mapToObj(i ->
                    ChunkCell.ofMember(Bytes.utf8("m".repeat(i % 50) + i), random.nextInt(-9, 9)))
                .toList();
        cells.forEach(cell -> expected.put(cell.name(), cell.score()));
        join.add(source, new ValueChunk(ValueType.ZSET, 0, 0, 0, cells));
      }
      assertThat(join.hasFiles()).isEqualTo(chunkBytes < 1 << 20);
      assertThat(disk.list()).isEmpty();

      ZSetValue result = build(join);

      assertThat(join.hasFiles()).isFalse();
      List<Bytes> ordered =
          expected.keySet().stream().sorted().sorted(Comparator.comparing(expected::get)).toList();
      assertThat(result.size()).isEqualTo(ordered.size());
      for (int rank = 0; rank < ordered.size(); rank++) {
        assertThat(result.rank(ordered.get(rank))).isEqualTo(rank);
        assertThat(result.scoreOr(ordered.get(rank), Double.NaN))
            .isEqualTo(expected.get(ordered.get(rank)));
      }
    }
  }

  private static ZSetValue build(MergeJoin join) throws IOException {
    CollectionValue value = ChunkAppender.create(join.next(), new PageLimits(256, 4));
    while (!join.isDone()) {
      ValueChunk chunk = ValueChunk.decode(join.next().encode());
      assertThat(ChunkAppender.continues(value.paged(), chunk)).isTrue();
      ChunkAppender.append(value, chunk);
    }
    assertThat(join.next().cells()).isEmpty();
    assertThat(join.isDone()).isTrue();
    return (ZSetValue) value;
  }
}
