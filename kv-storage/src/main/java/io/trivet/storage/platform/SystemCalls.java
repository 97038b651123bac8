package io.trivet.storage.platform;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/// Calls of the operating system that the JDK does not offer.
///
/// Threads: any.
public final class SystemCalls {

  /// For [#niceThread].
  public static final int CALLING_THREAD = 0;

  private static final int PRIO_PROCESS = 0;
  private static final int GROUP_AND_OTHERS = 0b000_111_111;
  private static final int SIGHUP = 1;
  private static final long SIG_IGN = 1;

  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int MSG_NOSIGNAL = 0x4000;

  /// Bytes of sockaddr_un: the family, then the name.
  private static final int NAME_AT = Short.BYTES;

  private static final int LONGEST_NAME = 108;

  private static final long LONGEST_SYSCTL = 255;

  private SystemCalls() {}

  /// Keeps the process alive when its terminal is closed.
  public static void ignoreHangUp() {
    try {
      var _ = (long) handle("signal", JAVA_LONG, JAVA_INT, JAVA_LONG).invokeExact(SIGHUP, SIG_IGN);
    } catch (Throwable e) {
      throw new AssertionError("signal downcall", e);
    }
  }

  /// Makes the files that this process creates from now on accessible only to its user.
  public static void createPrivateFiles() {
    try {
      var _ = (int) handle("umask", JAVA_INT, JAVA_INT).invokeExact(GROUP_AND_OTHERS);
    } catch (Throwable e) {
      throw new AssertionError("umask downcall", e);
    }
  }

  /// Lowers the priority of a thread of this process for good. Only Linux has a niceness for each
  /// thread; elsewhere the call would slow the whole process, so it does nothing.
  ///
  /// @param thread the kernel's id, or [#CALLING_THREAD]
  public static void niceThread(int thread, int increment) {
    if (Platform.CURRENT != Platform.LINUX) {
      return;
    }
    try {
      int niceness =
          (int)
              handle("getpriority", JAVA_INT, JAVA_INT, JAVA_INT).invokeExact(PRIO_PROCESS, thread);
      var _ =
          (int)
              handle("setpriority", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                  .invokeExact(PRIO_PROCESS, thread, niceness + increment);
    } catch (Throwable e) {
      throw new AssertionError("setpriority downcall", e);
    }
  }

  /// Makes the C library read and write numbers with a decimal point. The JVM has given it the
  /// environment's locale.
  public static void useDecimalPoint() {
    try (Arena arena = Arena.ofConfined()) {
      var _ =
          (long)
              handle("setlocale", JAVA_LONG, JAVA_INT, ADDRESS)
                  .invokeExact(Platform.CURRENT.numericLocaleCategory(), arena.allocateFrom("C"));
    } catch (Throwable e) {
      throw new AssertionError("setlocale downcall", e);
    }
  }

  /// The text of a kernel variable of macOS; empty if the system has none of that name.
  static String sysctl(String name) {
    if (Linker.nativeLinker().defaultLookup().find("sysctlbyname").isEmpty()) {
      return "";
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(LONGEST_SYSCTL + 1); // zeroes
      MemorySegment length = arena.allocateFrom(JAVA_LONG, LONGEST_SYSCTL);
      int result =
          (int)
              handle("sysctlbyname", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG)
                  .invokeExact(arena.allocateFrom(name), text, length, MemorySegment.NULL, 0L);
      return result == 0 ? text.getString(0) : "";
    } catch (Throwable e) {
      throw new AssertionError("sysctlbyname downcall", e);
    }
  }

  /// Sends one message to a Unix datagram socket, on Linux only.
  ///
  /// @param name its path; or its name behind an `@`, if it is in no file system
  /// @throws IOException if nobody takes it
  public static void sendDatagram(String name, byte[] message) throws IOException {
    if (Platform.CURRENT != Platform.LINUX) {
      throw new IOException("notifying a service manager requires Linux");
    }
    byte[] path = name.getBytes(StandardCharsets.UTF_8);
    if (path.length == 0 || path.length >= LONGEST_NAME) {
      throw new IOException("no name of a socket: " + name);
    }
    boolean isAbstract = path[0] == '@';
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(NAME_AT + LONGEST_NAME); // zeroes
      address.set(JAVA_SHORT, 0, AF_UNIX);
      MemorySegment.copy(path, 0, address, JAVA_BYTE, NAME_AT, path.length);
      if (isAbstract) {
        address.set(JAVA_BYTE, NAME_AT, (byte) 0);
      }
      int addressBytes = NAME_AT + path.length + (isAbstract ? 0 : 1);
      if (!send(arena.allocateFrom(JAVA_BYTE, message), address, addressBytes)) {
        throw new IOException("no process listens at " + name);
      }
    }
  }

  private static boolean send(MemorySegment message, MemorySegment address, int addressBytes) {
    try {
      int socket =
          (int)
              handle("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                  .invokeExact((int) AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (socket < 0) {
        return false;
      }
      long sent =
          (long)
              handle("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT)
                  .invokeExact(
                      socket, message, message.byteSize(), MSG_NOSIGNAL, address, addressBytes);
      var _ = (int) handle("close", JAVA_INT, JAVA_INT).invokeExact(socket);
      return sent == message.byteSize();
    } catch (Throwable e) {
      throw new AssertionError("socket downcall", e);
    }
  }

  private static MethodHandle handle(String name, MemoryLayout result, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, parameters));
  }
}
