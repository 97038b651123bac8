package io.trivet.server.failover;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One end of a connection of the [SimNetwork].
public final class SimChannel extends AbstractChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);
  private static final SocketAddress SOMEWHERE = InetSocketAddress.createUnresolved("sim", 1);

  private static final int SLICE_MS = 10;

  private final ChannelConfig config = new Config(this);
  private SimNetwork.@Nullable End end;
  private boolean isOpen = true;
  private int sliceBytes; // sent in the current slice of a limited connection

  /// For the bootstrap of a link, by reflection.
  public SimChannel() {
    super(null);
    config.setAllocator(new UnpooledByteBufAllocator(true, true));
  }

  /// It is connected.
  void connected(SimNetwork.End connected) {
    end = connected;
  }

  /// Bytes came from the other end.
  void receive(byte[] bytes) {
    if (isOpen) {
      ByteBuf buffer = config.getAllocator().directBuffer(bytes.length);
      pipeline().fireChannelRead(buffer.writeBytes(bytes));
      pipeline().fireChannelReadComplete();
    }
  }

  /// The other end is closed.
  void receiveEnd() {
    if (isOpen) {
      unsafe().close(unsafe().voidPromise());
    }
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
    SimNetwork.End connected = end;
    if (connected != null) {
      connected.close();
    }
  }

  @Override
  protected void doBeginRead() {}

  @Override
  protected void doWrite(ChannelOutboundBuffer out) throws ClosedChannelException {
    SimNetwork.End connected = end;
    if (connected == null) {
      throw new ClosedChannelException();
    }
    while (out.current() instanceof ByteBuf bytes) {
      byte[] copy = new byte[takeBandwidth(bytes.readableBytes(), connected.machine())];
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
  private int takeBandwidth(int wantedBytes, SimMachine sender) {
    if (sender.sentBytesPerSecond == 0) {
      return wantedBytes;
    }
    int limit = sender.sentBytesPerSecond / 1_000 * SLICE_MS;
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

  /// Knows of sockets' options, which change nothing here.
  private static final class Config extends DefaultChannelConfig {
    private Config(Channel channel) {
      super(channel);
    }

    @Override
    public <T> boolean setOption(ChannelOption<T> option, T value) {
      return super.setOption(option, value) || option == ChannelOption.TCP_NODELAY;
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
