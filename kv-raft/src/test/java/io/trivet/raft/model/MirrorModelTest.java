package io.trivet.raft.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Checks the three protocols of ADR 0181, and that their planted bugs are caught.
final class MirrorModelTest {

  @Tag("model")
  @Test
  void readerDeliversEveryChangeOnceAndInKeyOrder() {
    Search.Result<String> result = search(ChangeReaderModel.Bug.NONE);

    assertThat(result.counterExample()).isEmpty();
    assertThat(result.steps())
        .contains("deliver", "split", "change rules", "decide in batches", "finish and pop");
  }

  @Tag("model")
  @Test
  void promotedMirrorHasEveryAcknowledgedBatchWhole() {
    Search.Result<String> result = search(MirrorStagingModel.Bug.NONE);

    assertThat(result.counterExample()).isEmpty();
    assertThat(result.steps()).contains("run", "promote", "split", "change rules");
  }

  @Tag("model")
  @Test
  void plannedSwitchoverLosesNothingAndHasOneOwner() {
    Search.Result<String> result = search(SwitchoverModel.Bug.NONE);

    assertThat(result.counterExample()).isEmpty();
    assertThat(result.steps()).contains("Batch", "Release", "Open", "Follow", "force", "reseed");
  }

  @Tag("controls")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void catchesABugOfTheReader(ChangeReaderModel.Bug bug) {
    assertThat(search(bug).counterExample()).isNotEmpty();
  }

  @Tag("controls")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void catchesABugOfStaging(MirrorStagingModel.Bug bug) {
    assertThat(search(bug).counterExample()).isNotEmpty();
  }

  @Tag("controls")
  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void catchesABugOfTheSwitchover(SwitchoverModel.Bug bug) {
    assertThat(search(bug).counterExample()).isNotEmpty();
  }

  private static Search.Result<String> search(ChangeReaderModel.Bug bug) {
    return new Search<>(new ChangeReaderModel(bug, /* requests= */ 2, new Interner<>())).run();
  }

  private static Search.Result<String> search(MirrorStagingModel.Bug bug) {
    var model = new MirrorStagingModel(bug, /* runners= */ 2, /* end= */ 4, new Interner<>());
    return new Search<>(model).run();
  }

  private static Search.Result<String> search(SwitchoverModel.Bug bug) {
    return new Search<>(new SwitchoverModel(bug, /* epochs= */ 4, new Interner<>())).run();
  }
}
