package io.trivet.server.failover;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;

/// The buffers of one simulated process. It has no pool, whose state would outlive a seed, and it
/// frees what a killed process leaves.
final class SimAllocator extends AbstractByteBufAllocator {
  private static final ByteBufAllocator UNPOOLED = new UnpooledByteBufAllocator(true, true);
  private static final int PRUNE_EVERY = 1024;

  private final List<ByteBuf> buffers = new ArrayList<>();
  private int allocations;

  SimAllocator() {
    super(true);
  }

  @Override
  protected ByteBuf newHeapBuffer(int capacity, int maxCapacity) {
    return UNPOOLED.heapBuffer(capacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int capacity, int maxCapacity) {
    if (++allocations % PRUNE_EVERY == 0) {
      buffers.removeIf(buffer -> buffer.refCnt() == 0);
    }
    buffers.add(UNPOOLED.directBuffer(capacity, maxCapacity));
    return buffers.getLast();
  }

  @Override
  public CompositeByteBuf compositeDirectBuffer(int maxComponents) {
    return new CompositeByteBuf(this, true, maxComponents);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return false;
  }

  void freeAll() {
    buffers.stream()
        .filter(buffer -> buffer.refCnt() > 0)
        .forEach(buffer -> buffer.release(buffer.refCnt()));
    buffers.clear();
  }
}
