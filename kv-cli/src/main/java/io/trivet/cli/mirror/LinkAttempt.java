package io.trivet.cli.mirror;

import io.trivet.cli.ingest.ErrorReplyException;
import io.trivet.cli.mirror.commands.CommandTarget;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.runner.LinkEnd;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.MirrorTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.server.link.runner.SiteLink;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.key.KeyScope;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// One attempt at an operation on a link. It owns the connections, which are useless after any
/// failure.
final class LinkAttempt implements Closeable {
  private static final long RETRY_MS = 200;

  private final String name;
  private final Deque<Closeable> opened = new ArrayDeque<>();

  /// An operation that may be repeated.
  @FunctionalInterface
  interface Operation<T> {
    T run(LinkAttempt attempt) throws IOException;
  }

  LinkAttempt(String name) {
    this.name = name;
  }

  /// Repeats an operation through failovers until the timeout. The two sites are not read at one
  /// instant, so a link counts as broken only the second time.
  static <T> T repeat(LinkOptions options, TimeoutOption timeout, Operation<T> operation)
      throws IOException {
    long startNs = System.nanoTime();
    IOException previous = null;
    while (true) {
      try (LinkAttempt attempt = new LinkAttempt(options.name())) {
        return operation.run(attempt);
      } catch (IOException e) {
        boolean isBroken = e instanceof BrokenLinkException;
        if ((isBroken && previous instanceof BrokenLinkException)
            || (e instanceof ErrorReplyException reply && reply.isDenied())
            || System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(timeout.seconds())) {
          throw e;
        }
        if (!isBroken
            && (previous == null || !Objects.equals(previous.getMessage(), e.getMessage()))) {
          options.tell("waiting: " + FileFailure.text(e));
        }
        previous = e;
      }
      sleep(RETRY_MS);
    }
  }

  /// Waits, unless the thread is interrupted.
  static void sleep(long ms) throws InterruptedIOException {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  /// The link at a Trivet site.
  SiteLink site(SiteAddress address) throws IOException {
    return new SiteLink(own(address.connect()), name);
  }

  /// The link at its target.
  LinkTarget target(SiteAddress address, LinkDefinition definition) throws IOException {
    if (definition.kind() == LinkDefinition.Kind.MIRROR) {
      return own(new MirrorTarget(site(address)));
    }
    LinkTarget target =
        own(
            CommandTarget.of(
                address.name(), () -> address.connectFor(definition.feed().stream()), definition));
    target.refresh();
    return target;
  }

  /// The same without the source, for any kind but a feed.
  LinkTarget target(SiteAddress address) throws IOException {
    LinkDefinition.Kind kind =
        address.isTrivet() ? LinkDefinition.Kind.MIRROR : LinkDefinition.Kind.REDIS;
    return target(
        address, new LinkDefinition(name, kind, KeyScope.ALL, 0, LinkDefinition.Feed.NONE));
  }

  /// Both ends. If the owner has changed, `to` is the source. During a change, the former owner is.
  OpenLink open(SiteAddress from, SiteAddress to) throws IOException {
    SiteLink named = site(from);
    requireExists(named);
    LinkTarget other = target(to, named.known().state().definition());
    if (other instanceof MirrorTarget mirror
        && Ownership.isReversed(named.known(), other.known())) {
      return new OpenLink(mirror.link(), own(new MirrorTarget(named)), to, from);
    }
    return new OpenLink(named, other, from, to);
  }

  void requireExists(LinkEnd end) throws BrokenLinkException {
    if (!end.known().exists()) {
      throw new BrokenLinkException(
          "%s has no link %s. Run kv mirror create or, if this site has lost its data, kv mirror reseed from the other one"
              .formatted(end.name(), name));
    }
  }

  /// Closes something with this attempt.
  <T extends Closeable> T own(T resource) {
    opened.push(resource);
    return resource;
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } catch (IOException _) {
        // The connection is broken already.
      }
    }
  }
}
