package io.trivet.server.failover;

import io.trivet.server.replication.ImageTarget;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.image.ImagePosition;
import io.trivet.storage.image.ImageSink;
import io.trivet.storage.image.LogSpool;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// An image of the primary's data on its way in.
final class ReceivedImage implements ImageTarget {

  private final ImageStore store;
  private final ImageSink sink;
  private final ImageManifest manifest;
  private final BooleanSupplier maySpool;

  /// Resumes the image that is offered, or begins with it.
  ///
  /// @param maySpool whether every release that may open this directory knows spool files
  ReceivedImage(ImageStore store, Bytes offered, BooleanSupplier maySpool) throws IOException {
    this.store = store;
    this.manifest = ImageManifest.decode(ByteBuffer.wrap(offered.array()));
    store.releaseIncomingExcept(manifest);
    this.sink = ImageSink.open(store.incoming(), manifest, store.syncBytes());
    this.maySpool = maySpool;
  }

  /// Whether all of it is here, durably.
  boolean isComplete() {
    return sink.isComplete();
  }

  @Override
  public List<Missing> missing() {
    ImagePosition next = sink.position();
    List<Missing> missing = new ArrayList<>();
    for (int file = next.file(); file < manifest.files().size(); file++) {
      long offset = file == next.file() ? next.offset() : 0;
      long bytes = manifest.files().get(file).bytes() - offset;
      if (bytes > 0) {
        missing.add(new Missing(file, offset, bytes));
      }
    }
    return missing;
  }

  @Override
  public @Nullable LogSpool spool() throws IOException {
    return maySpool.getAsBoolean() ? sink.spool(store::spareBytes) : null;
  }

  @Override
  public void complete() throws IOException {
    if (!sink.isComplete()) {
      store.acquireIncoming();
    }
    sink.complete();
  }

  @Override
  public void write(int file, long offset, ByteBuffer bytes) throws IOException {
    sink.receive(file, offset, bytes);
  }

  @Override
  public long totalBytes() {
    return manifest.totalBytes();
  }

  @Override
  public void close() throws IOException {
    try (sink) {
      sink.sync();
    }
  }
}
