package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.acl.OnBehalf;
import io.trivet.server.acl.User;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.execute.Client;
import io.trivet.server.receipt.Outcome;
import io.trivet.server.receipt.Outcomes;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.SettingsPrefix;
import io.trivet.server.script.Script;
import io.trivet.server.session.Transaction;
import io.trivet.server.thread.BufferShortage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Requests of one client that stand one behind the other and go to the same place, and what has
/// come back of them. The requests are kept until they are answered, for another try.
///
/// They lie in a buffer that the parcels of a lane share:
///
/// ```
/// | ... of others | introduction | command 0 | command 1 | ... | of others ...
///                 ^ from                                       ^ to
/// ```
///
/// Threads: the lane's event loop.
final class Parcel {
  /// A write that has been lost with so many connections may be the cause, and is not resent.
  static final int MAX_SENDS = 8;

  /// Whether a command writes is a bit of a word.
  static final int MOST_COMMANDS = Long.SIZE;

  /// It lies in one buffer, behind the requests of others, and places in that are ints.
  private static final int MOST_TRANSACTION_BYTES = 3 << 29;

  private static final Request MULTI = Request.of("MULTI");
  private static final Request EXEC = Request.of("EXEC");

  /// Who is answered.
  interface Receiver {
    /// Whose requests are to take effect in their order.
    Object client();

    /// Takes whole replies to the next commands, in a buffer that it now owns.
    void put(ByteBuf replies);

    /// All commands are answered.
    void end();
  }

  private Receiver receiver;
  private final int clientId;
  private final int settings;
  private long deadlineNs;
  private long sentNs;
  private long number;
  private long position;
  private ByteBuf source = Unpooled.EMPTY_BUFFER;
  private int from;
  private int to;
  private int introductions;
  private int unheeded;
  private int commands;
  private int answered;
  private long writes;
  private @Nullable Supplier<Request> renewal;
  private List<Script> scripts = List.of();
  private @Nullable BiConsumer<Parcel, Lane> whenMisrouted;
  private boolean isTied;
  private boolean isRefused;
  private boolean isOvertaken;
  private boolean isOvertakenByWrite;
  private boolean isUnrepeatable;

  /// The epoch of the primary that last left its next command unanswered; 0 if none has.
  private int lostInEpoch;

  private int lostSends;

  private boolean isLostTwice;

  /// For a node's own requests, which use no database and which no later request overtakes.
  Parcel(Receiver receiver, long deadlineNs) {
    this(receiver, deadlineNs, BatchHeader.ALL_CLIENTS, 0);
  }

  /// @param deadlineNs until when it may look for somebody who executes them
  /// @param clientId equal for all parcels that must be executed in order
  /// @param settings that each command names, so that they hold on any connection
  Parcel(Receiver receiver, long deadlineNs, int clientId, int settings) {
    this.clientId = clientId;
    this.receiver = receiver;
    this.settings = settings;
    this.deadlineNs = deadlineNs;
  }

  Receiver receiver() {
    return receiver;
  }

  int clientId() {
    return clientId;
  }

  int settings() {
    return settings;
  }

  /// Names who takes it over, with its lane, if a split makes that lane obsolete. Without that it
  /// fails then.
  void whenMisrouted(BiConsumer<Parcel, Lane> taker) {
    whenMisrouted = taker;
  }

  /// Its lane is obsolete, and nothing of what is unanswered was executed.
  void misrouted(Lane lane, String error) {
    if (whenMisrouted == null) {
      fail(error);
    } else {
      whenMisrouted.accept(this, lane);
    }
  }

  /// It needs what the other end has noted for the present connection, and goes over no other.
  void tie() {
    isTied = true;
  }

  boolean isTied() {
    return isTied;
  }

  /// The encoded requests, valid until [#end].
  ByteBuf requests() {
    return source.slice(from, to - from);
  }

  int commands() {
    return commands;
  }

