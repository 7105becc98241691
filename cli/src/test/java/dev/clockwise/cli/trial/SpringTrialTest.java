package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.LocalRouter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisIndexedHttpSession;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDestroyedEvent;

/** Spring Session with its defaults and the settings of docs/reference/frameworks.md, during a move. */
@Tag("long")
class SpringTrialTest {

    private static final String PREFIX = "tagPrefixes: [\"spring:session:\"]";
    private static final String USER = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

    @TempDir
    private Path folder = Path.of("");

    @Configuration
    @EnableRedisHttpSession
    static class Plain {}

    @Configuration
    @EnableRedisIndexedHttpSession
    static class Indexed {}

    /** The beans of docs/guides/library.md. */
    @Configuration
    static class Embedded {
        @Bean
        LocalRouter router(Path topology) {
            return LocalRouter.start(topology.toString());
        }

        @Bean
        LettuceConnectionFactory redisConnectionFactory(LocalRouter router) {
            return new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(
                    router.uri().toString()));
        }
    }

    /** Two applications share their sessions. One uses the server, and the other has its router inside. */
    @Test
    void plainSessions() throws Throwable {
        try (GrowingFleet fleet = new GrowingFleet(folder)) {
            fleet.start("Spring Session", PREFIX);
            try (AnnotationConfigApplicationContext served = application(fleet, Plain.class);
                    AnnotationConfigApplicationContext embedded = new AnnotationConfigApplicationContext()) {
                embedded.registerBean(Path.class, fleet::topology);
                embedded.register(Embedded.class, Plain.class);
                embedded.refresh();
                served.refresh();
                SessionRepository<? extends Session> first = served.getBean(RedisSessionRepository.class);
                SessionRepository<? extends Session> second = embedded.getBean(RedisSessionRepository.class);
                String idle = logIn(first, "idle");

                fleet.growDuring(
                        () -> {
                            logOut(second, logIn(first, "ada"), "ada");
                            logOut(first, logIn(second, "bob"), "bob");
                        },
                        "KEYS spring:session:*");

                logOut(second, idle, "idle");
            }
        }
    }

    @Test
    void indexedSessions() throws Throwable {
        try (GrowingFleet fleet = new GrowingFleet(folder)) {
            fleet.start("Spring Session, indexed", PREFIX, "notify-keyspace-events Egx");
            try (AnnotationConfigApplicationContext application = application(fleet, Indexed.class)) {
                Queue<String> destroyed = new ConcurrentLinkedQueue<>();
                Queue<String> created = new ConcurrentLinkedQueue<>();
                application.addApplicationListener((ApplicationListener<?>) event -> {
                    if (event instanceof SessionDestroyedEvent end) {
                        destroyed.add(end.getSessionId());
                    } else if (event instanceof SessionCreatedEvent start) {
                        created.add(start.getSessionId());
                    }
                });
                application.refresh();
                RedisIndexedSessionRepository sessions = application.getBean(RedisIndexedSessionRepository.class);
                List<String> idle = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    idle.add(logIn(sessions, "idle"));
                }
                List<String> ended = new ArrayList<>();

                fleet.growDuring(
                        () -> {
                            String id = logIn(sessions, "ada");
                            assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(id);
                            logOut(sessions, id, "ada");
                            ended.add(id);
                            assertThat(sessions.findByPrincipalName("ada")).isEmpty();
                        },
                        "KEYS spring:session:*");

                await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                    assertThat(destroyed).containsExactlyInAnyOrderElementsOf(ended);
                    assertThat(created).doesNotHaveDuplicates().hasSize(idle.size() + ended.size());
                });
                assertThat(sessions.findByPrincipalName("idle")).containsOnlyKeys(idle);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aMoveAddsThePrefixAndKeepsTheSessions() throws Throwable {
        try (GrowingFleet fleet = new GrowingFleet(folder)) {
            fleet.start("Spring Session");
            try (AnnotationConfigApplicationContext application = application(fleet, Plain.class)) {
                application.refresh();
                SessionRepository<? extends Session> sessions = application.getBean(RedisSessionRepository.class);
                List<String> visitors =
                        Stream.generate(() -> visit(sessions).getId()).limit(40).toList();
                // Two random ids can share a slot.
                assertThatThrownBy(() -> visitors.forEach(each -> logIn(sessions, "ada")))
                        .rootCause()
                        .hasMessageContainingAll("CROSSNODE", "docs/reference/frameworks.md");

                fleet.moveDuring(
                        () -> assertThat(visitors).allMatch(id -> sessions.findById(id) != null),
                        "--placement",
                        "{ type: slots, tag: \"{}\", " + PREFIX + " }");

                logOut(sessions, logIn(sessions, "ada"), "ada");
            }
        }
    }

    private static AnnotationConfigApplicationContext application(GrowingFleet fleet, Class<?> store) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(
                LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", fleet.port()));
        context.register(store);
        return context;
    }

    private static <S extends Session> S visit(SessionRepository<S> sessions) {
        S session = sessions.createSession();
        sessions.save(session);
        return session;
    }

    /** As Spring Security does it: the visitor's session gets a new id, which is a RENAME. */
    private static <S extends Session> String logIn(SessionRepository<S> sessions, String user) {
        S visitor = visit(sessions);
        S session = Objects.requireNonNull(sessions.findById(visitor.getId()));
        String id = session.changeSessionId();
        session.setAttribute(USER, user);
        sessions.save(session);
        assertThat(sessions.findById(visitor.getId())).isNull();
        return id;
    }

    private static void logOut(SessionRepository<? extends Session> sessions, String id, String user) {
        Session session = Objects.requireNonNull(sessions.findById(id));
        assertThat(session.<String>getAttribute(USER)).isEqualTo(user);
        sessions.deleteById(id);
        assertThat(sessions.findById(id)).isNull();
    }
}
