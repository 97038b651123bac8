package io.trivet.storage.page;

/// A row is missing, or is not the page that its parent refers to.
public final class CorruptPageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  CorruptPageException(String message) {
    super(message);
  }
}