  /// How many requests of a transaction stand before its EXEC; 0 if it has no transaction.
  int introductions() {
    return introductions;
  }

  boolean isWrite(int command) {
    return ((writes >>> command) & 1) != 0;
  }

  boolean hasWrites() {
    return writes != 0;
  }

  /// Bytes of the requests.
  int bytes() {
    return to - from;
  }

  /// It goes to a member: the time that it is there does not count.
  ///
  /// @param index among the parcels of the connection, from 0
  /// @param bytesBefore of their requests
  void leave(long index, long bytesBefore, long nowNs) {
    number = index;
    position = bytesBefore;
    sentNs = nowNs;
    isRefused = false;
    isOvertaken = false;
    isOvertakenByWrite = false;
  }

  /// The bytes of the requests before it on the connection.
  long position() {
    return position;
  }

  /// Its index on the connection.
  long number() {
    return number;
  }

  /// The member has said that it executes none of the unanswered commands.
  void refuse() {
    isRefused = true;
  }

  /// A later request of its client was answered first. If that was a write, a retry of its reads
  /// would see it.
  void overtake(boolean isByWrite) {
    isOvertaken = true;
    isOvertakenByWrite |= isByWrite;
  }

  /// Whether it may be sent again only if the receipts allow that.
  boolean needsReceipts() {
    return !isRefused && (unansweredWrites() != 0 || isOvertakenByWrite);
  }

  private long unansweredWrites() {
    return writes & (-1L << answered);
  }

  /// It has an effect that leaves no frame, so the lack of one does not allow a resend.
  void forbidResend() {
    isUnrepeatable = true;
  }

  /// Its connection to the primary of an epoch has ended. That says nothing about a request that
  /// was refused, as in a planned failover, or that blocks and may outlive any number of primaries.
  void lostIn(int epoch, long nowNs) {
    if (!isRefused && renewal == null && clientId != BatchHeader.ALL_CLIENTS) {
      isLostTwice = lostInEpoch != 0 && lostInEpoch != epoch;
      lostInEpoch = epoch;
    }
    if (!isRefused) {
      boolean hasWaitedLong = renewal != null && nowNs - sentNs > TimeUnit.SECONDS.toNanos(1);
      lostSends = hasWaitedLong ? 1 : lostSends + 1;
    }
  }

  /// Whether two primaries have failed without answering its next command, which may be the cause.
  boolean isLostTwice() {
    return isLostTwice;
  }

  /// It comes back, to look for somebody else.
  ///
  /// @param servedNs until when the member was one that serves
  void comeBack(long servedNs) {
    deadlineNs += Math.max(0, servedNs - sentNs);
  }

  long deadlineNs() {
    return deadlineNs;
  }

  /// Begins at the end of a buffer, which it keeps until it is answered.
  void place(ByteBuf buffer) {
    source = buffer.retain();
    from = buffer.writerIndex();
    to = from;
    unheeded = introductions;
  }

  /// Whether another command may be added: nothing stands behind the last one in that buffer.
  @SuppressWarnings("ReferenceEquality") // the very buffer
  boolean isOpenIn(@Nullable ByteBuf buffer) {
    return source == buffer && to == source.writerIndex() && commands < MOST_COMMANDS;
  }

  /// Adds a request whose reply nobody wants, before the first command. It names no settings: what
  /// is queued runs with those of its EXEC.
  private void introduce(Request request) {
    write(request, 0, RequestEncoder.mostBytes(request));
    introductions++;
    unheeded++;
  }

  /// Adds a command.
  ///
  /// @param mostBytes as [RequestEncoder] says
  void add(Request request, int mostBytes, boolean isWrite) {
    write(request, settings, mostBytes);
    writes |= isWrite ? 1L << commands : 0;
    commands++;
  }

  /// Adds a read that is to get a receipt.
  void addRecordedRead(Request request, int mostBytes) {
    write(request, settings | SettingsPrefix.READ_RECEIPT, mostBytes);
    commands++;
  }

