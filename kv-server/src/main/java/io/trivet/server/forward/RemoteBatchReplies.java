package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.crossshard.call.PipelineBatch;
import io.trivet.server.session.Transaction.Queued;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Turns the reply of a home on another node into those of the requests of a [PipelineBatch].
///
/// Threads: the client's event loop.
final class RemoteBatchReplies implements PipelineBatch.Replies {
  private final WholeReply ofHome;
  private final ByteBuf out;

  /// Whether every request gets home's error.
  private final boolean isInDoubt;

  /// Owns neither buffer.
  RemoteBatchReplies(WholeReply ofHome, ByteBuf out) {
    this.ofHome = ofHome;
    this.out = out;
    this.isInDoubt = ofHome.isError();
    if (!isInDoubt) {
      ofHome.number(); // of its elements
    }
  }

  @Override
  public void opened(Queued multi) {
    line("+OK");
  }

  @Override
  public void queued(Queued command) {
    line("+QUEUED");
  }

  @Override
  public void command(Queued command) {
    if (isInDoubt) {
      out.writeBytes(ofHome.bytes().duplicate());
    } else {
      ofHome.copyElement(out);
    }
  }

  @Override
  public void transaction(List<Queued> commands, Queued exec) {
    if (isInDoubt) {
      command(exec);
    } else {
      line("*" + commands.size());
      commands.forEach(this::command);
    }
  }

  private void line(String text) {
    out.writeCharSequence(text + "\r\n", StandardCharsets.US_ASCII);
  }
}
