package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {
    private long now;
    private final HttpConnections connections = new HttpConnections(HttpClient::newHttpClient, () -> now);

    @Test
    void requestsThatTimeOutTogetherReplaceThePoolOnce() {
        HttpClient first = connections.client();
        connections.timedOut(first);
        HttpClient second = connections.client();
        connections.timedOut(first);
        assertThat(connections.client()).isSameAs(second).isNotSameAs(first);
        assertThat(connections.answerTimeout()).hasSeconds(6);
    }

    @Test
    void theTimeoutGrowsForASlowStandbyAndShrinksAfterACalmPeriod() {
        assertThat(connections.answerTimeout()).hasSeconds(3);
        for (int i = 0; i < 4; i++) {
            connections.timedOut(connections.client());
        }
        assertThat(connections.answerTimeout()).hasSeconds(15);
        now += Duration.ofMinutes(11).toNanos();
        assertThat(connections.answerTimeout()).hasSeconds(3);
    }
}
