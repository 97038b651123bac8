package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import io.trivet.testing.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Concurrent MSETs and MGETs of a simulated cluster, which their home joins (ADR 0140).
@ExtendWith(SimSeeds.class)
final class JoinedCommandsTest {
  private static final int CLIENTS = 12;
  private static final int ROUNDS = 6;

  @Test
  void clientsReadTheirOwnWritesAndNoPartOfAnothersThroughAFailover() {
    TestSeeds.required(1)
        .forEach(seed -> {
          SimLedgers ledgers = new SimLedgers(seed, SimPlant.NONE);
          SimSeeds.run(
              JoinedCommandsTest.class,
              seed,
              () -> {
                ledgers.simulation.runWith(() -> run(ledgers));
                return ledgers;
              });
        });
  }

  private static void run(SimLedgers ledgers) {
    SimMachines machines = ledgers.machines;
    machines.areClientsHeld = true;
    ledgers.settle(new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 1));
    SimMachine victim =
        SimLedgers.primaryOf(ledgers.groups.get(ledgers.world.random.nextInt(2))).machine;
    List<SimMachine> nodes = machines.all().stream().filter(each -> !each.equals(victim)).toList();
    List<SimCommandClient> clients = new ArrayList<>();
    for (int number = 0; number < CLIENTS; number++) {
      clients.add(new SimCommandClient(machines, nodes.get(number % nodes.size())));
      List<String> keys = new ArrayList<>();
      for (String name : List.of("own" + number, "shared" + number % 3)) {
        ledgers.groups.forEach(group -> keys.add("{" + group.key(0) + "}" + name));
      }
      writeAndRead(clients.getLast(), keys, ROUNDS);
    }
    ledgers.failAtFrame(
        ledgers.world.random.nextInt(3 * ROUNDS),
        _ -> machines.stopFor(victim, 1_500 * MS, victim::killed));
    ledgers.await(
        "the replies",
        () -> clients.stream().allMatch(SimCommandClient::isIdle) && !ledgers.isFaultPending());
  }

  /// @param keys two of the client's own, and two that others write too
  private static void writeAndRead(SimCommandClient client, List<String> keys, int rounds) {
    if (rounds == 0) {
      return;
    }
    String value = keys.getFirst() + ":" + rounds;
    Consumer<Object> check =
        reply -> {
          Object shared = reply instanceof List<?> values ? values.getLast() : "";
          assertThat(reply).isEqualTo(List.of(value, value, shared, shared));
          writeAndRead(client, keys, rounds - 1);
        };
    client.ask(
        "MSET " + String.join(" " + value + " ", keys) + " " + value,
        reply -> {
          assertThat(reply).isEqualTo("OK");
          client.ask("MGET " + String.join(" ", keys), check);
        });
  }
}
