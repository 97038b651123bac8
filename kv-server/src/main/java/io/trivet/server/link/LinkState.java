package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.key.KeyScope;
import java.io.IOException;

/// The part of a link's record that runners and operators set.
///
/// @param mark whenever this changes, the shard records the end of its WAL as
///   [LinkRecord.Outbound#start]
/// @param base at a target, its position when the epoch began. At an owner, the position in the
///   previous owner's WAL that its data continues
/// @param runner the id of the process that holds a target; 0 if none does
/// @param problem why the link is broken; empty if it is not
public record LinkState(
    LinkDefinition definition,
    LinkRole role,
    Epoch epoch,
    long mark,
    SourcePosition base,
    long runner,
    String problem) {
  private static final int MAX_PROBLEM_CHARS = 400;

  /// A period of ownership.
  ///
  /// @param id random
  /// @param predecessor 0 if the epoch began with a seed
  public record Epoch(long id, long predecessor, boolean isForced) {}

  /// The problem appears in INFO, so it is reduced to one short line.
  public LinkState {
    if (!problem.isEmpty()) {
      problem =
          problem
              .substring(0, Math.min(problem.length(), MAX_PROBLEM_CHARS))
              .replaceAll("[^ -~]", " ");
    }
  }

  /// The state at the beginning of an epoch.
  public static LinkState begin(
      LinkDefinition definition, LinkRole role, Epoch epoch, SourcePosition base) {
    return new LinkState(definition, role, epoch, role.receives() ? 0 : epoch.id(), base, 0, "");
  }

  /// The state of a shard that lacks a link.
  public static LinkState none(String name) {
    return begin(
        LinkDefinition.mirror(name, KeyScope.ALL),
        LinkRole.NONE,
        new Epoch(0, 0, false),
        SourcePosition.NONE);
  }

  public String name() {
    return definition.name();
  }

  public KeyScope scope() {
    return definition.scope();
  }

  public LinkState withRole(LinkRole next) {
    return new LinkState(definition, next, epoch, mark, base, runner, problem);
  }

  public LinkState withMark(long next) {
    return new LinkState(definition, role, epoch, next, base, runner, problem);
  }

  public LinkState withRunner(long next) {
    return new LinkState(definition, role, epoch, mark, base, next, problem);
  }

  public LinkState withProblem(String next) {
    return new LinkState(definition, role, epoch, mark, base, runner, next);
  }

  void write(FieldWriter out) {
    definition.write(out);
    out.text(role.name()).u64(epoch.id()).u64(epoch.predecessor()).flag(epoch.isForced()).u64(mark);
    base.write(out);
    MirrorFields.text(out.u64(runner), problem);
  }

  static LinkState read(FieldReader<IOException> in) throws IOException {
    return new LinkState(
        LinkDefinition.read(in),
        LinkRole.valueOf(in.text(Byte.MAX_VALUE)),
        new Epoch(in.i64(), in.i64(), in.flag()),
        in.i64(),
        SourcePosition.read(in),
        in.i64(),
        MirrorFields.text(in));
  }
}
