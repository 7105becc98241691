package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.LocalRouter;
import java.nio.file.Path;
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

/**
 * Runs Spring Session with its defaults during a move, with the settings that docs/reference/choosing-keys.md recommends.
 */
@Tag("long")
class SpringTrialTest {

    private static final String TAG_PREFIX_SETTING = "tagPrefixes: [\"spring:session:\"]";
    private static final String PRINCIPAL_ATTRIBUTE = FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

    @TempDir
    private Path directory = Path.of("");

    @Configuration
    @EnableRedisHttpSession
    static class PlainSessionConfig {}

    @Configuration
    @EnableRedisIndexedHttpSession
    static class IndexedSessionConfig {}

    /** The beans of docs/guides/library.md. */
    @Configuration
    static class EmbeddedRouterConfig {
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

    /** Two applications share their sessions. One connects to a router process, and the other embeds a router. */
    @Test
    @Tag("exhaustive")
    void plainSessionsSurviveMove() throws Throwable {
        try (FrameworkFixture fixture = new FrameworkFixture(directory)) {
            fixture.start("Spring Session", TAG_PREFIX_SETTING);
            try (AnnotationConfigApplicationContext remoteContext = newContext(fixture, PlainSessionConfig.class);
                    AnnotationConfigApplicationContext embeddedContext = new AnnotationConfigApplicationContext()) {
                embeddedContext.registerBean(Path.class, fixture::topologyFile);
                embeddedContext.register(EmbeddedRouterConfig.class, PlainSessionConfig.class);
                embeddedContext.refresh();
                remoteContext.refresh();
                SessionRepository<? extends Session> remoteSessions =
                        remoteContext.getBean(RedisSessionRepository.class);
                SessionRepository<? extends Session> embeddedSessions =
                        embeddedContext.getBean(RedisSessionRepository.class);
                String idleId = logIn(remoteSessions, "idle");

                fixture.addNodeWhileRunning(
                        () -> {
                            logOut(embeddedSessions, logIn(remoteSessions, "ada"), "ada");
                            logOut(remoteSessions, logIn(embeddedSessions, "bob"), "bob");
                        },
                        "KEYS spring:session:*");

                logOut(embeddedSessions, idleId, "idle");
            }
        }
    }

    @Test
    void indexedSessionsAndEventsSurviveMove() throws Throwable {
        try (FrameworkFixture fixture = new FrameworkFixture(directory)) {
            fixture.start("Spring Session, indexed", TAG_PREFIX_SETTING, "notify-keyspace-events Egx");
            try (AnnotationConfigApplicationContext application = newContext(fixture, IndexedSessionConfig.class)) {
                Queue<String> destroyedIds = new ConcurrentLinkedQueue<>();
                Queue<String> createdIds = new ConcurrentLinkedQueue<>();
                application.addApplicationListener((ApplicationListener<?>) event -> {
                    if (event instanceof SessionDestroyedEvent destroyedEvent) {
                        destroyedIds.add(destroyedEvent.getSessionId());
                    } else if (event instanceof SessionCreatedEvent createdEvent) {
                        createdIds.add(createdEvent.getSessionId());
                    }
                });
                application.refresh();
                RedisIndexedSessionRepository sessions = application.getBean(RedisIndexedSessionRepository.class);
                List<String> idleIds = new ArrayList<>();
                for (int i = 0; i < 20; i++) {
                    idleIds.add(logIn(sessions, "idle"));
                }
                List<String> loggedOutIds = new ArrayList<>();

                fixture.addNodeWhileRunning(
                        () -> {
                            String id = logIn(sessions, "ada");
                            assertThat(sessions.findByPrincipalName("ada")).containsOnlyKeys(id);
                            logOut(sessions, id, "ada");
                            loggedOutIds.add(id);
                            assertThat(sessions.findByPrincipalName("ada")).isEmpty();
                        },
                        "KEYS spring:session:*");

                await().untilAsserted(() -> {
                    assertThat(destroyedIds).containsExactlyInAnyOrderElementsOf(loggedOutIds);
                    assertThat(createdIds).doesNotHaveDuplicates().hasSize(idleIds.size() + loggedOutIds.size());
                });
                assertThat(sessions.findByPrincipalName("idle")).containsOnlyKeys(idleIds);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void moveThatAddsTagPrefixKeepsSessions() throws Throwable {
        try (FrameworkFixture fixture = new FrameworkFixture(directory)) {
            fixture.start("Spring Session");
            try (AnnotationConfigApplicationContext application = newContext(fixture, PlainSessionConfig.class)) {
                application.refresh();
                SessionRepository<? extends Session> sessions = application.getBean(RedisSessionRepository.class);
                List<String> anonymousIds = Stream.generate(
                                () -> createAnonymousSession(sessions).getId())
                        .limit(40)
                        .toList();
                // One login can succeed by chance, if the old and new session ids share a slot, so try many.
                assertThatThrownBy(() -> anonymousIds.forEach(unused -> logIn(sessions, "ada")))
                        .rootCause()
                        .hasMessageContainingAll("CROSSNODE", "docs/reference/choosing-keys.md");

                fixture.moveWhileRunning(
                        () -> assertThat(anonymousIds).allMatch(id -> sessions.findById(id) != null),
                        "--placement",
                        "{ type: slots, tag: \"{}\", " + TAG_PREFIX_SETTING + " }");

                logOut(sessions, logIn(sessions, "ada"), "ada");
            }
        }
    }

    private static AnnotationConfigApplicationContext newContext(FrameworkFixture fixture, Class<?> sessionConfig) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(
                LettuceConnectionFactory.class, () -> new LettuceConnectionFactory("127.0.0.1", fixture.port()));
        context.register(sessionConfig);
        return context;
    }

    private static <S extends Session> S createAnonymousSession(SessionRepository<S> sessions) {
        S session = sessions.createSession();
        sessions.save(session);
        return session;
    }

    /** Logs in as Spring Security does, by changing the id of an anonymous session (a RENAME). Returns the new id. */
    private static <S extends Session> String logIn(SessionRepository<S> sessions, String user) {
        S anonymousSession = createAnonymousSession(sessions);
        S session = Objects.requireNonNull(sessions.findById(anonymousSession.getId()));
        String id = session.changeSessionId();
        session.setAttribute(PRINCIPAL_ATTRIBUTE, user);
        sessions.save(session);
        assertThat(sessions.findById(anonymousSession.getId())).isNull();
        return id;
    }

    private static void logOut(SessionRepository<? extends Session> sessions, String id, String user) {
        Session session = Objects.requireNonNull(sessions.findById(id));
        assertThat(session.<String>getAttribute(PRINCIPAL_ATTRIBUTE)).isEqualTo(user);
        sessions.deleteById(id);
        assertThat(sessions.findById(id)).isNull();
    }
}
