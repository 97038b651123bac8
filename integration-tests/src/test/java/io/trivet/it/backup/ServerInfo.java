package io.trivet.it.backup;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// INFO of a port on the loopback.
record ServerInfo(int port) {

  String field(String name) throws IOException {
    return field("default", name);
  }

  String field(String section, String name) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      Matcher line =
          Pattern.compile("(?m)^" + name + ":(.*)$").matcher(wire.call("INFO", section).text());
      return line.find() ? line.group(1) : "";
    }
  }

  long number(String name) throws IOException {
    return Long.parseLong(field(name));
  }

  void await(String name, String value) {
    Patience.until(() -> name + " " + value + " on " + port, () -> field(name).equals(value));
  }
}