  /// Whether a transaction counts as a write.
  static boolean isWrite(Transaction transaction) {
    return transaction.queues(
        spec -> spec.has(CommandFlag.WRITE) || spec.has(CommandFlag.MAY_REPLICATE));
  }

  /// Adds a transaction: one command with all that was queued before it. It is executed as a whole,
  /// and tried again as a whole.
  ///
  /// @param exec as [#exec] gives it
  void add(Transaction transaction, Request exec) {
    boolean isWrite = isWrite(transaction);
    introduce(MULTI);
    for (Transaction.Queued queued : transaction.queued()) {
      introduce(queued.request());
    }
    boolean onlyPublishes =
        isWrite && transaction.queued().stream().noneMatch(queued -> queued.spec().mayWrite());
    isUnrepeatable =
        onlyPublishes
            || transaction.queued().stream()
                .anyMatch(queued -> queued.spec().handler() instanceof RemoteCallHandler);
    add(exec, RequestEncoder.mostBytes(exec), isWrite);
  }

  /// Whoever executes its commands must know these scripts, too.
  void need(List<Script> more) {
    if (!more.isEmpty()) {
      scripts = scripts.isEmpty() ? new ArrayList<>() : scripts;
      scripts.addAll(more);
    }
  }

  List<Script> scripts() {
    return scripts;
  }

  /// The end of a transaction, for a member that checks anew what a user has queued.
  static Request exec(User user) {
    return OnBehalf.of(user, EXEC);
  }

  /// Whether a transaction is short enough to be sent.
  static boolean holds(Transaction transaction) {
    return length(transaction) <= MOST_TRANSACTION_BYTES;
  }

  /// No transaction of these commands is longer; for one that a parcel [#holds].
  static int mostBytes(Transaction transaction, Request exec) {
    return Math.toIntExact(length(transaction) + RequestEncoder.mostBytes(exec));
  }

  private static long length(Transaction transaction) {
    long bytes = RequestEncoder.mostBytes(MULTI);
    for (Transaction.Queued queued : transaction.queued()) {
      bytes += RequestEncoder.mostBytes(queued.request());
    }
    return bytes;
  }

  /// Its only command has other words each time that it is moved, never more than [#movedBytes]
  /// said.
  void renewBy(Supplier<Request> request) {
    renewal = request;
  }

  /// The room that [#move] needs.
  int movedBytes() {
    return renewal == null ? bytes() : RequestEncoder.mostBytes(renewal.get());
  }

  private void write(Request request, int prefix, int mostBytes) {
    RequestEncoder.write(request, prefix, mostBytes, source);
    to = source.writerIndex();
  }

  /// Takes what is not answered to the end of another buffer, to be sent again.
  void move(ByteBuf buffer) {
    ByteBuf before = source;
    int begin = from;
    int bytes = to - from;
    place(buffer);
    if (renewal == null) {
      buffer.writeBytes(before, begin, bytes);
    } else {
      Request request = renewal.get();
      write(request, settings, RequestEncoder.mostBytes(request));
    }
    to = buffer.writerIndex();
    before.release();
  }

  /// Whether its buffer is much larger than its own requests need.
  boolean pinsOthers() {
    return source.capacity() > Lane.FIRST_BYTES + 2L * bytes();
  }

  /// Moves its requests, which are in flight, to an empty buffer that it now owns.
  void detach(ByteBuf own) {
    replaceSource(own.writeBytes(source, from, bytes()));
  }

  private void replaceSource(ByteBuf own) {
    source.release();
    source = own;
    from = 0;
    to = own.writerIndex();
  }

  /// A reply has come; false if nobody wants it.
  boolean counts() {
    if (unheeded > 0) {
      unheeded--;
      return false;
    }
    lostInEpoch = 0;
    lostSends = 0;
    answered++;
    return true;
  }

  boolean isAnswered() {
    return answered == commands;
  }

  /// All commands are answered: frees the requests.
  void end() {
    free();
    receiver.end();
  }

