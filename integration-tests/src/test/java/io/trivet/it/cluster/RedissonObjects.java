package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/// Redisson's locks and collections, most of which are scripts.
final class RedissonObjects implements Framework {
  private static final long OWNER = 1;
  private static final long STRANGER = 2;

  private final RedissonClient client;

  RedissonObjects(int port) {
    Config config = new Config();
    config.useSingleServer().setAddress("redis://127.0.0.1:" + port).setTimeout(15_000);
    config.useSingleServer().setConnectionMinimumIdleSize(2);
    this.client = Redisson.create(config);
  }

  @Override
  public String leave(String text) throws Exception {
    String name = "redisson:" + text;
    for (RLock lock : locks(name)) {
      assertThat(lock.tryLockAsync(0, 10, TimeUnit.MINUTES, OWNER).get()).isTrue();
    }
    client.getMapCache(name + ":map").put("text", text, 10, TimeUnit.MINUTES);
    client.getBlockingQueue(name + ":queue").put(text);
    client.getSemaphore(name + ":permits").trySetPermits(1);
    client.getRateLimiter(name + ":rate").trySetRate(RateType.OVERALL, 1, Duration.ofMinutes(10));
    assertThat(client.getRateLimiter(name + ":rate").tryAcquire()).isTrue();
    return name;
  }

  @Override
  public String fetch(String name) throws Exception {
    for (RLock lock : locks(name)) {
      assertThat(lock.tryLockAsync(STRANGER).get()).as(lock.getName()).isFalse();
      lock.unlockAsync(OWNER).get();
      assertThat(lock.tryLockAsync(STRANGER).get()).as(lock.getName()).isTrue();
    }
    assertThat(client.getRateLimiter(name + ":rate").tryAcquire()).isFalse();
    assertThat(client.getSemaphore(name + ":permits").drainPermits()).isEqualTo(1);
    String text = client.<String>getBlockingQueue(name + ":queue").poll(1, TimeUnit.SECONDS);
    assertThat(client.getMapCache(name + ":map").get("text")).isEqualTo(text);
    return text;
  }

  @Override
  public void close() {
    client.shutdown(0, 0, TimeUnit.SECONDS);
  }

  private List<RLock> locks(String name) {
    return List.of(
        client.getLock(name + ":lock"),
        client.getFairLock(name + ":fair"),
        client.getReadWriteLock(name + ":shared").writeLock());
  }
}
