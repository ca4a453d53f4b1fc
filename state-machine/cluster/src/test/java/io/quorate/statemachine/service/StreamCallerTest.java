package io.quorate.statemachine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which names a node believes. Each request claims to come from root. */
class StreamCallerTest {
    private static final AccessToken TOKEN = AccessToken.generate();
    private static final Optional<String> ROOT = Optional.of("root");
    private static final LogRecord PLAIN = LogRecord.sessionless(EntryKind.USER, Bytes.utf8("x"));

    private final AccessControl control = new AccessControl(new NodeId("n1"), Optional.of(policy("ann")));

    private static AccessPolicy policy(String name) {
        return AccessPolicy.builder()
                .token(name, AccessRole.OPERATOR, TOKEN.sha256())
                .build();
    }

    private StreamCaller withToken() {
        return new StreamCaller(
                Optional.of(new CallAccess(
                        control, Optional.empty(), Optional.of("Bearer " + TOKEN.secret()), Optional.empty())),
                false);
    }

    private static void assertNamed(StreamCaller stream, boolean takesNames, Optional<String> name) {
        assertThat(stream.records(List.of(PLAIN.calledBy(ROOT)), takesNames)).containsExactly(PLAIN.calledBy(name));
        assertThat(stream.query(CallerQuery.as(ROOT, PLAIN.payload()), takesNames))
                .isEqualTo(CallerQuery.as(name, PLAIN.payload()));
    }

    @Test
    void aClientsOwnNameReplacesTheOneThatItClaims() {
        StreamCaller stream = withToken();
        assertNamed(stream, true, Optional.of("ann"));
        assertThat(stream.records(List.of(PLAIN.forwardedFor("ann")), true)
                        .get(0)
                        .directCaller())
                .contains("ann");

        control.update(policy("anna"));
        assertNamed(stream, true, Optional.of("anna"));
    }

    @Test
    void onlyAPortWithoutAPolicyKeepsAUserThatAClientClaims() {
        Optional<String> user = Optional.of("login|root");
        List<LogRecord> records = List.of(PLAIN.calledBy(user));
        Bytes query = CallerQuery.as(user, PLAIN.payload());
        StreamCaller open = new StreamCaller(Optional.empty(), false);

        assertThat(withToken().records(records, true).getFirst().caller()).contains("ann");
        assertThat(CallerQuery.callerOf(withToken().query(query, true))).contains("ann");
        assertThat(open.records(records, true)).isEqualTo(records);
        assertThat(open.query(query, true)).isEqualTo(query);
        assertThat(open.records(records, false)).containsExactly(PLAIN);
    }

    @Test
    void theNodesOwnClientIsBelieved() {
        assertNamed(new StreamCaller(Optional.empty(), true), true, ROOT);
    }

    @Test
    void otherApplicationsGetNoNames() {
        assertNamed(withToken(), false, Optional.empty());
        assertNamed(new StreamCaller(Optional.empty(), true), false, Optional.empty());
    }

    @Test
    void withoutAPolicyAllAreAnonymousAndNothingIsCopied() {
        StreamCaller stream = new StreamCaller(Optional.empty(), false);
        List<LogRecord> records = List.of(PLAIN);
        Bytes query = PLAIN.payload();

        assertNamed(stream, true, Optional.empty());
        assertThat(stream.records(records, true)).isSameAs(records);
        assertThat(stream.query(query, true)).isSameAs(query);
    }
}
