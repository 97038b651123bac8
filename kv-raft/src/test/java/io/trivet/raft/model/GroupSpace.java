package io.trivet.raft.model;

import org.jspecify.annotations.Nullable;

/// [GroupModel] with the invariants that one search checks.
final class GroupSpace implements StateSpace<ModelState, Step> {
  private final GroupModel model;
  private final GroupInvariants invariants;

  GroupSpace(Protocol protocol, Bounds bounds, Check check) {
    this.model = new GroupModel(protocol, bounds);
    this.invariants = new GroupInvariants(model, check);
  }

  @Override
  public ModelState initial() {
    return model.initial();
  }

  @Override
  public void forEachNext(ModelState state, Sink<ModelState, Step> out) {
    model.forEachNext(state, out::add);
  }

  @Override
  public long fingerprint(ModelState state) {
    return state.fingerprint();
  }

  @Override
  public @Nullable String brokenIn(ModelState state) {
    return invariants.brokenIn(state);
  }

  @Override
  public String describe(ModelState reached, Step step, int actor) {
    String who = actor < 0 ? "quorum" : reached.nodes[actor].id.text();
    return who + " " + step + "  " + reached;
  }
}
