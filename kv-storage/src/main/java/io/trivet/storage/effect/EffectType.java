package io.trivet.storage.effect;

/// The first byte of an effect.
///
/// ```
///  effect:  type u8        | space varlong | key length varlong | key | what the type adds
///           type u8 + 0x80 | number varlong                          | what the type adds
///
///  PUT_STRING      encoding u8, with Replaced in bits 6 and 7 | expiry varlong | length varlong | bytes
///  PUT_COLLECTION  type u8 | encoding u8 | expiry varlong | rows varlong | (row, value)*
///                  (CollectionEffect in storage.txn says what the rows are)
///  DELETE
///  SET_EXPIRY      expiry varlong
///  PUT_RANGE       offset varlong | bytes
///  HASH_PUT        field | value              HASH_REMOVE   field
///  HASH_SET_EXPIRY expiry varlong | field     HASH_EXPIRE   count varlong
///  SET_ADD         member                     SET_REMOVE    member
///  ZSET_PUT        score u64 | member         ZSET_REMOVE   member
///  LIST_PUSH       first u8 | element          LIST_POP      first u8 | count varlong
///  LIST_SET        index varlong | element    LIST_INSERT   index varlong | element
///  LIST_REMOVE     count zigzag | element     LIST_TRIM     from varlong | to varlong
///  LIST_REMOVE_AT  index varlong              (from peer version 3 on)
///  TRANSFER        move u8 | expiry varlong | source's space varlong | source's key
///                                             (from peer version 3 on)
///  APPEND_CHUNK    bytes, see ValueChunk      (from peer version 4 on)
///  HASH_WATERMARK  expiry varlong             (from peer version 4 on)
///  STREAM_CHANGE   see StreamChanges
///  ASSIGN_SPACE    database varlong           (its space is the one of the effect, its key empty)
///  DIGEST_MARK     slot varlong | hash seed u64 | from order varlong | to order varlong
///  DIGEST_SUM      mark varlong | keys varlong | sum u64
///  KEEP_SLOTS      from varlong | to varlong | split u8, and if that is 1, all as varlong:
///                  parent | child | parent's from | child's from | child's to | sequence
///  DEPENDS_ON      shard varlong | epoch varlong | sequence varlong    (from peer version 3 on)
///  SET_RULES       text, see PlacementRules   (from peer version 4 on)
/// ```
///
/// The second form is for a key that the frame has named before, with its space: the effects of a
/// frame that name a key in full are counted from 0. So a key stands in a frame once, however many
/// effects it has.
///
/// A mark changes nothing: it is the place in the log at which the digest that the sum tells of was
/// taken of some keys ([DigestRange]). The two have space 0 and an empty key, and frames of their
/// own.
///
/// KEEP_SLOTS has the same form. It drops all keys outside the slots `[from, to)`, and only a split
/// writes it ([ShardSplit]).
///
/// SET_RULES has that form and begins its frame. It gives the keys of all later frames their slots,
/// and its own frame changes no key of a database.
///
/// DEPENDS_ON has that form too, and changes nothing. It may be anywhere in a frame, and names a
/// position in another shard's WAL without which a restore omits this frame (T13).
///
/// Byte strings are a varlong length and the bytes; an expiry is milliseconds since 1970, 0 for
/// none; scores are the bits of the double, little-endian. List indexes count from the head.
///
/// Persistent: codes are never changed and never reused. A reader refuses a code that it does not
/// know.
public enum EffectType {
  PUT_STRING(1),
  DELETE(2),
  SET_EXPIRY(3),
  PUT_RANGE(4),
  PUT_COLLECTION(5),
  HASH_PUT(6),
  HASH_REMOVE(7),
  SET_ADD(8),
  SET_REMOVE(9),
  ZSET_PUT(10),
  ZSET_REMOVE(11),
  LIST_PUSH(12),
  LIST_POP(13),
  LIST_SET(14),
  LIST_INSERT(15),
  LIST_REMOVE(16),
  LIST_TRIM(17),
  ASSIGN_SPACE(18),
  DIGEST_MARK(19),
  DIGEST_SUM(20),
  HASH_SET_EXPIRY(21),
  HASH_EXPIRE(22),
  STREAM_CHANGE(23),
  KEEP_SLOTS(24),
  LIST_REMOVE_AT(25),
  TRANSFER(26),
  DEPENDS_ON(27),
  APPEND_CHUNK(28),
  HASH_WATERMARK(29),
  SET_RULES(30);

  /// Is added to the code where the key is one that the frame has named before.
  static final int NAMED_BEFORE = 0x80;

  private static final EffectType[] BY_CODE = values();

  private final int code;

  EffectType(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  /// Whether a frame whose payload begins with this byte changes nothing: a mark or a sum.
  public static boolean isDigest(byte first) {
    return first == DIGEST_MARK.code || first == DIGEST_SUM.code;
  }

  /// Whether a frame whose payload begins with this byte drops slots.
  public static boolean isKeepSlots(byte first) {
    return first == KEEP_SLOTS.code;
  }

  /// Whether a frame whose payload begins with this byte changes the placement rules.
  public static boolean isSetRules(byte first) {
    return first == SET_RULES.code;
  }

  /// Whether a payload that begins with this byte first deletes a key.
  public static boolean isDelete(byte first) {
    return first == DELETE.code;
  }

  static boolean isCode(int code) {
    return code >= 1 && code <= BY_CODE.length;
  }

  static EffectType of(int code) {
    if (!isCode(code)) {
      throw new CorruptEffectException("unknown effect type " + code);
    }
    return BY_CODE[code - 1];
  }
}
