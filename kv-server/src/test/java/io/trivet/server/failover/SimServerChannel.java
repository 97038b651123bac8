package io.trivet.server.failover;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// A listening port of the [SimNetwork].
public final class SimServerChannel extends AbstractServerChannel {
  private final ChannelConfig config = new SimChannel.Options(this);
  private @Nullable InetSocketAddress address;
  private boolean isOpen = true;

  /// For a bootstrap, by reflection.
  public SimServerChannel() {}

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return loop instanceof SimLoop;
  }

  @Override
  protected void doBind(SocketAddress wanted) {
    address = (InetSocketAddress) wanted;
    SimLoop loop = (SimLoop) eventLoop();
    loop.network().listen(address.getPort(), loop, this::accept);
  }

  private void accept(Channel accepted) {
    if (isOpen) {
      pipeline().fireChannelRead(accepted);
    } else {
      accepted.unsafe().closeForcibly();
    }
  }

  @Override
  protected void doClose() {
    isOpen = false;
    if (address != null) {
      ((SimLoop) eventLoop()).network().stopListening(address.getPort());
    }
  }

  @Override
  protected void doBeginRead() {}

  @Override
  protected @Nullable SocketAddress localAddress0() {
    return address;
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
    return isOpen && address != null;
  }
}
