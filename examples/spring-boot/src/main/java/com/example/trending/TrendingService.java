package com.example.trending;

import io.quorate.server.QuorateMetrics;
import io.quorate.server.QuorateServer;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.TableClient;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Wires a Quorate node into Spring, which closes it at shutdown. */
@SpringBootApplication
@EnableScheduling
@EnableConfigurationProperties(TrendingService.Settings.class)
public class TrendingService {

    @ConfigurationProperties("quorate")
    record Settings(String node, String address, String data, List<String> peers) {}

    public static void main(String[] args) {
        SpringApplication.run(TrendingService.class, args);
    }

    @Bean
    QuorateServer quorate(Settings settings) throws IOException {
        NodeBuilder node = QuorateNode.builder(settings.node(), settings.address(), Path.of(settings.data()));
        node.application(Trending::new).bootstrap(settings.peers()).initialShard(Trending.SHARD.value(), Trending.NAME);
        ShardId first = new ShardId("bookmarks-1");
        node.application(Bookmarks::new)
                .initialShard(first.value(), Bookmarks.NAME)
                .initialRoute(Bookmarks.NAME, new KeyRanges(List.of(new KeyRanges.Range("", "", first))));
        return QuorateServer.builder(node).failover().start();
    }

    /** Opening the route waits up to two minutes for the other nodes. */
    @Bean
    TableClient bookmarks(QuorateServer quorate) {
        return TableClient.of(Bookmarks.SCHEMA, Router.open(quorate.node().client(), Bookmarks.NAME));
    }

    @Bean
    Decay decay(QuorateServer quorate) {
        return new Decay(quorate.node());
    }

    /** Spring binds this to its registries. */
    @Bean
    QuorateMetrics quorateMetrics(QuorateServer quorate, @Value("${quorate.metrics-period:10s}") Duration period) {
        return new QuorateMetrics(quorate, period);
    }

    @Bean
    HealthIndicator quorateHealthIndicator(QuorateServer quorate) {
        return () -> (quorate.isReady() ? Health.up() : Health.outOfService()).build();
    }
}
