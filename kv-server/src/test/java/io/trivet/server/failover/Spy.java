package io.trivet.server.failover;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Wraps one method of an interface, so that a check or a planted bug need not repeat the others.
final class Spy {
  /// What happens instead of a call.
  @FunctionalInterface
  interface Advice {
    @Nullable Object around(Supplier<@Nullable Object> original, Object[] arguments);
  }

  private Spy() {}

  static <T> T on(Class<T> type, T target, String name, Advice advice) {
    SimWatch.check(
        Stream.of(type.getMethods()).anyMatch(method -> method.getName().equals(name)),
        "%s has no method %s",
        type,
        name);
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                method.getName().equals(name)
                    ? advice.around(() -> call(target, method, arguments), arguments)
                    : call(target, method, arguments)));
  }

  /// Asks for the target at each call.
  static <T> T lazy(Class<T> type, Supplier<Object> target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> call(target.get(), method, arguments)));
  }

  private static @Nullable Object call(Object target, Method method, Object[] arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw Spy.<RuntimeException>rethrow(e.getCause());
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  /// The interface declares what its method throws, so the proxy passes it on.
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> E rethrow(Throwable thrown) throws E {
    throw (E) thrown;
  }
}
