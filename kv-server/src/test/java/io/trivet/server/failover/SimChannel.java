package io.trivet.server.failover;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One end of a connection of the [SimNetwork].
public final class SimChannel extends AbstractChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);
  private static final SocketAddress SOMEWHERE =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  private static final int SLICE_MS = 10;

  private final Options config = new Options(this);
  private final List<byte[]> unread = new ArrayList<>();
  private @Nullable SimSocket end;
  private @Nullable SimRun owner;
  private boolean hasInputEnded;
  private boolean isReadRequested;
  private boolean isReadScheduled;
  private boolean isOpen = true;
  private int sliceBytes; // sent in the current slice of a limited connection

  /// For the bootstrap of a link, by reflection.
  public SimChannel() {
    super(null, SimChannelId.next());
  }

  /// It is connected, and belongs to that process.
  void connected(SimSocket socket, SimRun process) {
    end = socket;
    owner = process;
    process.channels.add(this);
  }

  /// Bytes came from the other end.
  void receive(byte[] bytes) {
    if (isOpen) {
      unread.add(bytes);
      readSoon();
    }
  }

  /// The other end is closed.
  void receiveEnd() {
    hasInputEnded = true;
    readSoon();
  }

  /// Closes the socket without telling the handlers.
  void hangUp() {
    if (end != null) {
      end.close();
    }
  }

  <T> boolean hasOption(ChannelOption<T> option, T value) {
    return value.equals(config.ofSocket.get(option));
  }

  private boolean mayRead() {
    return isActive() && isRegistered() && isReadRequested && (hasInputEnded || !unread.isEmpty());
  }

  private void readSoon() {
    if (mayRead() && !isReadScheduled) {
      isReadScheduled = true;
      eventLoop().execute(this::readNow);
    }
  }

  private void readNow() {
    isReadScheduled = false;
    if (!mayRead() || !eventLoop().inEventLoop()) {
      readSoon(); // it may have moved to another loop
    } else if (unread.isEmpty()) {
      unsafe().close(unsafe().voidPromise());
    } else {
      ByteBuf buffer = alloc().directBuffer(unread.stream().mapToInt(bytes -> bytes.length).sum());
      unread.forEach(buffer::writeBytes);
      unread.clear();
      isReadRequested = false;
      pipeline().fireChannelRead(buffer);
      pipeline().fireChannelReadComplete();
    }
  }

  @Override
  protected void doRegister(ChannelPromise promise) {
    config.setAllocator(((SimLoop) eventLoop()).run().allocator);
    promise.setSuccess();
    readSoon();
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new Unsafe();
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return loop instanceof SimLoop;
  }

  @Override
  protected SocketAddress localAddress0() {
    return SOMEWHERE;
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return SOMEWHERE;
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doClose() {
    isOpen = false;
    hangUp();
    if (owner != null) {
      owner.channels.remove(this);
    }
  }

  @Override
  protected void doBeginRead() {
    isReadRequested = true;
    readSoon();
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer out) throws ClosedChannelException {
    SimSocket connected = end;
    if (connected == null) {
      throw new ClosedChannelException();
    }
    while (out.current() instanceof ByteBuf bytes) {
      byte[] copy = new byte[takeBandwidth(bytes.readableBytes(), connected.bytesPerSecond())];
      if (copy.length == 0 && bytes.isReadable()) {
        return;
      }
      bytes.getBytes(bytes.readerIndex(), copy);
      connected.send(copy);
      if (copy.length == bytes.readableBytes()) {
        out.remove();
      } else {
        out.removeBytes(copy.length);
      }
    }
  }

  /// How many of the wanted bytes may be sent now. The next slice flushes the rest.
  private int takeBandwidth(int wantedBytes, int bytesPerSecond) {
    if (bytesPerSecond == 0) {
      return wantedBytes;
    }
    int limit = bytesPerSecond / 1_000 * SLICE_MS;
    int bytes = Math.clamp(limit - sliceBytes, 0, wantedBytes);
    if (sliceBytes == 0 && bytes > 0) {
      var _ = eventLoop().schedule(this::nextSlice, SLICE_MS, TimeUnit.MILLISECONDS);
    }
    sliceBytes += bytes;
    return bytes;
  }

  private void nextSlice() {
    sliceBytes = 0;
    flush();
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public boolean isActive() {
    return isOpen && end != null;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  /// Accepts and remembers the options of a TCP socket.
  static final class Options extends DefaultChannelConfig {
    private final Map<ChannelOption<?>, Object> ofSocket = new HashMap<>();

    Options(Channel channel) {
      super(channel);
    }

    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
      if (!super.setOption(option, value)) {
        ofSocket.put(option, value);
      }
      return true;
    }
  }

  /// Connects by way of the network that the loop belongs to.
  private final class Unsafe extends AbstractUnsafe {
    @Override
    public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
      SimLoop loop = (SimLoop) eventLoop();
      loop.network().connect(loop, SimChannel.this, (InetSocketAddress) remote, promise);
    }

    @Override
    protected void flush0() {
      if (isActive()) {
        super.flush0();
      }
    }
  }
}
