package io.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class WatchedTransactionTest {
    /** A default method that is not passed on would answer for the store without asking it. */
    @Test
    void itInheritsOnlyMethodsThatCallItsOwnOrThatNoHandlerNeeds() {
        assertThat(Arrays.stream(WatchedTransaction.class.getMethods())
                        .filter(Method::isDefault)
                        .map(Method::getName))
                .containsOnly(
                        "scanPrefix",
                        "scanPrefixReverse",
                        "deletePrefix",
                        "keepChanges",
                        "undoChanges",
                        "reportFailure");
    }
}
