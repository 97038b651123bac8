package io.trivet.server.forward;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledUnsafeDirectByteBuf;

/// Native memory that has no room for buffers beyond a size, and says so as the JDK does.
final class ScarceBuffers extends AbstractByteBufAllocator {
  private volatile int mostBytes = Integer.MAX_VALUE;

  void mostBytes(int bytes) {
    mostBytes = bytes;
  }

  @Override
  public boolean isDirectBufferPooled() {
    return false;
  }

  @Override
  public int calculateNewCapacity(int least, int most) {
    return super.calculateNewCapacity(granted(least), most);
  }

  @Override
  protected ByteBuf newHeapBuffer(int first, int most) {
    return Unpooled.buffer(first, most);
  }

  @Override
  protected ByteBuf newDirectBuffer(int first, int most) {
    return new UnpooledUnsafeDirectByteBuf(this, granted(first), most);
  }

  private int granted(int bytes) {
    if (bytes > mostBytes) {
      throw new OutOfMemoryError("Cannot reserve " + bytes + " bytes of direct buffer memory");
    }
    return bytes;
  }
}
