package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.choice;
import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.longInteger;
import static io.trivet.server.config.OptionDraft.memory;
import static io.trivet.server.config.OptionDraft.yesNo;

import java.util.List;

/// How much memory the data may take, and what leaves it.
public final class MemoryOptions {
  private static final int MAX_HZ = 500;

  public static final Option<Long> MAXMEMORY =
      memory("maxmemory", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(0L)
          .means(
              "Memory limit for keys and values, in bytes. 0, or more than is available, means"
                  + " the memory that the rest of the process leaves free. INFO memory shows the"
                  + " effective limit as maxmemory.");
  public static final Option<MaxMemoryPolicy> MAXMEMORY_POLICY =
      choice("maxmemory-policy", MaxMemoryPolicy.class)
          .atRunTime()
          .byDefault(MaxMemoryPolicy.NOEVICTION)
          .means(
              "What happens at maxmemory. With noeviction nothing is lost: cold keys leave"
                  + " memory, stay on disk and are read back on demand. Faster writes wait for"
                  + " room, and are refused (OOM) only if nothing could leave memory for two"
                  + " seconds. The other policies are for caches: they delete keys, and refuse"
                  + " writes if no key may be deleted. Keys on disk beyond maxmemory are deleted"
                  + " as new data is written. The lfu policies start counting when they are"
                  + " selected.");
  public static final Option<Integer> MAXMEMORY_SAMPLES =
      integer("maxmemory-samples", 1, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(16)
          .means(
              "Keys sampled to choose one to unload or evict. More samples choose better and"
                  + " cost CPU while memory is full. Redis's default is 5, plus a pool of"
                  + " candidates.");
  public static final Option<Integer> LFU_LOG_FACTOR =
      integer("lfu-log-factor", 0, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(10)
          .means(
              "How slowly the count of uses grows for the lfu policies: the higher, the more uses it"
                  + " takes to reach the counter's end at 255.");
  public static final Option<Integer> LFU_DECAY_TIME =
      integer("lfu-decay-time", 0, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(1)
          .means("Minutes after which the count of uses of an idle key falls by one; 0 is never.");
  public static final Option<Integer> HZ =
      integer("hz", 0, Integer.MAX_VALUE)
          .atRunTime()
          .adjustedBy(hz -> Math.clamp(hz, 1, MAX_HZ))
          .byDefault(10)
          .means(
              "Background rounds per second, which search for expired keys and for keys to"
                  + " unload; the latter speeds up automatically when memory is nearly full."
                  + " Clamped to 1 to 500. Higher values expire keys sooner and cost CPU on an"
                  + " idle server.");
  public static final Option<Integer> ACTIVE_EXPIRE_EFFORT =
      integer("active-expire-effort", 1, 10)
          .atRunTime()
          .byDefault(1)
          .means("Effort of each round of active expiry: 10 examines ten times as many keys as 1.");

  public static final Option<Long> LARGE_VALUE_THRESHOLD =
      memory("large-value-threshold", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(0L)
          .means(
              "A command such as SUNIONSTORE whose result may exceed this size builds it in chunks, which"
                  + " is slower but needs little memory and blocks no other key. 0 means an eighth of the"
                  + " heap or a quarter of the memory limit, whichever is less, and at most 16mb.");

  private MemoryOptions() {}

  static OptionSection section() {
    return new OptionSection(
        "Memory, eviction and expiry",
        List.of(
            MAXMEMORY,
            MAXMEMORY_POLICY,
            MAXMEMORY_SAMPLES,
            LARGE_VALUE_THRESHOLD,
            LFU_LOG_FACTOR,
            LFU_DECAY_TIME,
            HZ,
            ACTIVE_EXPIRE_EFFORT));
  }

  static OptionSection sectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "Memory",
        "These steer Redis's allocator, its rehashing and its thread that frees memory; this server"
            + " has none of the three in that form.",
        List.of(
            integer("maxmemory-eviction-tenacity", 0, 100).atRunTime().byDefault(10),
            yesNo("dynamic-hz").atRunTime().byDefault(true),
            yesNo("activerehashing").atRunTime().byDefault(true),
            yesNo("activedefrag").atRunTime().byDefault(false),
            memory("active-defrag-ignore-bytes", 1, Long.MAX_VALUE)
                .atRunTime()
                .byDefault(100L << 20),
            integer("active-defrag-threshold-lower", 0, 1000).atRunTime().byDefault(10),
            integer("active-defrag-threshold-upper", 0, 1000).atRunTime().byDefault(100),
            integer("active-defrag-cycle-min", 1, 99).atRunTime().byDefault(1),
            integer("active-defrag-cycle-max", 1, 99).atRunTime().byDefault(25),
            longInteger("active-defrag-max-scan-fields", 1, Long.MAX_VALUE)
                .atRunTime()
                .byDefault(1000L),
            yesNo("jemalloc-bg-thread").atRunTime().byDefault(true),
            yesNo("lazyfree-lazy-eviction").atRunTime().byDefault(false),
            yesNo("lazyfree-lazy-expire").atRunTime().byDefault(false),
            yesNo("lazyfree-lazy-server-del").atRunTime().byDefault(false),
            yesNo("lazyfree-lazy-user-del").atRunTime().byDefault(false),
            yesNo("lazyfree-lazy-user-flush").atRunTime().byDefault(false)));
  }
}
