package io.trivet.cli.backup;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.SideBySide;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node, a group or a cluster of which a [Cut] is read, also across a failover, and also if the
/// node that was named is the one that died.
///
/// From here an address that it announces may lead to any other server, as it does from the near
/// end of a tunnel. So none is believed before it has shown the identity of the first.
///
/// Threads: one.
public final class Origin {
  private static final int ATTEMPTS = 4;
  private static final int ANNOUNCE_TIMEOUT_MS = 5_000;

  /// For so long a shard may be without a primary.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// What is done with a cut; after a failure again, with another.
  @FunctionalInterface
  public interface Reading<T> {
    T of(Cut cut) throws IOException;
  }

  private final Clock clock = new SystemClock();
  private final Consumer<String> lines;

  /// The one that was named, then the others.
  private final List<ClientPort> members = new ArrayList<>();

  /// Null before the first answer.
  private @Nullable String identity;

  /// Whether the addresses that it announces lead to its own members from here.
  private boolean isAsAnnounced = true;

  /// It has named a primary at such an address: waiting does not help.
  private volatile boolean leadsElsewhere;

  private Origin(ClientPort entry, Consumer<String> lines) {
    this.lines = lines;
    members.add(entry);
  }

  /// Asks any node or member. An election is waited for; a wrong address or password is not.
  ///
  /// @param lines hears why it waits, or begins again
  public static Origin at(ClientPort entry, Consumer<String> lines) throws IOException {
    Origin origin = new Origin(entry, lines);
    origin.awaitPrimaries();
    return origin;
  }

  /// Eight digits that tell it from others in a place of backups.
  String name() {
    byte[] bytes = Objects.requireNonNull(identity).getBytes(StandardCharsets.UTF_8);
    return Chunk.of(bytes).sha256().substring(0, 8);
  }

  /// The primary of each shard now, without waiting for an election.
  public SortedMap<Integer, ClientPort> primaries() throws IOException {
    return askInTurn().ports();
  }

  /// All its nodes.
  ///
  /// @throws IOException also if their addresses lead elsewhere from here
  public List<ClientPort> nodes() throws IOException {
    List<ClientPort> announced = askInTurn().members();
    if (!announced.isEmpty() && !isAsAnnounced) {
      throw new IOException("the members cannot be reached at their announced addresses from here");
    }
    return announced.isEmpty() ? List.of(members.getFirst()) : announced;
  }

  /// Takes a backup point, which the caller must close. Nothing is retried.
  public Cut cut() throws IOException {
    return Cut.take(awaitPrimaries(), new Pace(0, clock), null);
  }

  /// Takes a cut, and reads it at full speed.
  public <T> T read(Reading<T> reading) throws IOException {
    return read(new Pace(0, clock), null, reading);
  }

  /// @param digested null if the logs of the copies are to have no digests
  <T> T read(Pace pace, Cut.@Nullable Digested digested, Reading<T> reading) throws IOException {
    for (int attempt = 1; ; attempt++) {
      Primaries primaries = awaitPrimaries();
      try (Cut cut = Cut.take(primaries, pace, digested)) {
        return reading.of(cut);
      } catch (IOException e) {
        if (attempt == ATTEMPTS || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        lines.accept(FileFailure.text(e) + "; trying again");
        Pace.sleep(TimeUnit.SECONDS.toNanos(attempt));
      }
    }
  }

  /// Tells all copies the time of a complete backup, so that it is known when a primary is down.
  void announce(long timeMs) {
    try {
      SideBySide.require(
          askInTurn().copies(),
          copy -> {
            ask(copy);
            return copy.call(ANNOUNCE_TIMEOUT_MS, "BACKUP", "DONE", Long.toString(timeMs));
          });
    } catch (IOException _) {
      // A copy that is down learns of the next backup.
    }
  }

  private Primaries awaitPrimaries() throws IOException {
    long startNs = clock.monotonicNs();
    for (int round = 0; ; round++) {
      try {
        return askInTurn();
      } catch (IOException e) {
        boolean mayPass =
            (identity != null && !leadsElsewhere) || e instanceof Primaries.DownException;
        if (!mayPass || clock.monotonicNs() - startNs > PATIENCE_NS) {
          throw e;
        }
        if (round == 0) {
          lines.accept("waiting: " + e.getMessage());
        }
        Pace.sleep(PAUSE_NS);
      }
    }
  }

  /// The first answer whose primaries are all there.
  private Primaries askInTurn() throws IOException {
    for (int index = 0; ; index++) {
      try {
        Primaries primaries = ask(members.get(index));
        SideBySide.require(List.copyOf(primaries.ports().values()), this::ask);
        return primaries;
      } catch (IOException e) {
        if (index == members.size() - 1) {
          throw e;
        }
      }
    }
  }

  private Primaries ask(ClientPort port) throws IOException {
    if (!isAsAnnounced && !port.equals(members.getFirst())) {
      leadsElsewhere = true;
      throw new IOException(
          "%s names %s as its primary, which from here is not of its group: name the primary itself"
              .formatted(members.getFirst().address(), port.address()));
    }
    Primaries answer = Primaries.ask(port);
    if (identity == null) {
      identity = answer.identity();
      isAsAnnounced = !answer.map().isEmpty() || isAmongItsMembers(answer);
      if (isAsAnnounced) {
        answer.members().stream().filter(each -> !each.equals(port)).forEach(members::add);
      }
    } else if (!identity.equals(answer.identity())) {
      throw new IOException(
          port.address() + " is not part of what " + members.getFirst().address() + " belongs to");
    }
    return answer;
  }

  /// Two groups that are set up alike differ in nothing but their processes.
  private static boolean isAmongItsMembers(Primaries first) {
    for (ClientPort member : first.members()) {
      try {
        if (Primaries.ask(member).runId().equals(first.runId())) {
          return true;
        }
      } catch (IOException _) {
        // The next one may be it.
      }
    }
    return false;
  }
}
