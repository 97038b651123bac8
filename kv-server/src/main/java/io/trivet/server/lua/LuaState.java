package io.trivet.server.lua;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.util.Objects.requireNonNull;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A native Lua state, and every way by which control passes between it and Java.
///
/// Invariants: no `longjmp` crosses a Java frame, and no throwable a native one.
///
/// Threads: the interpreter's.
final class LuaState implements AutoCloseable {
  /*
   * Lua raises an error by a longjmp to the innermost protected call. So Java enters Lua only
   * through protected calls, and otherwise uses only what cannot raise (LuaStack, Allocator).
   *
   * A builtin must raise errors nevertheless. It pushes the error, makes lua_error itself the hook
   * for "a function returns", and returns. Lua calls that hook at once, with the Java frame gone
   * and the builtin's Lua frame still there: just as if a function in C had raised. A wrapper in
   * Lua would be simpler, but `return redis.call(...)` would be a tail call then, which forgets the
   * line that the error reply has to name.
   *
   * Whatever catches errors (pcall, xpcall, coroutine.resume) is a builtin and comes through
   * `attempt` or `resume`. They put the usual hook back, and raise again if the run is stopped:
   * that is why no script can catch its end.
   */

  /// For [#attempt]: as many results as there are.
  static final int ALL_RESULTS = -1;

  private static final int ON_RETURN = 2;
  private static final int ON_COUNT = 8;
  private static final int STEPS_PER_CALL = 50;
  private static final int YIELDED = 1;

  /// A builtin inside another takes kilobytes of the thread's stack, and an overflow in a call from
  /// native code ends the process. With Lua's own bound of 200, deep JSON would get there.
  private static final int DEEPEST_BUILTIN = 50;

  private final Arena arena = Arena.ofShared();
  private final Pace pace = new Pace(this::pollSoon);
  private final Allocator allocator;
  private final LuaStack lua;
  private final Frames frames;
  private final Arguments arguments;
  private final List<Builtin> builtins = new ArrayList<>();
  private final long builtinStub;
  private final long hookStub;
  private final long main;
  private final int errorHandler;

  private @Nullable Run run;
  private @Nullable String placeOfError;
  private int depth;

  LuaState(long memoryLimitBytes) {
    var function = FunctionDescriptor.of(JAVA_INT, JAVA_LONG);
    var allocation = FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    main = CFunction.NEWSTATE.call(0, 0, 0, 0);
    if (main == 0) {
      throw new OutOfMemoryError("no memory for Lua");
    }
    long refusing = stub("onAllocation", allocation);
    allocator = new Allocator(main, refusing, memoryLimitBytes, pace, this::pollSoon);
    lua = new LuaStack(allocator, pace, arena);
    frames = new Frames(lua, arena);
    arguments = new Arguments(lua, frames);
    builtinStub = stub("onBuiltin", function);
    hookStub = stub("onHook", FunctionDescriptor.ofVoid(JAVA_LONG));
    lua.switchTo(main);
    CFunction.PUSHCCLOSURE.call(main, stub("onError", function), 0, 0);
    errorHandler = lua.keep();
    // Lua makes these strings outside of any protection; one that exists needs no memory.
    for (String message : List.of("error in error handling", "C stack overflow")) {
      lua.push(message);
      lua.keep();
    }
  }

  private long stub(String method, FunctionDescriptor signature) {
    try {
      MethodHandle target = MethodHandles.lookup().bind(this, method, signature.toMethodType());
      return Linker.nativeLinker().upcallStub(target, signature, arena).address();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(method, e);
    }
  }

  LuaStack stack() {
    return lua;
  }

  Arguments arguments() {
    return arguments;
  }

  Frames frames() {
    return frames;
  }

  Allocator allocator() {
    return allocator;
  }

  Pace pace() {
    return pace;
  }

  /// Native memory that lives as long as the state.
  Arena arena() {
    return arena;
  }

  /// Makes `builtin` known; [#pushBuiltin] takes the result.
  int register(Builtin builtin) {
    builtins.add(builtin);
    return builtins.size() - 1;
  }

  /// Takes `upvalues` values, and pushes a function that has them as [LuaStack#upvalue]s.
  void pushBuiltin(int identity, int upvalues) {
    lua.pushNumber(identity);
    lua.insert(-upvalues - 1);
    CFunction.PUSHCCLOSURE.call(lua.thread(), builtinStub, upvalues + 1, 0);
  }

  /// Makes `builtin` a field of the table on top.
  void define(String name, Builtin builtin) {
    pushBuiltin(register(builtin), 0);
    lua.set(-2, name);
  }

  /// Begins a run, with an empty stack.
  void begin(Run next) {
    run = next;
    placeOfError = null;
    hook(main, hookStub, ON_COUNT, pace.instructions());
  }

  Run run() {
    return requireNonNull(run, "no script runs");
  }

  /// Drops what a run or a compilation has left.
  void end() {
    run = null;
    lua.setTop(0);
    allocator.releaseHeapTo(0);
  }

