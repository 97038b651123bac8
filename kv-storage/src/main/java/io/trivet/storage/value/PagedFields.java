package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.page.Position;
import java.util.ArrayList;
import java.util.List;

/// The trees of an expanded hash: its fields with their values and times, and, from its first time
/// on, the fields that expire by time and name, which is the same order on every copy.
///
/// Invariant: the [PageSet#note] is the earliest time, so that it is known without a page. While
/// fields at or below a watermark remain, it is the negated watermark instead (ADR 0128).
final class PagedFields {
  /// A time that has passed on every clock.
  private static final long LONG_AGO_MS = 1;

  private final PagedMembers members;
  private final PageSet pages;

  PagedFields(PagedForm form) {
    this.members = new PagedMembers(form);
    this.pages = form.pages();
  }

  PagedMembers members() {
    return members;
  }

  boolean hasTimes() {
    return members.form().hasTimes();
  }

  /// The earliest time, or [HashValue#NEVER].
  long firstMs() {
    return pages.note() < 0 ? LONG_AGO_MS : pages.note();
  }

  /// See [HashValue#watermarkMs()].
  long watermarkMs() {
    return watermarkOf(pages);
  }

  /// The same from the pages of a hash.
  static long watermarkOf(PageSet pages) {
    return Math.max(HashValue.NEVER, -pages.note());
  }

  /// See [HashValue#watermarkMs(long)].
  void watermarkMs(long ms) {
    pages.note(-ms);
  }

  /// See [HashValue#removeWatermark].
  void removeWatermark(long firstMs) {
    pages.note(firstMs);
  }

  /// Sets a field with its time, and says whether it is new.
  boolean put(byte[] field, byte[] value, long expiresAtMs) {
    Position position = members.find(field);
    long formerMs = position.isFound() ? position.number() : HashValue.NEVER;
    members.put(position, field, value, expiresAtMs);
    reorder(field, formerMs, expiresAtMs);
    return !position.isFound();
  }

  /// Changes the time of a field, and says whether there is such a field.
  boolean expireAt(byte[] field, long expiresAtMs) {
    Position position = members.find(field);
    if (position.isFound()) {
      put(field, position.payload(), expiresAtMs);
    }
    return position.isFound();
  }

  /// Removes a field, and says whether it was there.
  boolean remove(byte[] field) {
    Position position = members.find(field);
    if (position.isFound()) {
      long formerMs = position.number();
      members.remove(position, field);
      reorder(field, formerMs, HashValue.NEVER);
    }
    return position.isFound();
  }

  private void reorder(byte[] field, long formerMs, long expiresAtMs) {
    if (formerMs == expiresAtMs) {
      return;
    }
    if (!hasTimes()) {
      members.form().addTimes();
    }
    PageTree order = order();
    if (formerMs != HashValue.NEVER) {
      Position former = order.find(formerMs, field);
      if (!former.isFound()) {
        throw new CorruptValueException("a field of a hash is missing from the order of times");
      }
      order.remove(former);
      if (formerMs == firstMs() || formerMs <= watermarkMs()) {
        long nextMs = order.size() == 0 ? HashValue.NEVER : order.at(0, 1).key();
        if (nextMs == HashValue.NEVER || nextMs > watermarkMs()) {
          pages.note(nextMs);
        }
      }
    }
    if (expiresAtMs != HashValue.NEVER) {
      order.insert(order.find(expiresAtMs, field), expiresAtMs, field, Cell.NO_BYTES, 0);
      pages.note(firstMs() == HashValue.NEVER ? expiresAtMs : Math.min(pages.note(), expiresAtMs));
    }
  }

  /// How many fields have a time up to this one.
  int dueCount(long nowMs) {
    return firstMs() == HashValue.NEVER || firstMs() > nowMs
        ? 0
        : order().rankOf(Math.min(nowMs, HashValue.LATEST_MS) + 1, Cell.NO_BYTES, false);
  }

  /// The fields with the earliest times, so many at most.
  List<Bytes> first(int count) {
    List<Bytes> fields = new ArrayList<>();
    if (hasTimes()) {
      int end = Math.min(count, order().size());
      order().walk(0, end, false, end, cell -> fields.add(Bytes.of(cell.name())));
    }
    return fields;
  }

  /// Notes the cold pages that a change of a field needs, but for its new time.
  void want(byte[] field) {
    if (members.want(field) && hasTimes()) {
      Position position = members.find(field);
      if (position.isFound()) {
        want(field, position.number());
      }
    }
  }

  /// Notes the cold pages that it takes to give a field this time, or to take that away. The first
  /// time of any other field is among them.
  void want(byte[] field, long expiresAtMs) {
    if (hasTimes() && expiresAtMs != HashValue.NEVER) {
      order().want(expiresAtMs, field);
      wantTimes(2);
    }
  }

  /// Notes the cold pages with so many of the earliest times; returns whether there are none.
  boolean wantTimes(long count) {
    return !hasTimes() || order().want(0, count);
  }

  /// Notes the cold pages that the removal of so many of the first fields to expire needs.
  void wantFirst(int count) {
    if (wantTimes(count + 1L) && hasTimes()) {
      int end = Math.min(count, order().size());
      order()
          .walk(
              0,
              end,
              false,
              end,
              cell -> {
                members.want(cell.name());
                return true;
              });
    }
  }

  private PageTree order() {
    return pages.tree(1);
  }
}
