package io.quorate.statemachine.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;

class AccessPolicyTest {
    private final AccessToken token = AccessToken.generate();
    private final AccessPolicy policy = AccessPolicy.builder()
            .certificate("n*", AccessRole.NODE)
            .certificate("ne*", AccessRole.WRITER)
            .certificate("ned", AccessRole.READER)
            .token("shop", AccessRole.WRITER, token.sha256())
            .build();

    private Optional<AccessRole> roleOf(String subject) {
        return policy.ofCertificate(new X500Principal(subject)).role();
    }

    @Test
    void theRolesOfOtherClustersIncludeNoOtherAndApplyOnlyToSingleShards() {
        for (AccessRole role : List.of(AccessRole.LEASE, AccessRole.SHIPPER)) {
            assertThat(Stream.of(AccessRole.values()).filter(role::includes)).containsExactly(role);
            assertThat(Stream.of(AccessRole.values()).filter(own -> own.includes(role)))
                    .containsExactly(AccessRole.OPERATOR, AccessRole.NODE, role);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> AccessPolicy.builder().certificate("a1", role))
                    .withMessageContaining("on single shards");
            Caller alsoReader = AccessPolicy.builder()
                    .certificate("a1", AccessRole.READER)
                    .certificateOnShards("a1", new ShardRoles(Map.of("orders", role)))
                    .build()
                    .ofCertificate(new X500Principal("CN=a1"));
            assertThat(alsoReader.has(role, new ShardId("orders"))).isTrue();
            assertThat(alsoReader.has(role, new ShardId("users"))).isFalse();
        }
    }

    @Test
    void anExactNameComesBeforeTheLongestPrefix() {
        assertThat(roleOf("CN=n1,O=Example")).contains(AccessRole.NODE);
        assertThat(roleOf("CN=neddy")).contains(AccessRole.WRITER);
        assertThat(roleOf("CN=ned")).contains(AccessRole.READER);
    }

    @Test
    void anUnlistedOrAmbiguousSubjectHasNoRole() {
        assertThat(List.of(
                        "",
                        "CN=N1",
                        "CN=an1",
                        "O=n1",
                        "CN=n1,CN=x",
                        "CN=x,CN=n1",
                        "CN=n1+CN=x",
                        "CN=x+O=n1",
                        "O=x\\,CN=n1"))
                .allSatisfy(subject -> assertThat(roleOf(subject)).isEmpty());
    }

    @Test
    void onlyTheTokenItselfIdentifiesItsHolder() {
        AccessControl control = new AccessControl(new NodeId("n1"), Optional.of(policy));
        assertThat(control.identify(Optional.empty(), Optional.of("bearer " + token.secret())))
                .isEqualTo(new Caller("token shop", true, Optional.of(AccessRole.WRITER)));
        assertThat(List.of("Bearer " + token.sha256(), "Bearer " + token.secret() + "x", "Bearer ", token.secret(), ""))
                .allSatisfy(header -> assertThat(control.identify(Optional.empty(), Optional.of(header))
                                .role())
                        .isEmpty());
        assertThat(token.toString()).doesNotContain(token.secret());
    }
}
