package io.trivet.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Encrypted repositories, and the refusal to mix keys.
final class EncryptionTest {
  private static final byte[] DATA = "a customer's address".getBytes(StandardCharsets.UTF_8);
  private static final RepositoryKey KEY = new RepositoryKey("k".repeat(32), new SecureRandom());
  private static final RepositoryKey OTHER = new RepositoryKey("o".repeat(32), new SecureRandom());

  private final MemoryStore raw = new MemoryStore();

  @Test
  void firstFormatStaysReadable() {
    String object =
        "VFZFMQABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4fmM+8vp8LdpAnpMrOkZjVNpWurHUATUpw/RhX5NTRGiu7g1+2";

    assertThat(KEY.id()).isEqualTo("4c6351f65ac95940");
    assertThat(KEY.encryptName("name")).isEqualTo("1bb47bc84be17e50b98020f27f93557aeec060b4");
    assertThat(KEY.decrypt("backups/a", Base64.getDecoder().decode(object))).isEqualTo(DATA);
  }

  @Test
  void chunksAreDeduplicatedWithoutShowingTheirContentOrHash() throws IOException {
    Chunk chunk = Chunk.of(DATA);
    Repository repository = new Repository(open(KEY));
    repository.put(chunk, DATA);
    new Repository(open(KEY)).put(chunk, DATA);

    assertThat(raw.list("chunks")).singleElement().asString().doesNotContain(chunk.sha256());
    assertThat(raw.get("chunks/" + raw.list("chunks").getFirst()))
        .asString(StandardCharsets.ISO_8859_1)
        .doesNotContain("customer");
    assertThat(repository.chunks()).isEqualTo(Map.of(chunk, (long) DATA.length));
    assertThat(repository.read(List.of(chunk))).hasBinaryContent(DATA);
    repository.delete(chunk);
    assertThat(raw.list("chunks")).isEmpty();
  }

  @Test
  void laterRangesReadAndAuthenticateOnlyTheirBlocks() throws IOException {
    Random random = new Random(1);
    byte[] plain = new byte[300_001];
    random.nextBytes(plain);
    ObjectStore store = open(KEY);
    store.put("chunks/a", plain);
    assertThat(store.get("chunks/a", 5, 7)).isEqualTo(ObjectStore.slice(plain, 5, 7));
    String name = "chunks/" + raw.list("chunks").getFirst();
    byte[] stored = raw.get(name);
    stored[100] ^= 1;
    raw.put(name, stored);

    for (int i = 0; i < 50; i++) {
      int offset = random.nextInt(40_000, plain.length);
      int length = random.nextInt(1, 100_000);
      assertThat(store.get("chunks/a", offset, length))
          .isEqualTo(ObjectStore.slice(plain, offset, length));
    }
    assertThatThrownBy(() -> store.get("chunks/a", 5, 7)).hasMessageContaining("corrupt");
    assertThatThrownBy(() -> open(KEY).get("chunks/a", 200_000, 7)).hasMessageContaining("corrupt");
  }

  @Test
  void walPartsAreListedInOrderWithoutShowingTheirChecksums() throws IOException {
    List<String> names = new ArrayList<>();
    for (int from = 0; from < 10; from++) {
      new LogArchive(open(KEY)).append("h", from, DATA);
      names.add(LogPart.of(from, DATA).name());
    }

    assertThat(open(KEY).list("log/h")).isEqualTo(names);
    assertThat(raw.list("log/h")).hasSize(10).noneMatch(name -> name.contains("-"));
  }

  @Test
  void everyChangedTruncatedMovedOrPlainObjectIsRefused() throws IOException {
    open(KEY).put("backups/a", DATA);
    byte[] stored = raw.get("backups/a");
    for (int at = 0; at < stored.length; at++) {
      byte[] changed = stored.clone();
      changed[at] ^= 1;
      assertRefused("backups/a", changed);
      assertRefused("backups/a", Arrays.copyOf(stored, at));
    }
    assertRefused("backups/b", stored);
    assertRefused("backups/a", DATA);
  }

  @Test
  void wrongOrMissingKeyChangesNothing() throws IOException {
    open(KEY).put("backups/a", DATA);

    assertThatThrownBy(() -> open(OTHER).put("backups/b", DATA)).hasMessageContaining("wrong key");
    assertThatThrownBy(() -> open(null).put("backups/b", DATA))
        .hasMessageContaining("--backup-key-file");
    assertThatThrownBy(() -> open(null).delete("backups/a")).hasMessageContaining("is encrypted");
    assertThat(raw.list("backups")).containsExactly("a");
  }

  @Test
  void lostMarkerIsReplacedOnlyByTheRightKey() throws IOException {
    open(KEY).put("backups/a", DATA);
    raw.delete("encryption/" + KEY.id());

    assertThatThrownBy(() -> open(OTHER).put("backups/b", DATA)).hasMessageContaining("wrong key");
    open(KEY).put("backups/b", DATA);
    assertThat(raw.list("encryption")).containsExactly(KEY.id());
  }

  @Test
  void keyIsRefusedAfterAPlainWriterEvenIfBothFoundTheRepositoryEmpty() throws IOException {
    ObjectStore late = open(KEY);
    assertThat(late.list("backups")).isEmpty();
    new Repository(open(null)).put(Chunk.of(DATA), DATA);

    assertThatThrownBy(() -> late.put("backups/a", DATA)).hasMessageContaining("not encrypted");
    assertThatThrownBy(() -> open(KEY).list("backups")).hasMessageContaining("not encrypted");
    assertThat(open(null).list("backups")).isEmpty();
  }

  @Test
  void plainWriterIsRefusedAfterAKeyEvenIfBothFoundTheRepositoryEmpty() throws IOException {
    ObjectStore late = open(null);
    assertThat(late.list("backups")).isEmpty();
    open(KEY).put("histories/a", DATA);

    assertThatThrownBy(() -> late.put("histories/b", DATA)).hasMessageContaining("is encrypted");
    assertThat(raw.list("histories")).containsExactly("a");
  }

  @Test
  void pruneTakesItsLockOnAFullDisk() throws IOException {
    open(KEY).put("backups/a", DATA);
    raw.fill();

    try (var _ =
        RepositoryLock.take(
            open(KEY),
            RepositoryLock.Purpose.PRUNE,
            new SettableClock(),
            new SplittableRandom(1))) {
      assertThat(open(KEY).list("locks")).hasSize(1);
    }
  }

  private void assertRefused(String key, byte[] stored) {
    raw.put(key, stored);
    assertThatThrownBy(() -> open(KEY).get(key)).hasMessageContaining(key + " is corrupt");
  }

  private ObjectStore open(@Nullable RepositoryKey key) {
    return new KeyCheckedStore(raw, key);
  }
}
