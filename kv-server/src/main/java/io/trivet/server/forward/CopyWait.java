package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.RequestState;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.PlacementRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// WAIT and WAITAOF: how many copies have what the client has written, in the shard where that are
/// the fewest.
///
/// What was acknowledged is on every copy in sync, so mostly the shards say at once that it is
/// enough. Else the client waits, over lanes that nobody else uses.
///
/// Threads: the client's event loop.
final class CopyWait {
  private static final int COMMIT_MS = 1;

  private final Client client;
  private final LaneLoop lanes;
  private final PendingRequests pending;
  private final List<Lane> own = new ArrayList<>();
  private boolean isGone;

  CopyWait(Client client, LaneLoop lanes, PendingRequests pending) {
    this.client = client;
    this.lanes = lanes;
    this.pending = pending;
  }

  /// Answers for these shards. The client has nothing under way to others.
  RequestState begin(CommandSpec spec, Request request, List<ShardFacts> shards) {
    if (client.session().outbox().holdsData()) { // what was written here is not acknowledged yet
      lanes.schedule(client::retry, COMMIT_MS);
      return RequestState.AGAIN;
    }
    Request wanted = request.copy();
    Gathering.of(new AtOnce(spec, wanted, shards), spec, atOnce(wanted), shards);
    return RequestState.WAITING;
  }

  /// The request for no copies: it waits for nothing.
  private static Request atOnce(Request wanted) {
    List<String> words = new ArrayList<>(List.of(wanted.word(0).toString()));
    while (words.size() < wanted.count()) {
      words.add("0");
    }
    return Request.of(words.toArray(String[]::new));
  }

  /// Whether an answer has the numbers that are wanted, or is an error.
  private static boolean isEnough(ByteBuf answer, Request wanted) {
    WholeReply reply = new WholeReply(answer.duplicate());
    if (reply.isError()) {
      return true;
    }
    if (reply.isArray()) {
      reply.number();
    }
    boolean isEnough = true;
    for (int i = 1; i < wanted.count() - 1; i++) {
      isEnough &= reply.number() >= wanted.int64(i);
    }
    return isEnough;
  }

  /// Ends the wait of a client that is gone.
  void close() {
    isGone = true;
    closeLanes();
  }

  private void closeLanes() {
    own.forEach(Lane::close);
    own.clear();
  }

  private void end() {
    closeLanes();
    client.session().waiting(null);
  }

  /// Asks how it is now.
  private final class AtOnce implements Asker {
    private final CommandSpec spec;
    private final Request wanted;
    private final List<ShardFacts> shards;

    AtOnce(CommandSpec spec, Request wanted, List<ShardFacts> shards) {
      this.spec = spec;
      this.wanted = wanted;
      this.shards = shards;
    }

    @Override
    public void ask(
        ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> answered) {
      pending.ask(shard, request, isWrite, answered);
    }

    @Override
    public void answer(ByteBuf reply) {
      if (isGone || isEnough(reply, wanted)) {
        pending.answer(reply);
        return;
      }
      reply.release();
      client
          .session()
          .waiting(isError -> {
            client.onLoop(() -> pending.goOn(() -> unblock(isError)));
            return true;
          });
      Gathering.of(new InTime(spec), spec, wanted, shards);
    }

    /// Another client ends the wait, unless that is over.
    private void unblock(boolean isError) {
      if (own.isEmpty()) {
        return;
      }
      end();
      if (isError) {
        String error = "-" + ErrorText.UNBLOCKED.text() + "\r\n";
        pending.answer(Unpooled.copiedBuffer(error, StandardCharsets.US_ASCII));
      } else {
        Gathering.of(pending, spec, atOnce(wanted), shards);
      }
    }
  }

  /// Has the shards wait.
  private final class InTime implements Asker {
    private final CommandSpec spec;

    InTime(CommandSpec spec) {
      this.spec = spec;
    }

    @Override
    public void ask(
        ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> answered) {
      Target target =
          new Target.Primary(
              shard.number(), null, PlacementRules.ANY_ID); // a split does not end the wait
      Lane lane = lanes.spares().borrow(target, client.session().protocol());
      own.add(lane);
      pending.await(lane, spec.parse(request), UnaryOperator.identity(), answered);
    }

    @Override
    public void answer(ByteBuf reply) {
      own.forEach(lanes.spares()::takeBack);
      own.clear();
      end();
      pending.answer(reply);
    }
  }
}
