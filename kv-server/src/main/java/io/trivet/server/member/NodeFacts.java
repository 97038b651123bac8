package io.trivet.server.member;

import io.trivet.server.failover.CopyHealth;
import io.trivet.server.process.Machine;
import io.trivet.server.process.ProcessUsage;
import io.trivet.server.view.ServerFacts;
import java.lang.management.ManagementFactory;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/// What a node knows of itself and its process, asked of the machine where it may change.
public record NodeFacts(
    String runId, String transport, int eventLoops, boolean isSupervised, CopyHealth copy)
    implements ServerFacts {
  private static final int RUN_ID_BYTES = 20;
  private static final long MACHINE_BYTES = Machine.memoryBytes();

  /// An identity that no other start has.
  public static String newRunId(RandomGenerator source) {
    byte[] random = new byte[RUN_ID_BYTES];
    source.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  @Override
  public String version() {
    String release = NodeFacts.class.getPackage().getImplementationVersion();
    return release == null ? "unpackaged" : release;
  }

  /// A member may be much younger than its process, after a move or a full resync.
  @Override
  public long startedAtMs() {
    return ManagementFactory.getRuntimeMXBean().getStartTime();
  }

  @Override
  public long processId() {
    return ProcessHandle.current().pid();
  }

  @Override
  public long residentBytes() {
    return ProcessUsage.OWN.recent().residentBytes();
  }

  @Override
  public double cpuSystemSeconds() {
    return ProcessUsage.OWN.recent().systemSeconds();
  }

  @Override
  public double cpuUserSeconds() {
    return ProcessUsage.OWN.recent().userSeconds();
  }

  @Override
  public long machineBytes() {
    return MACHINE_BYTES;
  }

  @Override
  public String corruption() {
    return copy.reason();
  }
}
