package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.TypedShard.NoResultException;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.tables.Caller;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Writes;
import io.quorate.tests.kit.ApplicationCheck;
import io.quorate.tests.kit.CommandGenerator;
import io.quorate.tests.kit.ShardDriver;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.IdempotencyKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What handlers learn about their callers. */
class CallersTest {
    private static final IdempotencyKey KEY = new IdempotencyKey("visit-1");

    record Visit(String room, long number, String caller) {}

    record VisitKey(String room, long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Enter(String room) implements Call<Visit> {}

    /** Enters now, by a message, and by a timer. */
    record Haunt(String room) implements Call<Void> {}

    record Return(String room) implements Call<Visit> {}

    record Visitors(String room) implements Call<List<String>> {}

    record WhoAmI(String room) implements Call<String> {}

    record WhoAreWe() implements Call<String> {}

    sealed interface Door<R> extends Request<R> {}

    record Knock(String room) implements Door<Visit> {}

    static final Table<VisitKey, Visit> VISITS = Table.of("visits", VisitKey.class, Visit.class);

    static final Schema SCHEMA = Schema.builder("rooms", Call.class)
            .table(VISITS)
            .command(Enter.class, (it, state) -> enter(it.room(), state))
            .command(Haunt.class, (it, state) -> {
                VisitKey first = new VisitKey(it.room(), enter(it.room(), state).number());
                state.send(new Enter(it.room()));
                state.schedule(VISITS, first, Duration.ofSeconds(1), new Return(it.room()));
                return null;
            })
            .timer(Return.class, (it, state) -> enter(it.room(), state))
            .query(
                    Visitors.class,
                    (it, state) -> state.list(VISITS.where(it.room())).stream()
                            .map(Visit::caller)
                            .toList())
            .query(WhoAmI.class, (it, state) -> describe(state))
            .queryAll(WhoAreWe.class, (it, state) -> describe(state), (one, other) -> one + "+" + other)
            .build();

    private static Visit enter(String room, Writes state) {
        return state.insert(VISITS, new Visit(room, state.revision(), describe(state)));
    }

    private static String describe(Reads state) {
        Caller caller = state.caller();
        return caller.name().orElse("")
                + caller.user().map(user -> user.claims().toString()).orElse("")
                + (caller.isAnonymous() ? "<anonymous>" : "")
                + (caller.isTimer() ? "<timer>" : "")
                + (caller.isMessage() ? "<message>" : "");
    }

    private static ShardDriver open() {
        return ShardDriver.of(() -> new TableApplication(SCHEMA));
    }

    private static TableClient as(String caller, ShardDriver shard) {
        return TableClient.of(SCHEMA, shard.routeAs(caller));
    }

    @Test
    void clientsTimersAndMessagesDifferAlsoInAReplay() {
        try (ShardDriver shard = open()) {
            TableClient anyone = TableClient.of(SCHEMA, shard.route());
            anyone.call(new Enter("hall"));
            as("zoë", shard).call(new Haunt("hall"));
            shard.deliverMessages();
            shard.advanceTime(Duration.ofSeconds(1));
            shard.crash();

            assertThat(anyone.call(new Visitors("hall"))).containsExactly("<anonymous>", "zoë", "<message>", "<timer>");
        }
    }

    @Test
    void aQueryKnowsItsCallerOnEachHalfOfASplit() {
        try (ShardDriver shard = open()) {
            shard.splitAt("m");

            assertThat(as("ann", shard).call(new WhoAmI("yard"))).isEqualTo("ann");
            assertThat(as("ann", shard).call(new WhoAreWe())).isEqualTo("ann+ann");
            assertThat(TableClient.of(SCHEMA, shard.route()).call(new WhoAmI("hall")))
                    .isEqualTo("<anonymous>");
        }
    }

    @Test
    void onlyItsOwnCallerGetsTheAnswerToAKey() {
        try (ShardDriver shard = open()) {
            TableClient anyone = TableClient.of(SCHEMA, shard.route());
            IdempotencyKey ofAnyone = new IdempotencyKey("visit-2");
            Visit first = as("ann", shard).call(new Enter("hall"), KEY);
            Visit second = anyone.call(new Enter("hall"), ofAnyone);
            shard.splitAt("m");

            assertThat(as("bob", shard).call(new Enter("hall"), KEY).caller()).isEqualTo("bob");
            assertThat(anyone.call(new Enter("hall"), KEY)).isNotIn(first, second);
            assertThat(as("ann", shard).call(new Enter("hall"), ofAnyone)).isNotIn(first, second);
            assertThatThrownBy(() -> as("ann", shard).call(new Enter("attic"), KEY))
                    .isInstanceOf(NoResultException.class)
                    .hasMessageContaining("IDEMPOTENCY_KEY_REUSED");
            assertThat(as("ann", shard).call(new Enter("hall"), KEY)).isEqualTo(first);
            assertThat(anyone.call(new Enter("hall"), ofAnyone)).isEqualTo(second);
            assertThat(anyone.call(new Visitors("hall")))
                    .containsExactly("ann", "<anonymous>", "bob", "<anonymous>", "ann");
        }
    }

    @Test
    void aUserAndItsClaimsAreTheSameInAReplay() {
        try (ShardDriver shard = open()) {
            TableClient anyone = TableClient.of(SCHEMA, shard.route());
            TableClient ann = anyone.as(User.of("login", "ann").with("tenant", "acme"));
            ann.call(new Haunt("hall"));
            ann.as(User.of("partner", "ann")).call(new Enter("hall"));
            shard.deliverMessages();
            shard.crash();

            assertThat(anyone.call(new Visitors("hall")))
                    .containsExactly("login|ann{tenant=[acme]}", "partner|ann{}", "<message>");
            shard.splitAt("m");
            assertThat(ann.call(new WhoAreWe())).isEqualTo("login|ann{tenant=[acme]}+login|ann{tenant=[acme]}");
        }
    }

    @Test
    void theApplicationCheckReachesWhatOnlyAUserMayDo() {
        Schema random = Schema.builder("rooms", Door.class)
                .table(VISITS)
                .command(Knock.class, (it, state) -> {
                    state.caller().user().orElseThrow(() -> new Refusal("sign in"));
                    return state.insert(VISITS, new Visit(it.room(), System.nanoTime(), ""));
                })
                .build();
        User ann = User.of("login", "ann").with("tenant", "acme");

        check(random, _ -> random.encode(new Knock("hall"))).check();
        assertThatThrownBy(check(random, _ -> ApplicationCheck.sentBy(ann, random.encode(new Knock("hall"))))::check)
                .hasMessageContaining("NOT_DETERMINISTIC");
        check(SCHEMA, dice -> ApplicationCheck.sentBy(ann, SCHEMA.encode(new Haunt("r" + dice.nextInt(4)))))
                .queries(dice -> ApplicationCheck.sentBy("worker", SCHEMA.encode(new Visitors("r" + dice.nextInt(4)))))
                .check();
    }

    private static ApplicationCheck check(Schema schema, CommandGenerator commands) {
        return ApplicationCheck.of(() -> new TableApplication(schema), commands)
                .otherJvms(0)
                .seed(1)
                .histories(4, 10);
    }

    @Test
    void aNameReplacesAllThatAQueryHasClaimed() {
        Bytes query = Bytes.utf8("query");
        Bytes claim = CallerQuery.as(Optional.of("root"), Bytes.EMPTY);
        Bytes forged = Bytes.wrap(ByteBuffer.allocate(2 * claim.length() + query.length())
                .put(claim.buffer())
                .put(claim.buffer())
                .put(query.buffer())
                .array());

        assertThat(CallerQuery.as(Optional.empty(), forged)).isEqualTo(query);
        assertThat(CallerQuery.as(Optional.of("ann"), forged)).isEqualTo(CallerQuery.as(Optional.of("ann"), query));
        assertThat(CallerQuery.callerOf(claim.slice(0, claim.length() - 1))).isEmpty();
    }
}
