package io.trivet.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.backup.Dataset;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Sends commands to a port, each time on a new connection.
public record TestSite(int port) {
  private static final int BATCH = 500;

  /// Sends commands whose arguments are separated by spaces, and returns the last reply as text.
  public String ask(String... lines) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      String reply = "";
      for (String line : lines) {
        reply = wire.call(line.split(" ", -1)).text();
      }
      return reply;
    }
  }

  /// The same for commands that must succeed.
  public void run(String... lines) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      for (String line : lines) {
        WireReply reply = wire.call(line.split(" ", -1));
        assertThat(reply.isError()).as("%.60s: %s", line, reply).isFalse();
      }
    }
  }

  /// Adds numbered elements, many per command.
  ///
  /// @param element a format for the number
  public void fill(String command, int count, String element) throws IOException {
    for (int from = 0; from < count; from += BATCH) {
      run(
          IntStream.range(from, Math.min(count, from + BATCH))
              .mapToObj(element::formatted)
              .collect(Collectors.joining(" ", command + " ", "")));
    }
  }

  /// See [Dataset#change].
  public void change(int round) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      Dataset.change(wire, round);
    }
  }

  /// See [Dataset#read].
  public SortedMap<String, String> contents() throws IOException {
    try (Wire wire = Wire.connect(port)) {
      return Dataset.read(wire);
    }
  }

  /// Waits until a command gets a reply.
  public void await(TestLink link, String line, String reply) {
    link.await(line + " to answer " + reply, () -> ask(line).startsWith(reply));
  }

  public String address() {
    return "127.0.0.1:" + port;
  }
}
