package io.trivet.it.cluster;

import java.util.Objects;

/// A library that keeps its state in the server, used as its documentation shows: a text is left
/// with it, as a job, a session or under a lock, and is fetched later. It has its default key
/// names. One that takes two ports leaves the text through the first and fetches it through both.
interface Framework extends AutoCloseable {

  /// Returns the ticket when the library has said that it has the text.
  String leave(String text) throws Exception;

  /// The text that a ticket was given for.
  String fetch(String ticket) throws Exception;

  @Override
  void close();

  /// One of `frameworks.py`.
  static Framework python(String name, int port, int otherPort) {
    return of(new ClientProcess("python", "frameworks.py", name, "" + port, "" + otherPort));
  }

  /// One of `frameworks.js`.
  static Framework node(String name, int port, int otherPort) {
    return of(new ClientProcess("node", "frameworks.js", name, "" + port, "" + otherPort));
  }

  /// Sidekiq, as `sidekiq.rb` uses it.
  static Framework sidekiq(int port, int otherPort) {
    return of(new ClientProcess("ruby", "sidekiq.rb", "" + port, "" + otherPort));
  }

  private static Framework of(ClientProcess process) {
    return new Framework() {
      @Override
      public String leave(String text) {
        return Objects.requireNonNull(process.call("leave", text));
      }

      @Override
      public String fetch(String ticket) {
        return String.valueOf(process.call("fetch", ticket));
      }

      @Override
      public void close() {
        process.close();
      }
    };
  }
}
