package io.trivet.server.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Requests of many clients that one turn of the loop finds together: it is kept busy meanwhile.
@Timeout(60)
final class ArrivalsTest {
  private static final String TRANSPORTS = "io.trivet.server.node.UnreadRepliesTest#transports";
  private static final int CLIENTS = 100;
  private static final String INCREMENT =
      "*4\r\n$7\r\nHINCRBY\r\n$3\r\n%03d\r\n$1\r\nf\r\n$1\r\n1\r\n";
  private static final String BUSY = "EVAL \"for i = 1, 100000 do end\" 0\r\n";

  @TempDir Path folder;

  @Tag("servers")
  @ParameterizedTest
  @MethodSource(TRANSPORTS)
  void eachGetsItsOwnRepliesInOrderWhereverItsRequestsAreCut(String transport) throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    try (RunningServer server = start(transport);
        Socket busy = server.socket()) {
      List<Socket> clients = connect(server);
      int[] counts = new int[CLIENTS];
      for (int round = 0; round < 10; round++) {
        send(busy, BUSY.repeat(10));
        int[] more = random.ints(CLIENTS, 0, 1 + round * round).toArray();
        String[] rests = new String[CLIENTS];
        for (int i = 0; i < CLIENTS; i++) {
          String all = INCREMENT.formatted(i).repeat(more[i]);
          int cut = random.nextInt(all.length() + 1);
          send(clients.get(i), all.substring(0, cut));
          rests[i] = all.substring(cut);
        }
        for (int reply = 0; reply < 10; reply++) {
          expect(busy, "$-1\r\n");
        }
        send(busy, "PING\r\n"); // behind the turn that found the first parts
        expect(busy, "+PONG\r\n");
        for (int i = 0; i < CLIENTS; i++) {
          send(clients.get(i), rests[i]);
        }
        for (int i = 0; i < CLIENTS; i++) {
          for (int reply = 0; reply < more[i]; reply++) {
            expect(clients.get(i), ":" + ++counts[i] + "\r\n");
          }
        }
      }
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  @ParameterizedTest
  @MethodSource(TRANSPORTS)
  void whoSendsAndLeavesAtOnceIsObeyed(String transport) throws IOException {
    try (RunningServer server = start(transport);
        RedisTalk other = server.talk();
        Socket busy = server.socket()) {
      List<Socket> clients = connect(server);
      send(busy, BUSY.repeat(50));
      for (int i = 0; i < CLIENTS; i++) {
        send(clients.get(i), "SELECT 0\r\nINCR left\r\n");
        clients.get(i).setSoLinger(i % 2 == 0, 0); // a reset
        clients.get(i).close();
      }
      RunningServer.await(() -> other.ask("INFO", "clients").contains("connected_clients:2\r"));
      assertThat(other.ask("GET", "left")).isEqualTo("" + CLIENTS);
    }
  }

  private RunningServer start(String transport) throws IOException {
    return RunningServer.start(folder, "transport " + transport, "io-threads 1");
  }

  private static List<Socket> connect(RunningServer server) throws IOException {
    List<Socket> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(server.socket());
      send(clients.getLast(), "SELECT " + i % 3 + "\r\n");
      expect(clients.getLast(), "+OK\r\n");
    }
    return clients;
  }

  private static void send(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(US_ASCII));
  }

  private static void expect(Socket client, String text) throws IOException {
    assertThat(client.getInputStream().readNBytes(text.length()))
        .asString(US_ASCII)
        .isEqualTo(text);
  }
}
