package io.trivet.server.command.generic;

import io.trivet.server.command.Composition;
import io.trivet.server.resp.Request;
import io.trivet.storage.key.Slot;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pattern of SORT's BY and GET, which leads from an element to a value elsewhere.
///
/// ```
/// #                    the element itself (GET only)
/// prefix * suffix      the string at the key in which the element takes the place of the star
/// ...->field           that field of the hash at the key
/// ```
///
/// A pattern without a star leads to nothing.
final class SortPattern {
  private final boolean isElement;
  private final int star;
  private final byte[] key;
  private final @Nullable Bytes field;

  private SortPattern(boolean isElement, int star, byte[] key, @Nullable Bytes field) {
    this.isElement = isElement;
    this.star = star;
    this.key = key;
    this.field = field;
  }

  /// The pattern that `text` is.
  static SortPattern of(Bytes text) {
    boolean isElement = text.length() == 1 && text.at(0) == '#';
    int star = text.toString().indexOf('*');
    int arrow = star < 0 ? -1 : text.toString().indexOf("->", star + 1);
    boolean hasField = arrow >= 0 && arrow + 2 < text.length();
    Bytes field = hasField ? text.slice(arrow + 2, text.length()) : null;
    Bytes key = hasField ? text.slice(0, arrow) : text;
    return new SortPattern(isElement, star, key.array(), field);
  }

  /// Whether it leads to keys, different ones for different elements.
  boolean leadsToKeys() {
    return star >= 0;
  }

  /// Whether all keys that it leads to are in this slot, because of a hash tag before the star.
  boolean staysIn(int slot) {
    String text = Bytes.of(key).toString();
    int open = text.indexOf('{');
    int close = text.indexOf('}', open + 1);
    boolean isTagged = open >= 0 && close > open + 1 && close < star;
    return !leadsToKeys() || (isTagged && Slot.of(key) == slot);
  }

  /// The key that it leads to from `element`; only if [#leadsToKeys].
  Bytes key(Bytes element) {
    byte[] bytes = new byte[key.length - 1 + element.length()];
    System.arraycopy(key, 0, bytes, 0, star);
    System.arraycopy(element.array(), 0, bytes, star, element.length());
    int behind = key.length - star - 1;
    System.arraycopy(key, star + 1, bytes, bytes.length - behind, behind);
    return Bytes.of(bytes);
  }

  /// Whether it is `#`.
  boolean isElement() {
    return isElement;
  }

  /// The command that reads [#value]; only if [#leadsToKeys].
  Request read(Bytes element) {
    return field == null
        ? Composition.command("get", key(element))
        : Composition.command("hget", key(element), field);
  }

  /// What it leads to from `element`, or null if there is nothing of the right type.
  @Nullable Bytes value(Bytes element, KeyspaceTxn txn) {
    if (isElement) {
      return element;
    }
    if (!leadsToKeys()) {
      return null;
    }
    List<@Nullable Bytes> found = new ArrayList<>(1);
    txn.readOnce(() -> found.add(valueAt(key(element), txn)));
    return found.getFirst();
  }

  private @Nullable Bytes valueAt(Bytes source, KeyspaceTxn txn) {
    ValueType type = txn.type(source);
    if (type != (field == null ? ValueType.STRING : ValueType.HASH)) {
      var _ = txn.exists(source); // counts the lookup
      return null;
    }
    if (field == null) {
      return txn.string(source);
    }
    HashValue hash = txn.view(CollectionType.HASH, source);
    return hash == null ? null : hash.get(field);
  }
}
