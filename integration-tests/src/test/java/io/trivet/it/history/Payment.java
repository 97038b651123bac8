package io.trivet.it.history;

/// A transfer between two members of a [KeyGroup], written `a>b:5` as the value of a call.
public record Payment(String from, String to, long amount) {

  /// The payment of a call.
  public static Payment of(Call call) {
    String[] parts = call.value().split("[>:]", -1);
    return new Payment(parts[0], parts[1], Long.parseLong(parts[2]));
  }

  @Override
  public String toString() {
    return from + ">" + to + ":" + amount;
  }
}
