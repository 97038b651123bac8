package io.trivet.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The way of replies into a socket. What the client does not take yet waits here in blocks, so
/// that many small replies to one that never reads cost little more than their bytes.
///
/// Not bounded here: the session says how much may wait (I36).
///
/// Threads: the connection's event loop. It owns the buffers that it is given.
final class SocketWriter implements ClientSocket {
  private static final int BLOCK_BYTES = 1 << 16;

  private final Channel channel;
  private final @Nullable Socket bareSocket; // null if all has to go through the channel
  private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(0);
  private long waitingBytes;
  private int lastWriteBytes;
  private boolean closesWhenSent;
  private boolean isClosed;

  /// @param isBare whether no handler of the channel has to see what leaves, as TLS would
  SocketWriter(Channel channel, boolean isBare) {
    this.channel = channel;
    this.bareSocket =
        isBare && channel instanceof EpollSocketChannel epoll ? (Socket) epoll.fd() : null;
  }

  @Override
  public void write(ByteBuf bytes) {
    if (isClosed) {
      bytes.release();
    } else if (waiting.isEmpty() && channel.isWritable()) {
      send(bytes);
    } else {
      queue(bytes);
    }
  }

  @Override
  public void writable() {
    while (channel.isWritable()) {
      ByteBuf next = waiting.poll();
      if (next == null) {
        break;
      }
      waitingBytes -= next.readableBytes();
      send(next);
    }
    closeIfSent();
  }

  @Override
  public long unsentBytes() {
    ChannelOutboundBuffer handedOver = channel.unsafe().outboundBuffer();
    if (handedOver == null) {
      return waitingBytes;
    }
    // TLS counts a buffer down as it encrypts it, but frees it only at its end.
    int heldBytes = handedOver.isWritable() ? 0 : lastWriteBytes;
    return waitingBytes + Math.max(heldBytes, handedOver.totalPendingWriteBytes());
  }

  @Override
  public boolean isOpen() {
    return channel.isActive();
  }

  @Override
  public void wantsInput(boolean isWanted) {
    if (channel.config().isAutoRead() != isWanted) {
      channel.config().setAutoRead(isWanted);
    }
  }

  @Override
  public void abort() {
    var _ = channel.close();
  }

  @Override
  public void closeWhenSent() {
    closesWhenSent = true;
    closeIfSent();
  }

  @Override
  public void close() {
    isClosed = true;
    waiting.forEach(ByteBuf::release);
    waiting.clear();
    waitingBytes = 0;
  }

  private void closeIfSent() {
    if (closesWhenSent && waiting.isEmpty()) {
      closesWhenSent = false;
      var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  private void send(ByteBuf bytes) {
    bytes.skipBytes(sendAtOnce(bytes));
    if (bytes.isReadable()) {
      lastWriteBytes = bytes.readableBytes();
      var _ = channel.writeAndFlush(bytes, channel.voidPromise());
    } else {
      bytes.release();
    }
  }

  /// Most replies fit into the socket and need no place in the channel's queue. A large one goes
  /// there whole: its memory is kept, and has to count, until its last byte has left.
  ///
  /// @return how many bytes the socket took
  private int sendAtOnce(ByteBuf bytes) {
    // A channel gives up its queue before its descriptor, which may be another client's then.
    ChannelOutboundBuffer handedOver = channel.unsafe().outboundBuffer();
    if (bareSocket == null
        || handedOver == null
        || !handedOver.isEmpty()
        || bytes.readableBytes() > BLOCK_BYTES
        || !bytes.hasMemoryAddress()) {
      return 0;
    }
    try {
      return bareSocket.sendAddress(
          bytes.memoryAddress(), bytes.readerIndex(), bytes.writerIndex());
    } catch (IOException e) {
      return 0; // the channel meets it again, and closes
    }
  }

  private void queue(ByteBuf bytes) {
    int length = bytes.readableBytes();
    waitingBytes += length;
    if (length >= BLOCK_BYTES && bytes.writableBytes() <= length / 4) {
      waiting.add(bytes); // it is full enough to stay as it is
      return;
    }
    try {
      ByteBuf last = waiting.peekLast();
      if (last == null || last.writableBytes() < length) {
        last = channel.alloc().directBuffer(Math.max(BLOCK_BYTES, length));
        waiting.add(last);
      }
      last.writeBytes(bytes);
    } finally {
      bytes.release();
    }
  }
}
