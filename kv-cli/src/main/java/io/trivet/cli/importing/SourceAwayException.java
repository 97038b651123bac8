package io.trivet.cli.importing;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The source is out of reach, or takes no command for now. What was sent may have been executed.
final class SourceAwayException extends IOException {
  private static final long serialVersionUID = 1;

  SourceAwayException(String message, @Nullable IOException cause) {
    super(message, cause);
  }
}