  /// Frees the requests; nobody is told.
  void free() {
    source.release();
    source = Unpooled.EMPTY_BUFFER;
  }

  /// Answers all that is left with an error.
  void fail(String error) {
    for (; answered < commands; answered++) {
      if (receiver.client() instanceof Client client) {
        client.session().countError(error);
      }
      receiver.put(errorLine(error));
    }
    end();
  }

  static ByteBuf errorLine(String error) {
    return Unpooled.wrappedBuffer(("-" + error + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  /// The connection broke. Answers each write that may have been executed, with its reply if that
  /// is known, else with `INDOUBT`. The commands before such a write are answered too, because a
  /// second try would see its change, unless [RepeatedReads] can check that try.
  ///
  /// @param isWriteBehind whether its client has such a write in a later parcel
  /// @return the outcomes of the commands that are not simply sent again
  List<Outcome> answerExecuted(boolean isWriteBehind, Outcomes outcomes) {
    if (isRefused) {
      return List.of();
    }
    List<Outcome> open = unansweredOutcomes(outcomes);
    if (!isWriteBehind && !isOvertakenByWrite) {
      while (!open.isEmpty() && mayResend(answered + open.size() - 1, open.getLast())) {
        open.removeLast();
      }
    }
    if (open.stream().noneMatch(Outcome.Checksum.class::isInstance) || !keepForResend(open)) {
      open.replaceAll(each -> each instanceof Outcome.Checksum ? Outcome.UNKNOWN : each);
      answered += open.size();
    }
    receiver = RepeatedReads.answer(open, receiver);
    return open;
  }

  private List<Outcome> unansweredOutcomes(Outcomes outcomes) {
    List<Outcome> open = new ArrayList<>();
    int[] offsets = offsets();
    for (int i = answered; i < commands; i++) {
      Outcome outcome = outcomes.of(position + offsets[i + 1]);
      // A write without effect could have one when it is repeated out of order.
      open.add((isWrite(i) && outcome instanceof Outcome.Checksum) ? Outcome.NOT_APPLIED : outcome);
    }
    return open;
  }

  /// Where each command begins among the requests, and where the last one ends. An EXEC begins with
  /// its MULTI.
  private int[] offsets() {
    int[] offsets = new int[commands + 1];
    ReplyScanner requests = new ReplyScanner(); // they have the form of replies
    long start = source.memoryAddress() + from;
    long end = start;
    for (int i = -introductions; i < commands; i++) {
      end = requests.scan(end, start + bytes());
      offsets[Math.max(0, i) + 1] = (int) (end - start);
    }
    return offsets;
  }

  /// Keeps only the reads that have a checksum, and the commands behind all outcomes.
  ///
  /// @return false if there is no memory for that
  private boolean keepForResend(List<Outcome> open) {
    ByteBuf kept;
    try {
      kept = source.alloc().directBuffer(bytes());
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      return false;
    }
    int[] offsets = offsets();
    int count = 0;
    long keptWrites = 0;
    for (int i = answered; i < commands; i++) {
      if (i - answered >= open.size() || open.get(i - answered) instanceof Outcome.Checksum) {
        kept.writeBytes(source, from + offsets[i], offsets[i + 1] - offsets[i]);
        keptWrites |= isWrite(i) ? 1L << count : 0;
        count++;
      }
    }
    replaceSource(kept);
    commands = count;
    writes = keptWrites;
    answered = 0;
    return true;
  }

  /// A write must not take effect after a later request of its client.
  private boolean mayResend(int command, Outcome outcome) {
    return !isWrite(command)
        || (outcome instanceof Outcome.NotApplied
            && !isOvertaken
            && !isUnrepeatable
            && lostSends < MAX_SENDS);
  }

  /// Drops the requests that are answered, before the others are tried again.
  void dropAnswered() {
    if (answered > 0) {
      from += offsets()[answered];
      commands -= answered;
      writes >>>= answered;
      answered = 0;
    }
  }
}
