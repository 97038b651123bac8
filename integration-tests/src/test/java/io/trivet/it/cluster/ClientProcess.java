package io.trivet.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A program of `integration-tests/clients`, which calls a library of another language when it is
/// asked to. Load and checks so stay here, the same for all libraries.
///
/// A call is a line to its standard input, the outcome a line of its output, with tabs between the
/// words. Calls run side by side, and end in any order.
///
/// | call | outcome |
/// |---|---|
/// | `ID METHOD ARGUMENT...` | `ID value TEXT`, `ID absent` or `ID error TEXT` |
///
/// Threads: any; one of its own reads the outcomes.
final class ClientProcess implements AutoCloseable {
  private static final Path RUN = Path.of("clients", "run").toAbsolutePath();

  private final Process process;
  private final PrintWriter calls;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<String, CompletableFuture<List<String>>> awaited = new ConcurrentHashMap<>();
  private final CompletableFuture<List<String>> end;

  /// What the library has thrown, in its own words.
  static final class CallFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CallFailedException(String message) {
      super(message);
    }
  }

  /// Starts a program, and does not wait for it.
  ///
  /// @param words as `node`, `calls.js` and its arguments
  ClientProcess(String... words) {
    this.process = start(words);
    this.calls = new PrintWriter(process.outputWriter(UTF_8), true);
    this.end = process.onExit().thenApply(p -> List.of("", "error", "exit code " + p.exitValue()));
    Thread.ofPlatform().daemon().start(this::readOutcomes);
  }

  /// Returns when the libraries are installed, which may take a minute the first time.
  static void install() {
    if (start().onExit().join().exitValue() != 0) {
      throw new IllegalStateException(RUN + " failed; its reason is in the output");
    }
  }

  /// Has a method called, and waits as long as the library does.
  ///
  /// @param words its name and its arguments, without tabs or ends of lines
  /// @throws CallFailedException also if the program has ended
  @Nullable String call(String... words) {
    String id = Long.toString(lastId.incrementAndGet());
    CompletableFuture<List<String>> answer = new CompletableFuture<>();
    awaited.put(id, answer);
    calls.println(id + "\t" + String.join("\t", words));
    List<String> outcome = answer.applyToEither(end, first -> first).join();
    return switch (outcome.get(1)) {
      case "value" -> outcome.get(2);
      case "absent" -> null;
      default -> throw new CallFailedException(outcome.get(2));
    };
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly(); // which leaves the output to be read to its end
    end.join();
  }

  private static Process start(String... words) {
    List<String> command = new ArrayList<>(List.of(RUN.toString()));
    command.addAll(List.of(words));
    try {
      return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void readOutcomes() {
    process
        .inputReader(UTF_8)
        .lines()
        .forEach(line -> {
          List<String> outcome = List.of(line.split("\t", 3));
          Objects.requireNonNull(awaited.remove(outcome.getFirst()), line).complete(outcome);
        });
  }
}
