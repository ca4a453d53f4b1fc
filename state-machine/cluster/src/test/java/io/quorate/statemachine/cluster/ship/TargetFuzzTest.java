package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Fuzz;
import java.util.function.Function;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Targets of slots come from operators and from other builds. */
class TargetFuzzTest {
    private static final String OLDER = "archive:/mnt/a compress=lz4 flush=10 state=3600 keep=0";

    private static void fuzz(long seed, String whole, Function<String, Object> parser) {
        assertThat(parser.apply(whole)).hasToString(whole);
        String broken = new Fuzz(seed).broken(Bytes.utf8(whole)).utf8();
        Fuzz.readsOrRefuses(
                () -> {
                    Object target = parser.apply(broken);
                    assertThatCode(() ->
                                    assertThat(parser.apply(target.toString())).isEqualTo(target))
                            .doesNotThrowAnyException();
                },
                IllegalArgumentException.class);
    }

    @Property(tries = 1000)
    void aBrokenTargetIsRefusedWithAReasonOrIsOneThatComesBack(@ForAll long seed) {
        fuzz(seed, "b1:7001,https://b2:80 as=orders compress=zstd batch=7,100,50", ShipTarget::parse);
        fuzz(seed, OLDER + " backlog=9000000000000000000", ArchiveTarget::parse);
    }

    @Test
    void anArchiveWithoutABoundHasTheTextThatOlderBuildsReadAndWrite() {
        assertThat(ArchiveTarget.parse(OLDER)).hasToString(OLDER).returns(0L, ArchiveTarget::maxBacklogBytes);
    }
}
