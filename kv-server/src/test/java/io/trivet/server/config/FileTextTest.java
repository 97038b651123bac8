package io.trivet.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileTextTest {
  private static final String BLOCK =
      "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----";

  @Test
  void aPemBlockIsFoundAmongNulsAndInUtf16(@TempDir Path folder) throws IOException {
    Path padded = Files.writeString(folder.resolve("padded.pem"), BLOCK + "\n\0");
    Path wide = Files.writeString(folder.resolve("wide.pem"), BLOCK, StandardCharsets.UTF_16);

    assertThat(FileText.readPem(padded)).contains(BLOCK);
    assertThat(FileText.readPem(wide)).isEqualTo(BLOCK);
  }
}
