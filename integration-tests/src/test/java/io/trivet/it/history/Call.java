package io.trivet.it.history;

/// One request: what, on which key, with which value.
///
/// @param key begins with the name of its [Workload] and a colon; no blanks
/// @param value what is written, or [#NONE]; no blanks
public record Call(Verb verb, String key, String value) {
  /// The value of a request that writes none.
  public static final String NONE = "-";

  /// A request without a value.
  public static Call of(Verb verb, String key) {
    return new Call(verb, key, NONE);
  }

  /// Whether its key names a [KeyGroup].
  public boolean isOnGroup() {
    return Workload.of(key).usesGroups();
  }

  /// A key in the slot to which a client of the shard ports sends it.
  public String routingKey() {
    return verb == Verb.TXN_COMMAND || verb == Verb.GET_MEMBER ? new KeyGroup(key).key(value) : key;
  }

  @Override
  public String toString() {
    return verb.word() + " " + key + " " + value;
  }
}
