package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;

/// A session in each repository of Spring Session, whose id changes as at a login, and an entry of
/// Spring Cache.
final class SpringStores implements Framework {
  private final LettuceConnectionFactory connections;
  private final RedisSessionRepository sessions;
  private final RedisIndexedSessionRepository indexed;
  private final Cache cache;

  SpringStores(int port) {
    connections = new LettuceConnectionFactory("127.0.0.1", port);
    connections.start();
    RedisTemplate<String, Object> template = new RedisTemplate<>();
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.setConnectionFactory(connections);
    template.afterPropertiesSet();
    sessions = new RedisSessionRepository(template);
    indexed = new RedisIndexedSessionRepository(template);
    cache =
        RedisCacheManager.builder(RedisCacheWriter.create(connections, it -> it.immediateWrites()))
            .cacheDefaults(
                RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofMinutes(10)))
            .build()
            .getCache("cache");
  }

  @Override
  public String leave(String text) {
    String id = logIn(sessions, text);
    logIn(indexed, text);
    cache.put(id, text);
    return id;
  }

  @Override
  public String fetch(String id) {
    Session session = sessions.findById(id);
    String text = session.getRequiredAttribute("text");
    assertThat(indexed.findByPrincipalName(text)).hasSize(1).allSatisfy((key, _) -> logOut(key));
    assertThat(indexed.findByPrincipalName(text)).isEmpty();
    assertThat(cache.get(id, String.class)).isEqualTo(text);
    cache.invalidate();
    assertThat(cache.get(id)).isNull();
    return text;
  }

  private void logOut(String id) {
    indexed.deleteById(id);
  }

  @Override
  public void close() {
    connections.destroy();
  }

  private static <S extends Session> String logIn(SessionRepository<S> sessions, String text) {
    S session = sessions.createSession();
    session.setAttribute("text", text);
    session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, text);
    sessions.save(session);
    String id = session.changeSessionId();
    sessions.save(session);
    return id;
  }
}
