package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.concurrent.Executor;

/// Gives the library the answers to its heartbeats one at a time.
///
/// All heartbeats of one read share a closure, whose response the library sets before it takes the
/// closure's lock. Two answers at once could both be counted as the successful one, and with four
/// or more voters that would confirm a read without a majority.
record SerializedCallback(InvokeCallback callback, Object lock) implements InvokeCallback {

  @Override
  public void complete(Object result, Throwable cause) {
    synchronized (lock) {
      callback.complete(result, cause);
    }
  }

  @Override
  public Executor executor() {
    return callback.executor();
  }
}
