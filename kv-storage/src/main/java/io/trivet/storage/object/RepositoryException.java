package io.trivet.storage.object;

import com.google.errorprone.annotations.FormatMethod;
import java.io.IOException;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// A repository does not have what is wanted of it, or not as it was written. The message says
/// what, and what can be done.
public final class RepositoryException extends IOException {

  @Serial private static final long serialVersionUID = 1;

  @FormatMethod
  public RepositoryException(String format, @Nullable Object... values) {
    super(format.formatted(values));
  }
}
