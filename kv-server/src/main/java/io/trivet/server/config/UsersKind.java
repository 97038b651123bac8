package io.trivet.server.config;

import java.util.ArrayList;
import java.util.List;

/// The name of a user and its rules, which are read when the commands are known. Directives add up;
/// one for the same user takes the place of that in a file that was read before.
record UsersKind() implements ValueKind<List<List<String>>> {
  @Override
  public List<List<String>> parse(List<String> words, List<List<String>> current)
      throws BadValueException {
    if (words.isEmpty()) {
      throw new BadValueException("wrong number of arguments");
    }
    List<List<String>> users = new ArrayList<>(current);
    users.removeIf(earlier -> earlier.getFirst().equals(words.getFirst()));
    users.add(List.copyOf(words));
    return List.copyOf(users);
  }

  @Override
  public String show(List<List<String>> value) {
    return "";
  }

  @Override
  public List<List<String>> lines(List<List<String>> value) {
    return value;
  }

  @Override
  public String describe() {
    return "name and rules; repeated";
  }
}
