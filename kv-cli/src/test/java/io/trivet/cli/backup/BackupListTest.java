package io.trivet.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// The released `kv backup list` has no `--json`, so scripts parse its tables.
final class BackupListTest {

  @Test
  void tablesKeepTheirReleasedHeadings() {
    assertThat(BackupList.backups(List.of()))
        .isEqualTo("backup  moment  of  sequence  size  digests\n");
    assertThat(BackupList.histories(List.of())).isEqualTo("history  from  to  sequence\n");
  }
}
