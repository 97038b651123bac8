package io.trivet.server.link.runner;

import io.trivet.server.link.LinkState;
import java.io.IOException;
import java.util.function.UnaryOperator;

/// The records of one link at its source or its target.
///
/// A caller reads all shards before it updates any, and an update fails if another has come in
/// between. So the updates that succeed on all shards have one order, and each fences the earlier
/// ones.
public interface LinkEnd {

  /// The site, for messages.
  String name();

  /// Reads the records. An [#update] must follow before any batch.
  LinkSurvey refresh() throws IOException;

  /// The records after the last [#refresh] or own change.
  LinkSurvey known();

  /// Durably changes each shard's state and token, provided that it still has the [#known] token.
  void update(UnaryOperator<LinkState> change) throws IOException;
}
