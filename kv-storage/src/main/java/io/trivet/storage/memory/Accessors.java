package io.trivet.storage.memory;

import static io.trivet.storage.memory.LibC.ALL;
import static java.lang.invoke.MethodType.methodType;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle.AccessMode;
import java.lang.reflect.Field;
import java.nio.ByteOrder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The method handles by which [Native] reaches a plain address (ADR 0037).
///
/// They are those of `sun.misc.Unsafe` where the JVM allows it: an access is one instruction then.
/// Else they are those of a segment over all memory, which do the same with more code.
final class Accessors {

  private static final MethodType COPY = methodType(void.class, long.class, long.class, long.class);

  private final @Nullable Object unsafe;

  private Accessors(@Nullable Object unsafe) {
    this.unsafe = unsafe;
  }

  /// The fastest that this JVM allows without a warning.
  static Accessors fastest() {
    boolean isUsable =
        "allow".equals(System.getProperty("sun.misc.unsafe.memory.access"))
            && ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    return new Accessors(isUsable ? findUnsafe() : null);
  }

  /// Those that every JVM has.
  static Accessors ofSegment() {
    return new Accessors(null);
  }

  boolean areDirect() {
    return unsafe != null;
  }

  /// `(long address)` to the number there, little-endian.
  MethodHandle getter(ValueLayout number) {
    return unsafe == null
        ? ofSegment(number, AccessMode.GET)
        : ofUnsafe(unsafe, "get" + name(number), methodType(number.carrier(), long.class));
  }

  /// `(long address, number)`.
  MethodHandle setter(ValueLayout number) {
    MethodType type = methodType(void.class, long.class, number.carrier());
    return unsafe == null
        ? ofSegment(number, AccessMode.SET)
        : ofUnsafe(unsafe, "put" + name(number), type);
  }

  /// `(long source, long target, long bytes)`; the two may overlap.
  MethodHandle copier() {
    if (unsafe != null) {
      return ofUnsafe(unsafe, "copyMemory", COPY);
    }
    try {
      return MethodHandles.lookup().findStatic(Accessors.class, "copy", COPY);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("copy", e);
    }
  }

  static void copy(long source, long target, long bytes) {
    MemorySegment.copy(ALL, source, ALL, target, bytes);
  }

  private static MethodHandle ofSegment(ValueLayout number, AccessMode mode) {
    ValueLayout anywhere = number.withOrder(ByteOrder.LITTLE_ENDIAN).withByteAlignment(1);
    return anywhere.varHandle().toMethodHandle(mode).bindTo(ALL);
  }

  private static MethodHandle ofUnsafe(Object unsafe, String name, MethodType type) {
    try {
      return MethodHandles.publicLookup().bind(unsafe, name, type);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }

  private static String name(ValueLayout number) {
    String type = number.carrier().getName();
    return type.substring(0, 1).toUpperCase(Locale.ROOT) + type.substring(1);
  }

  /// By name, for a later JDK will have neither the class nor these methods.
  private static @Nullable Object findUnsafe() {
    try {
      Class<?> type = Class.forName("sun.misc.Unsafe");
      var _ = type.getMethod("getLong", long.class);
      Field instance = type.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      return instance.get(null);
    } catch (ReflectiveOperationException _) {
      return null;
    }
  }
}
