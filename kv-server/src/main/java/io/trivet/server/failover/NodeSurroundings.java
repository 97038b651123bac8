package io.trivet.server.failover;

import io.netty.channel.EventLoop;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.peer.PeerTls;
import io.trivet.storage.time.Clock;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What a member of a group is given by the node it is part of.
///
/// @param tls between the members; null for plain text
/// @param home the event loop that executes commands and writes the log: a standby is fed from
///   there without a hand-over
/// @param clients the node's clients
/// @param failoverCall how this node asks the primary to hand over
/// @param failsOver whether a standby now replaces a primary that has not handed over
/// @param resumes whether this member now takes part in an automatic resume
/// @param policyChanged told of the group's policy when this node learns of another one
/// @param clock both times
/// @param random for delays and for the name of a new copy
/// @param threads makes threads
/// @param copy what the member knows about corruption of its data
/// @param restart has the member begin anew on what is on the disk then, without waiting for it
/// @param waiting told before the start waits for other nodes
/// @param onFailure told of what must end the process
/// @param interceptor sees the parts as they are assembled
public record NodeSurroundings(
    @Nullable PeerTls tls,
    EventLoop home,
    GroupClients clients,
    FailoverCall failoverCall,
    BooleanSupplier failsOver,
    BooleanSupplier resumes,
    Consumer<CommitPolicy> policyChanged,
    Clock clock,
    RandomGenerator random,
    ThreadFactory threads,
    CopyHealth copy,
    Runnable restart,
    Waiting waiting,
    Consumer<Throwable> onFailure,
    Interceptor interceptor) {}
