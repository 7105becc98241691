package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.cache.Cache;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FilterType;
import org.springframework.data.annotation.Id;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisHash;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.index.Indexed;
import org.springframework.data.redis.repository.configuration.EnableRedisRepositories;
import org.springframework.data.repository.CrudRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;

/** Spring Cache, the default RedisTemplate, Spring Session, a Spring Data repository and Redisson, with stock settings. */
public final class SpringApplications implements AutoCloseable {
    private static final int USERS = 60;

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final RedissonClient redisson;
    private final Cache pages;
    private final RedisTemplate<Object, Object> template = new RedisTemplate<>();
    private final PersonRepository people;
    private final SessionRepository<? extends Session> sessions;

    /** An entity with two indexes. */
    @RedisHash("people")
    public record Person(
            @Id String id, @Indexed String city, @Indexed String team) {}

    /** A repository with a query on both indexes. */
    public interface PersonRepository extends CrudRepository<Person, String> {
        List<Person> findByCityAndTeam(String city, String team);
    }

    /** A namespace of its own hides the sessions from the known layouts, so that only the rehearsal protects them. */
    @Configuration
    @EnableRedisHttpSession(redisNamespace = "shop")
    @EnableRedisRepositories(
            considerNestedRepositories = true,
            includeFilters = @ComponentScan.Filter(type = FilterType.ASSIGNABLE_TYPE, classes = PersonRepository.class))
    static class Beans {
        @Bean
        RedisTemplate<Object, Object> redisTemplate(RedisConnectionFactory connections) {
            RedisTemplate<Object, Object> template = new RedisTemplate<>();
            template.setConnectionFactory(connections);
            return template;
        }
    }

    SpringApplications(int port) {
        context.registerBean(LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", port));
        context.register(Beans.class);
        context.refresh();
        RedisConnectionFactory connections = context.getBean(RedisConnectionFactory.class);
        template.setConnectionFactory(connections);
        template.afterPropertiesSet();
        pages = Objects.requireNonNull(RedisCacheManager.create(connections).getCache("pages"));
        people = context.getBean(PersonRepository.class);
        sessions = context.getBean(RedisSessionRepository.class);
        Config config = new Config();
        config.useSingleServer().setAddress("redis://127.0.0.1:" + port);
        redisson = Redisson.create(config);
    }

    /** Writes the data that {@link #verify} expects. */
    void fill() {
        for (int i = 0; i < USERS; i++) {
            pages.put(url(i), "page " + i);
            template.opsForValue().set("price:" + (100 + i), i);
            template.opsForValue().set("report:" + (100 + i), i);
            people.save(new Person("p" + i, "city" + i % 2, "team" + i % 3));
            cart(i).put("item", i, 1, TimeUnit.HOURS);
        }
    }

    private static String url(int user) {
        return "https://shop.example.org/products/" + user;
    }

    private RMapCache<String, Integer> cart(int user) {
        return redisson.getMapCache("cart:" + user);
    }

    /** Reads all data with the frequent operations. */
    void verify() {
        for (int i = 0; i < USERS; i++) {
            assertThat(pages.get(url(i), String.class)).isEqualTo("page " + i);
            assertThat(template.opsForValue().get("price:" + (100 + i))).isEqualTo(i);
            assertThat(template.opsForValue().get("report:" + (100 + i))).isEqualTo(i);
            assertThat(people.findById("p" + i)).isPresent();
            assertThat(cart(i).get("item")).isEqualTo(i);
        }
        assertThat(sessions.findById(visit(sessions).getId())).isNotNull();
    }

    /** Runs the operations that a short sample misses. Each runs for many keys, so that none succeeds by chance. */
    void runRareOperations() throws InterruptedException {
        for (int i = 0; i < USERS; i++) {
            logIn(sessions);
            template.opsForValue().set("report:new", i);
            template.rename("report:new", "report:" + (100 + i));
            RLock lock = redisson.getLock("cart:" + i + ":lock");
            assertThat(lock.tryLock(1, 60, TimeUnit.SECONDS)).isTrue();
            cart(i).put("coupon", 1, 1, TimeUnit.HOURS);
            assertThat(cart(i).remove("coupon")).isEqualTo(1);
            assertThat(cart(i).expire(Duration.ofDays(1))).isTrue();
            lock.unlock();
        }
        assertThat(people.findByCityAndTeam("city0", "team0")).hasSize(USERS / 6);
        pages.invalidate();
        assertThat(pages.get(url(0))).isNull();
        fill();
    }

    private static <S extends Session> S visit(SessionRepository<S> repository) {
        S session = repository.createSession();
        repository.save(session);
        return session;
    }

    /** Logs in as Spring Security does, by changing the id of a session. */
    private static <S extends Session> void logIn(SessionRepository<S> repository) {
        S session = Objects.requireNonNull(repository.findById(visit(repository).getId()));
        String id = session.changeSessionId();
        repository.save(session);
        assertThat(repository.findById(id)).isNotNull();
    }

    @Override
    public void close() {
        redisson.shutdown();
        context.close();
    }
}
