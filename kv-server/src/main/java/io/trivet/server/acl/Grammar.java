package io.trivet.server.acl;

/// What the meaning of rules depends on.
///
/// @param beginsWithAllChannels acl-pubsub-default: whether a new selector has all channels
public record Grammar(CommandCatalog catalog, boolean beginsWithAllChannels) {
  /// A selector before its first rule.
  Selector newSelector() {
    return new Selector(beginsWithAllChannels);
  }
}
