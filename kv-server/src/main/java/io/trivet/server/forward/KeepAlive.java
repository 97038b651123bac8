package io.trivet.server.forward;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.uring.IoUringChannelOption;
import io.netty.channel.uring.IoUringSocketChannel;
import jdk.net.ExtendedSocketOptions;

/// Has the kernel ask whether a silent client is still there: after so many seconds, then three
/// times, a third of that apart, as Redis does.
public final class KeepAlive {

  private static final int PROBES = 3;

  /// Linux refuses longer times.
  private static final int MOST_SECONDS = 32_767;

  /// With the probes five seconds.
  private static final int LANE_SECONDS = 2;

  private static final int LANE_SILENCE_MS = 5_000;

  private KeepAlive() {}

  /// Sets it for either end of a connection between nodes. What a machine that is gone has left
  /// waiting must end soon: its BLPOP would take an element for nobody. And if one end gives up the
  /// other has to find that out, or its clients would wait for ever.
  public static void setForLane(Channel channel) {
    try {
      set(channel, LANE_SECONDS);
    } catch (ChannelException e) {
      if (channel.isOpen()) { // else it has ended while its greeting was read
        throw e;
      }
    }
  }

  /// Whether the other end of a lane has acknowledged nothing for as long as the probes take. None
  /// is sent while bytes are on their way: the kernel repeats those, for a quarter of an hour. An
  /// end that merely does not read still acknowledges. The JDK's sockets do not tell.
  static boolean isLaneDead(Channel channel) {
    if (!(channel instanceof EpollSocketChannel socket)) {
      return false;
    }
    try {
      EpollTcpInfo info = socket.tcpInfo();
      boolean isAsking = info.retransmits() > 0 || info.probes() >= PROBES;
      return isAsking && info.lastAckRecv() >= LANE_SILENCE_MS;
    } catch (ChannelException _) {
      return true; // closed meanwhile
    }
  }

  /// Whether the kernel is known to wait for the other end, so that the lane may turn out dead.
  static boolean awaitsAcknowledgement(Channel channel) {
    if (!(channel instanceof EpollSocketChannel socket)) {
      return false;
    }
    try {
      EpollTcpInfo info = socket.tcpInfo();
      return info.unacked() > 0 || info.probes() > 0 || info.backoff() > 0;
    } catch (ChannelException _) {
      return false; // closed meanwhile
    }
  }

  /// Sets it for a connection; 0 seconds ask never.
  public static void set(Channel channel, int wantedSeconds) {
    if (wantedSeconds == 0) {
      return;
    }
    int seconds = Math.min(wantedSeconds, MOST_SECONDS);
    int apart = Math.max(1, seconds / PROBES);
    channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    switch (channel) {
      case EpollSocketChannel _ ->
          set(
              channel,
              EpollChannelOption.TCP_KEEPIDLE,
              seconds,
              EpollChannelOption.TCP_KEEPINTVL,
              apart,
              EpollChannelOption.TCP_KEEPCNT);
      case IoUringSocketChannel _ ->
          set(
              channel,
              IoUringChannelOption.TCP_KEEPIDLE,
              seconds,
              IoUringChannelOption.TCP_KEEPINTVL,
              apart,
              IoUringChannelOption.TCP_KEEPCNT);
      case NioSocketChannel _ ->
          set(
              channel,
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE),
              seconds,
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
              apart,
              NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT));
      default -> {} // a simulated socket has no such options
    }
  }

  private static void set(
      Channel channel,
      ChannelOption<Integer> idle,
      int seconds,
      ChannelOption<Integer> interval,
      int apart,
      ChannelOption<Integer> count) {
    channel.config().setOption(idle, seconds);
    channel.config().setOption(interval, apart);
    channel.config().setOption(count, PROBES);
  }
}
