package io.trivet.storage.memory;

import io.trivet.storage.platform.KernelFiles;

/// The memory of a process, as [MemoryBudget] looks at it.
///
/// Threads: any.
public interface ProcessMemory {

  /// This process.
  ProcessMemory OWN =
      new ProcessMemory() {
        @Override
        public long privateBytes() {
          return KernelFiles.SYSTEM.anonymousBytes();
        }

        @Override
        public long heapBytes() {
          return Runtime.getRuntime().totalMemory();
        }

        @Override
        public long freedBytes() {
          return Native.idleBytes();
        }

        @Override
        public void trim() {
          Native.trim();
        }

        @Override
        public void limitArenaSlack(long bytes) {
          LibC.limitArenaSlack(bytes);
        }
      };

  /// What is in RAM and has no file behind it, so that the system cannot take it back; 0 where it
  /// does not tell.
  long privateBytes();

  /// What the JVM's heap takes, garbage and free space included.
  long heapBytes();

  /// What [#trim] would give back at least.
  long freedBytes();

  /// Gives memory back that was freed.
  void trim();

  /// Limits the freed memory that each arena of the allocator keeps in spite of [#trim].
  void limitArenaSlack(long bytes);

  /// All of this process that is in RAM; 0 where the system does not tell.
  static long residentBytes() {
    return KernelFiles.SYSTEM.residentBytes();
  }
}
