package io.quorate.failover.arbiter.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TakeoverCoreTest {
    private static final PrimaryBeat BEAT = new PrimaryBeat(7, true);
    private static final ArbiterRecord ARMED = ArbiterRecord.MISSING.create().beat(BEAT);

    private final TakeoverCore core = new TakeoverCore(Duration.ofSeconds(5));

    private boolean claimsAfterPollsAt(ArbiterRecord record, int... seconds) {
        for (int second : seconds) {
            core.observed(record, Duration.ofSeconds(second).toNanos());
        }
        return core.shouldClaim();
    }

    @Test
    void aPauseOfTheStandbyCountsAsTwoSecondsAtMost() {
        assertThat(claimsAfterPollsAt(ARMED, 0, 100, 101, 102)).isFalse();
        assertThat(claimsAfterPollsAt(ARMED, 103)).isTrue();
    }

    @Test
    void anOutageOfTheArbiterIsNotSilence() {
        claimsAfterPollsAt(ARMED, 0, 2, 4);
        core.pollFailed();
        assertThat(claimsAfterPollsAt(ARMED, 100)).isFalse();
    }

    @Test
    void aStandbyThatWasLeftBehindOnPurposeDoesNotClaim() {
        PrimaryBeat paused = new PrimaryBeat(9, false);
        core.heard(paused, 0);
        assertThat(claimsAfterPollsAt(ARMED, 0, 2, 4, 6)).isFalse();
        core.heard(BEAT, 0);
        assertThat(claimsAfterPollsAt(ARMED.beat(paused), 8, 10, 12, 14)).isFalse();
        assertThat(core.primaryLsn()).isEqualTo(9);
    }

    @Test
    void aHeartbeatDefeatsAClaimThatHasNotSeenIt() {
        assertThat(ARMED.beat(BEAT).claim(ARMED.beats()).vote()).isEqualTo(Vote.OPEN);
        assertThat(ARMED.claim(ARMED.beats()).create().vote()).isEqualTo(Vote.CLAIMED);
    }

    @Test
    void theStoredFormsAreFixed() {
        assertThat(ARMED.encode()).isEqualTo("QARB 1 OPEN 1 7 true");
        assertThat(ArbiterRecord.decode("QARB 1 OPEN 1 7 true")).isEqualTo(ARMED);
        assertThatThrownBy(() -> ArbiterRecord.decode("QARB 2 OPEN 1 7 true")).hasMessageContaining("not of version 1");

        UUID id = new UUID(1, 2);
        GuardTerms terms = new GuardTerms(
                id,
                GuardStage.PRIMARY,
                Duration.ofSeconds(5),
                "s",
                new RemoteShard(new ClusterId(id), new ShardId("a"), List.of("c:1")),
                new RemoteShard(new ClusterId(id), new ShardId("o"), List.of("b:1")));
        String uuid = "00000000000000010000000000000002";
        Bytes stored = Bytes.wrap(HexFormat.of()
                .parseHex(
                        "01" + uuid + "0e5052494d415259904e0273" + uuid + "02610206633a31" + uuid + "026f0206623a31"));
        assertThat(terms.guard().terms()).isEqualTo(stored);
        assertThat(GuardTerms.decode(stored)).isEqualTo(terms);
    }
}
