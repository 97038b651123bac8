package io.trivet.storage.event;

import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hears which keys each transaction has changed, in whatever database.
///
/// Threads: the transaction's, which still holds its slots. It must neither wait nor throw.
public interface ChangeListener {

  /// These keys are not what they were.
  ///
  /// @param author who has made all of these changes itself, if that is a reader
  /// @param sequence what has to be committed before anybody may hear of it (I21)
  void changed(List<Bytes> keys, @Nullable KeyReader author, long sequence);

  /// Any key may have changed: databases were flushed or exchanged.
  void flushed(long sequence);
}
