package io.trivet.server.cluster.leader;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.util.Iterator;
import java.util.List;

/// Reads a list of words in order. A missing or malformed one is an [IllegalArgumentException].
final class Fields {
  private final Iterator<String> words;

  Fields(List<String> words) {
    this.words = words.iterator();
  }

  /// The words of a line.
  static Fields of(String line) {
    return new Fields(List.of(line.split(" ", -1)));
  }

  boolean hasMore() {
    return words.hasNext();
  }

  String word() {
    if (!words.hasNext()) {
      throw new IllegalArgumentException("an argument is missing");
    }
    return words.next();
  }

  /// Zero or more.
  long number() {
    String word = word();
    if (!word.matches("[0-9]{1,19}")) {
      throw new IllegalArgumentException("'" + word + "' is not a number");
    }
    return Long.parseLong(word);
  }

  /// Zero or more.
  int integer() {
    long number = number();
    if (number > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(number + " is out of range");
    }
    return (int) number;
  }

  boolean flag() {
    return number() != 0;
  }

  NodeId node() {
    return new NodeId(word());
  }

  NodeAddress address() {
    String word = word();
    NodeAddress address = NodeAddress.parse(word);
    if (address == null) {
      throw new IllegalArgumentException("'" + word + "' is not HOST:PORT");
    }
    return address;
  }

  /// Requires that no word is left.
  void end() {
    if (words.hasNext()) {
      throw new IllegalArgumentException("unexpected argument '" + words.next() + "'");
    }
  }
}
