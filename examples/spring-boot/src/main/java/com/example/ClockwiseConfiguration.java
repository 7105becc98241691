package com.example;

import dev.clockwise.router.LocalRouter;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.node.NodeOptions;
import java.net.URI;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class ClockwiseConfiguration {

    /** Starts the router. Spring closes it after the Redis client. */
    @Bean
    LocalRouter clockwiseRouter(
            @Value("${clockwise.topology}") String topology,
            @Value("${spring.data.redis.ssl.bundle:}") String sslBundle,
            SslBundles sslBundles) {
        NodeOptions nodes = NodeOptions.of("clockwise-spring");
        if (!sslBundle.isEmpty()) {
            nodes = nodes.withSslContext(sslBundles.getBundle(sslBundle).createSslContext());
        }
        return LocalRouter.start(topology, FleetOptions.of(nodes));
    }

    /** Points Spring Boot's own Redis client at the router. */
    @Bean
    DataRedisConnectionDetails clockwiseConnectionDetails(
            LocalRouter router, @Value("${spring.data.redis.database:0}") int database) {
        URI uri = router.uri();
        return new DataRedisConnectionDetails() {
            @Override
            public Standalone getStandalone() {
                return Standalone.of(uri.getHost(), uri.getPort(), database);
            }

            @Override
            public String getPassword() {
                return router.password();
            }
        };
    }

    /** Reports the shares of keys that can be read and written. */
    @Bean
    HealthIndicator clockwiseHealthIndicator(LocalRouter router) {
        return () -> {
            var health = router.health();
            String status = health.readableShare() == 0 ? "DOWN" : health.writableShare() < 1 ? "DEGRADED" : "UP";
            return Health.status(status)
                    .withDetail("readableShare", health.readableShare())
                    .withDetail("writableShare", health.writableShare())
                    .withDetail(
                            "problems",
                            health.problems().stream()
                                    .map(HealthProblem::summary)
                                    .toList())
                    .build();
        };
    }
}
