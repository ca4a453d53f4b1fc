package io.quorate.statemachine.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CheckpointVersionsTest {
    private final CheckpointVersions versions = new CheckpointVersions(1);

    @Test
    void theOldVersionIsNeededUntilTheFallbackIsPastTheRaiseToo() {
        assertThat(versions.isCheckpointDue(1, true)).isFalse();
        assertThat(versions.isCheckpointDue(2, false)).isTrue();

        versions.written(2, 10);
        versions.written(2, 10);
        assertThat(versions.oldest()).isEqualTo(1);
        assertThat(versions.isCheckpointDue(2, false))
                .as("it would be the same checkpoint")
                .isFalse();
        assertThat(versions.isCheckpointDue(2, true)).isTrue();

        versions.written(2, 11);
        assertThat(versions.oldest()).isEqualTo(2);
        assertThat(versions.isCheckpointDue(2, true)).isFalse();
    }

    @Test
    void aCheckpointThatBeganBeforeTheRaiseDoesNotCount() {
        versions.written(1, 10);
        assertThat(versions.isCheckpointDue(2, false)).isTrue();

        versions.written(2, 11);
        versions.written(1, 9);
        assertThat(versions.newest()).isEqualTo(2);
        assertThat(versions.oldest()).isEqualTo(1);
    }

    @Test
    void anInstalledCheckpointEndsTheNeed() {
        versions.opened(3, 20);

        assertThat(versions.oldest()).isEqualTo(3);
        assertThat(versions.isCheckpointDue(3, true)).isFalse();
    }
}
