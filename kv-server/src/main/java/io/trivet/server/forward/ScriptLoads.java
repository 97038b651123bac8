package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.lua.Chunk;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.script.Script;
import io.trivet.server.thread.BufferShortage;
import io.trivet.storage.value.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/// Sends SCRIPT LOAD ahead of the first request on a connection that needs the script. It goes by
/// connection, since another primary, or one that has started anew, is reached by another one.
///
/// Threads: the event loop. Bounded by the cache and the open connections: it holds neither (I36).
final class ScriptLoads {
  private static final Bytes SCRIPT = Bytes.utf8("SCRIPT");
  private static final Bytes LOAD = Bytes.utf8("LOAD");

  private final LaneLoop loop;
  private final Map<Chunk, Set<LaneConnection>> loadedOn = new WeakHashMap<>();

  ScriptLoads(LaneLoop loop) {
    this.loop = loop;
  }

  /// A client has sent a script's text, and counts on it from now on. Members that had it may have
  /// been flushed meanwhile, through another port: so all get it again.
  void renew(Script script) {
    loadedOn.remove(script.chunk());
  }

  /// Has the other end of a connection know a script before what is sent next.
  void require(Script script, LaneConnection connection) {
    Set<LaneConnection> loaded =
        loadedOn.computeIfAbsent(
            script.chunk(), _ -> Collections.newSetFromMap(new WeakHashMap<>()));
    if (!loaded.contains(connection) && load(script, connection)) {
      loaded.add(connection);
    }
  }

  /// False if there is no memory for that: the call may get NOSCRIPT then.
  private boolean load(Script script, LaneConnection connection) {
    Request request = Request.of(List.of(SCRIPT, LOAD, script.text()));
    int mostBytes = RequestEncoder.mostBytes(request);
    ByteBuf bytes;
    try {
      bytes = loop.buffer(mostBytes);
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      return false;
    }
    Parcel parcel =
        new Parcel(new Question(loop, this, false, WholeReply::release), loop.deadlineNs());
    parcel.place(bytes);
    parcel.add(request, mostBytes, false);
    connection.sendAhead(bytes, parcel);
    return true;
  }
}
