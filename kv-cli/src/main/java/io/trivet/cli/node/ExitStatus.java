package io.trivet.cli.node;

/// The exit codes of all subcommands. The help, the manual page and the reference show this table.
public enum ExitStatus {
  OK(0, "Success; the reported state is healthy."),
  FAILURE(1, "The command failed, or the reported state is not healthy."),
  USAGE(2, "The command line is invalid; nothing was done."),
  ATTENTION(3, "Action is advised: doctor found only warnings, or upgrade-check needs a failover."),
  UNVERIFIED(4, "upgrade-check found no obstacle, but could not check everything."),
  FATAL(74, "The server exited because a disk write or a thread failed."),
  FULL_HEAP(75, "The server exited because its heap was full and it only collected garbage.");

  private final int code;
  private final String meaning;

  ExitStatus(int code, String meaning) {
    this.code = code;
    this.meaning = meaning;
  }

  /// What the process exits with. Persistent: never change, never reuse.
  public int code() {
    return code;
  }

  /// One sentence.
  public String meaning() {
    return meaning;
  }
}