  /// Calls what is all there is on the stack, a function and its arguments, and leaves on top its
  /// result, or else its error and is false.
  ///
  /// @throws LuaError if the run was stopped
  boolean execute() {
    int count = lua.top() - 1;
    lua.pushKept(errorHandler);
    lua.insert(1);
    return protect(count, 1, 1);
  }

  /// Where the error of [#execute] was raised, if that is known.
  @Nullable String placeOfError() {
    return placeOfError;
  }

  /// Replaces a function and its `count` arguments by its `results`, or else by its error and is
  /// false.
  ///
  /// @throws LuaError if the run was stopped
  boolean attempt(int count, int results) {
    return protect(count, results, 0);
  }

  /// As [#attempt], but passes an error on.
  void call(int count, int results) {
    if (!attempt(count, results)) {
      throw LuaError.onTop();
    }
  }

  private boolean protect(int count, int results, int handler) {
    int status = enter(CFunction.PCALL, count, results, handler);
    if (status != 0) {
      pollSoon();
    }
    requireRunning();
    return status == 0;
  }

  /// Lets a suspended `coroutine` go on with the `count` values on its stack; false if it fails.
  ///
  /// @throws LuaError if the run was stopped
  boolean resume(long coroutine, int count) {
    long caller = lua.thread();
    CFunction.SETLEVEL.quick(caller, coroutine, 0, 0);
    lua.switchTo(coroutine);
    pollSoon();
    int status = enter(CFunction.RESUME, count, 0, 0);
    lua.switchTo(caller);
    pollSoon();
    requireRunning();
    return status <= YIELDED;
  }

  /// Gives control to Lua, and tells the status with which it gives it back.
  private int enter(CFunction protectedCall, int count, int results, int handler) {
    int outerDepth = depth;
    allocator.mayRefuse(true);
    int status = (int) protectedCall.call(lua.thread(), count, results, handler);
    allocator.mayRefuse(false);
    if (depth != outerDepth) {
      // Lua's own allocator has failed beneath a builtin. Ends the process, as everywhere then.
      throw new OutOfMemoryError("no memory for Lua");
    }
    return status;
  }

  private void requireRunning() {
    if (isStopped()) {
      throw LuaError.onTop();
    }
  }

  private boolean isStopped() {
    return allocator.isExhausted() || (run != null && run.isStopped());
  }

  @SuppressWarnings("UnusedMethod") // Lua calls it
  private int onBuiltin(long thread) {
    allocator.mayRefuse(false);
    long heapBytes = allocator.heapBytes();
    try {
      if (++depth > DEEPEST_BUILTIN) {
        throw LuaError.plain("C stack overflow");
      }
      requireRunning();
      run().spend(STEPS_PER_CALL + pace.stepsOfCall());
      return builtins.get(lua.identity()).call();
    } catch (LuaError e) {
      pushError(e);
    } catch (Throwable e) { // the root of a call from native code
      run().fail(e);
    } finally {
      depth--;
      allocator.releaseHeapTo(heapBytes);
      allocator.mayRefuse(true);
    }
    if (isStopped()) {
      lua.setTop(0);
      lua.pushNil();
    }
    hook(thread, CFunction.ERROR.address(), ON_RETURN, 0);
    return 1;
  }

  private void pushError(LuaError error) {
    String message = error.getMessage();
    try {
      if (message != null) {
        lua.setTop(0);
        lua.push(error.hasPlace() ? frames.placeOfCall() + message : message);
      }
    } catch (LuaError _) {
      // There is no room for the message, which has stopped the run.
    } catch (Throwable e) {
      run().fail(e);
    }
  }

  @SuppressWarnings("UnusedMethod") // Lua calls it
  private void onHook(long thread) {
    try {
      run().poll();
    } catch (Throwable e) { // the root of a call from native code
      run().fail(e);
    }
    if (isStopped()) {
      hook(thread, CFunction.ERROR.address(), ON_COUNT, 1);
    } else {
      pace.notePoll();
      hook(thread, hookStub, ON_COUNT, pace.instructions());
    }
  }

  /// Has the host asked at the next instruction. Setting a hook begins its count anew, so a loop
  /// that had it set to more could keep it from ever coming.
  private void pollSoon() {
    hook(lua.thread(), hookStub, ON_COUNT, 1);
  }

  @SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // Lua calls it
  private int onError(long thread) {
    try {
      placeOfError = frames.placeOfError();
    } catch (Throwable e) { // the root of a call from native code
      run().fail(e);
    }
    return 1;
  }

  @SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // Lua calls it
  private long onAllocation(long context, long block, long oldBytes, long newBytes) {
    return allocator.reallocate(block, oldBytes, newBytes);
  }

  private static void hook(long thread, long function, int events, int count) {
    CFunction.SETHOOK.quick(thread, function, events, count);
  }

  @Override
  public void close() {
    CFunction.CLOSE.call(main, 0, 0, 0);
    arena.close();
  }
}
