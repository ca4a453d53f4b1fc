package io.quorate.statemachine.ship;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ShipSealTest {
    private static final byte[] KEY = new byte[32];
    private static final byte[] BODY = {1, 2, 3};

    private Instant now = Instant.ofEpochSecond(1_000_000);
    private final ShipSeal seal = new ShipSeal(KEY, () -> now);

    private Optional<String> objection(Map<String, String> headers) {
        return seal.objection(headers::get);
    }

    @Test
    void aRequestIsBelievedOnceWithinAMinute() {
        Map<String, String> headers = seal.seal(BODY);
        assertThat(objection(headers)).isEmpty();
        assertThat(objection(headers).orElseThrow()).contains("sent before");
        now = now.plusSeconds(60);
        assertThat(objection(headers).orElseThrow()).contains("sent before");
        Map<String, String> old = seal.seal(BODY);
        now = now.plusSeconds(61);
        assertThat(objection(headers).orElseThrow()).contains("apart");
        assertThat(objection(old).orElseThrow()).contains("apart");
    }

    @Test
    void whatIsSignedCannotBeChanged() {
        Map<String, String> headers = seal.seal(BODY);
        assertThat(ShipSeal.isBodyOf(headers::get, BODY)).isTrue();
        assertThat(ShipSeal.isBodyOf(headers::get, new byte[] {1, 2})).isFalse();
        for (String name : List.of(ShipSeal.TIME, ShipSeal.NONCE, ShipSeal.DIGEST, ShipSeal.SIGNATURE)) {
            Map<String, String> changed = new HashMap<>(headers);
            char last = headers.get(name).charAt(headers.get(name).length() - 1);
            changed.put(name, headers.get(name).replaceAll(".$", last == '1' ? "2" : "1"));
            assertThat(objection(changed).orElseThrow()).as(name).contains("does not match");
            changed.put(name, "x");
            assertThat(objection(changed).orElseThrow()).as(name).contains("does not match");
            changed.remove(name);
            assertThat(objection(changed).orElseThrow()).as(name).contains("are needed");
        }
        assertThat(objection(headers)).isEmpty();
    }

    @Test
    void aShortKeyIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new ShipSeal(new byte[31], () -> now));
    }
}
