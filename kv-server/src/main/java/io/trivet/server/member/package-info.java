/// One member, assembled from its parts: storage, group, dispatcher and listener.
///
/// Threads, randomness and disks come from a [MemberRuntime], so that the simulations run this same
/// assembly (ADR 0113). It must not depend on `server.node`. Main types: [HostedMember] (start,
/// restart and stop), [MemberRun] (one run), [Node] (what members share) and [NodePort]. Threads:
/// one starts or stops a member at a time; each part documents its own.
@NullMarked
package io.trivet.server.member;

import org.jspecify.annotations.NullMarked;
