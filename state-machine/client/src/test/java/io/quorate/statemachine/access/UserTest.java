package io.quorate.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.wal.log.CallerText;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class UserTest {
    @Test
    void theLoggedFormStaysAsItWasWritten() {
        User user = User.of("login", "auth0|zoë")
                .with("tenant", "acme")
                .with("groups", "b", "", "a")
                .with("none");
        String logged = "login|auth0|zoë\0groups\0b\0groups\0\0groups\0a\0tenant\0acme";

        assertThat(CallerNames.encode(user)).isEqualTo(logged);
        assertThat(CallerNames.decode(logged)).isEqualTo(user);
        assertThat(CallerText.withoutClaims(logged)).isEqualTo(user.name()).isEqualTo("login|auth0|zoë");
    }

    @Test
    void aClaimWithSeveralValuesHasNoSingleOne() {
        User user = User.of("login", "ann").with("tenant", "acme").with("groups", "a", "b");

        assertThat(user.claim("tenant")).contains("acme");
        assertThat(user.claim("groups")).isEmpty();
        assertThat(user.claim("absent")).isEmpty();
        assertThat(List.of(user.has("groups", "b"), user.has("groups", "c"))).containsExactly(true, false);
    }

    @Test
    void noTextCanPassForAnotherUserOrClaim() {
        for (String subject : List.of("", "ann\0tenant\0acme", "ann\n", "ann\ud800", "a".repeat(256))) {
            assertThatIllegalArgumentException().isThrownBy(() -> User.of("login", subject));
        }
        for (String issuer : List.of("", "a|b", "Login", "1a", "a".repeat(33))) {
            assertThatIllegalArgumentException().isThrownBy(() -> User.of(issuer, "ann"));
        }
        User ann = User.of("login", "ann");
        assertThatIllegalArgumentException().isThrownBy(() -> ann.with("a", "b\0admin\0true"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ann.with("a", "b".repeat(User.MAX_CHARS)))
                .withMessageContaining("the limit is 2048");
    }

    @Test
    void aCertificateCannotPassForAUser() {
        AccessPolicy policy = AccessPolicy.builder()
                .certificate("*", AccessRole.WRITER)
                .certificate("east|n1", AccessRole.NODE)
                .build();

        assertThat(roleOf(policy, "login|ann")).isEmpty();
        assertThat(roleOf(policy, "Billing | EU")).contains(AccessRole.WRITER);
        assertThat(roleOf(policy, "east|n1")).contains(AccessRole.NODE);
    }

    private static Optional<AccessRole> roleOf(AccessPolicy policy, String commonName) {
        return policy.ofCertificate(new X500Principal("CN=" + commonName)).role();
    }
}
