package io.quorate.statemachine.cluster.ship;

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
    private final ShipSeal seal = new ShipSeal(KEY, () -> now, List.of());

    private Optional<String> objection(Map<String, String> headers) {
        return seal.objection(headers::get);
    }

    @Test
    void aRequestIsBelievedOnceWithinAMinute() {
        Map<String, String> headers = seal.seal(BODY, seal.token());
        assertThat(objection(headers)).isEmpty();
        assertThat(objection(headers).orElseThrow()).contains("sent before");
        now = now.plusSeconds(60);
        assertThat(objection(headers).orElseThrow()).contains("sent before");
        Map<String, String> old = seal.seal(BODY, seal.token());
        now = now.plusSeconds(61);
        assertThat(objection(headers).orElseThrow()).contains("apart");
        assertThat(objection(old).orElseThrow()).contains("apart");
    }

    @Test
    void itIsNotBelievedByAnotherProcessWhichTellsItsTokenToWhoeverHasTheKey() {
        Map<String, String> headers = seal.seal(BODY, seal.token());
        ShipSeal other = new ShipSeal(KEY, () -> now, List.of());

        assertThat(other.objection(headers::get).orElseThrow()).contains("another receiver");
        assertThat(other.introduction(headers::get)).containsEntry(ShipSeal.RECEIVER, other.token());
        assertThat(seal.introduction(headers::get)).isEmpty();
        Map<String, String> readdressed = new HashMap<>(headers);
        readdressed.put(ShipSeal.RECEIVER, other.token());
        assertThat(other.objection(readdressed::get).orElseThrow()).contains("does not match");
        assertThat(seal.introduction(readdressed::get)).isEmpty();
    }

    @Test
    void norOnceItIsForgottenAndTheClockIsSetBack() {
        Map<String, String> headers = seal.seal(BODY, seal.token());
        assertThat(objection(headers)).isEmpty();
        now = now.plusSeconds(3600);
        assertThat(objection(seal.seal(BODY, seal.token()))).isEmpty();
        now = now.minusSeconds(3600);

        assertThat(objection(headers).orElseThrow()).contains("another receiver");
        assertThat(objection(seal.seal(BODY, seal.token()))).isEmpty();
    }

    @Test
    void whatIsSignedCannotBeChanged() {
        Map<String, String> headers = seal.seal(BODY, seal.token());
        assertThat(ShipSeal.isBodyOf(headers::get, BODY)).isTrue();
        assertThat(ShipSeal.isBodyOf(headers::get, new byte[] {1, 2})).isFalse();
        for (String name : ShipSeal.HEADERS) {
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
    void theAddressOfARequestCannotBeChangedOrLeftOut() {
        String own = "http://c1:7101";
        ShipSeal strict = new ShipSeal(KEY, () -> now, List.of(own));
        Map<String, String> forIt = seal.seal(BODY, strict.token(), own);
        Map<String, String> headers = seal.seal(BODY, strict.token(), "http://b1:7101");
        assertThat(strict.objection(headers::get).orElseThrow()).contains("sent to http://b1:7101");

        for (String name : List.of("Quorate-Address", "Quorate-Address-Signature")) {
            headers.put(name, forIt.get(name));
            assertThat(strict.objection(headers::get).orElseThrow()).contains("no signed address");
        }
        assertThat(strict.objection(seal.seal(BODY, strict.token())::get).orElseThrow())
                .contains("no signed address");
        assertThat(strict.objection(forIt::get)).isEmpty();
        assertThat(objection(seal.seal(BODY, seal.token(), own))).isEmpty();
    }

    @Test
    void aShortKeyIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new ShipSeal(new byte[31], () -> now, List.of()));
    }
}
