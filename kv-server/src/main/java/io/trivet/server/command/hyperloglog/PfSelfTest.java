package io.trivet.server.command.hyperloglog;

import static io.trivet.server.command.CommandFlag.ADMIN;
import static io.trivet.server.command.CommandGroup.HYPERLOGLOG;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;

/// PFSELFTEST: checks that both encodings keep the same registers and that estimates are near. It
/// runs on an event loop, so it takes few elements.
final class PfSelfTest {
  private static final int ELEMENTS = 10_000;
  private static final int SPARSE_MAX_BYTES = 3000;

  /// Six standard errors.
  private static final double TOLERANCE = 6 * 1.04 / Math.sqrt(Observation.REGISTERS);

  static final CommandSpec SPEC =
      CommandSpec.named("PFSELFTEST")
          .since("2.8.9")
          .group(HYPERLOGLOG)
          .summary("Checks the encodings and the estimates of HyperLogLog.")
          .complexity("O(1)")
          .flags(ADMIN)
          .handler(PfSelfTest::execute);

  private PfSelfTest() {}

  private static Reply execute(Call call, ServerAccess server) {
    Sketch growing = new Sketch();
    Sketch dense = new Sketch();
    dense.makeDense();
    Registers plain = new Registers();
    for (int count = 1; count <= ELEMENTS; count++) {
      Observation seen = Observation.of(Int64Text.format(count));
      growing.add(seen, SPARSE_MAX_BYTES);
      dense.add(seen, SPARSE_MAX_BYTES);
      plain.raise(seen.register(), seen.rank());
      if (Integer.bitCount(count) == 1) {
        check(count, plain.estimate(), growing, dense);
      }
    }
    return Reply.OK;
  }

  private static void check(int count, long estimate, Sketch growing, Sketch dense) {
    if (growing.registers().estimate() != estimate
        || dense.registers().estimate() != estimate
        || Math.abs(estimate - count) > Math.ceil(TOLERANCE * count)) {
      throw new CommandError(ErrorText.HLL_TEST_FAILED, count);
    }
  }
}
