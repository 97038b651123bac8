package io.trivet.server.command;

import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.ZSetValue;
import java.util.List;

/// Has the pages in memory that a change of many fields or members needs. Each attempt then misses
/// one level of the trees for all of them, instead of one page.
public final class MemberPages {
  private MemberPages() {}

  /// To set or remove these fields, or to give them this time.
  public static void require(
      KeyspaceTxn txn, HashValue hash, List<Bytes> fields, long expiresAtMs) {
    if (hash.hasColdPages()) {
      ColdPages.require(txn, hash, () -> fields.forEach(field -> hash.want(field, expiresAtMs)));
    }
  }

  /// To add or remove these members.
  public static void require(KeyspaceTxn txn, SetValue set, List<Bytes> members) {
    if (set.hasColdPages()) {
      ColdPages.require(txn, set, () -> members.forEach(set::want));
    }
  }

  /// To remove these members.
  public static void require(KeyspaceTxn txn, ZSetValue zset, List<Bytes> members) {
    if (zset.hasColdPages()) {
      ColdPages.require(txn, zset, () -> members.forEach(zset::want));
    }
  }

  /// To remove the elements of the ranks `[from, to)`.
  public static void requireRanks(KeyspaceTxn txn, ZSetValue zset, int from, int to) {
    if (zset.hasColdPages()) {
      ColdPages.require(txn, zset, () -> zset.wantRanks(from, to));
    }
  }
}
