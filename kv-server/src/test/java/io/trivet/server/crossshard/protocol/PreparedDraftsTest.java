package io.trivet.server.crossshard.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.PreparedDrafts;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tools that read a backup point continue a partly applied draft (T14).
final class PreparedDraftsTest {
  @Test
  void aProgressRecordCommitsOnlyTheRestOfItsOwnShardsDraft() throws IOException {
    AttemptId id = new AttemptId(1, 1, 1);
    Bytes draft = Bytes.utf8("draft");
    Bytes prepare = RecordCodec.encode(new TransactionRecord.Prepare(id, 0, List.of(), draft));
    Bytes progress = RecordCodec.encode(new TransactionRecord.Progress(id, 7));
    Bytes decision = RecordCodec.encode(new TransactionRecord.Decision(id, List.of(2)));
    List<CommittedDraft> rest = List.of(new CommittedDraft(draft, 7));

    assertThat(
            PreparedDrafts.resolve(
                    Map.of(1, List.of(prepare, progress, decision), 2, List.of(prepare)))
                .committed())
        .isEqualTo(Map.of(1, rest, 2, List.of(new CommittedDraft(draft, 0))));
    assertThat(PreparedDrafts.resolve(Map.of(2, List.of(progress, prepare))).committed())
        .isEqualTo(Map.of(2, rest));
  }
}
