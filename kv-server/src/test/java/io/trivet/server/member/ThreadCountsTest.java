package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.cold.ReaderThreads;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The threads of a copy on machines of all sizes.
final class ThreadCountsTest {

  @ParameterizedTest
  @CsvSource({
    // processors, MiB of heap, copies; usual and most readers, RocksDB's jobs, workers
    "1, 100, 1, 2, 12, 2, 2",
    "2, 204, 3, 2, 8, 2, 2",
    "2, 1638, 1, 2, 64, 2, 2",
    "16, 26000, 1, 8, 128, 8, 4",
    "16, 26000, 8, 2, 16, 16, 2",
    "64, 31000, 1, 32, 256, 32, 8",
    "64, 31000, 8, 4, 64, 32, 2",
    "256, 100, 1, 32, 32, 32, 8"
  })
  void followProcessorsHeapAndCopies(
      int processors, long heapMib, int copies, int usual, int most, int jobs, int workers) {
    ThreadCounts counts = new ThreadCounts(processors, heapMib << 20, copies);
    assertThat(counts.coldReaders()).isEqualTo(new ReaderThreads(usual, most));
    assertThat(counts.rocksJobs()).isEqualTo(jobs);
    assertThat(counts.workers()).isEqualTo(workers);
  }

  @ParameterizedTest
  @CsvSource({"2, 1, 1", "7, 1, 1", "8, 1, 2", "16, 2, 2", "16, 8, 1", "64, 2, 8", "256, 1, 8"})
  void stagesStaySerialOnSmallMachines(int processors, int copies, int threads) {
    assertThat(new ThreadCounts(processors, 1 << 30, copies).stageThreads()).isEqualTo(threads);
  }
}
