package io.quorate.statemachine.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.core.Append;
import io.quorate.statemachine.client.core.KnownAddresses;
import io.quorate.statemachine.client.core.ShardAction;
import io.quorate.statemachine.client.core.ShardCore;
import io.quorate.statemachine.client.core.ShardEvent;
import io.quorate.statemachine.client.core.WriterSettings;
import io.quorate.statemachine.client.wire.ServerResponse.Location;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.WriteConcern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a writer sends by itself while its caller does not use it. */
class IdleSessionTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Peer LEADER = new Peer(PeerId.parse("n1.0000000000000001"), "127.0.0.1:9001", Role.VOTER);

    private final ShardCore core = new ShardCore(
            "orders",
            List.of(LEADER.address()),
            new KnownAddresses(),
            new WriterSettings(60_000, 100, SECOND, SECOND, 1, 1),
            new SplittableRandom(1));
    private final List<String> sent = new ArrayList<>();
    private long now;
    private long lsn;

    private Append submit(int bytes) {
        Append append = new Append(EntryKind.USER, Bytes.wrap(new byte[bytes]), WriteConcern.MAJORITY, now + SECOND);
        core.step(now, new ShardEvent.Submitted(List.of(append)));
        locate();
        return append;
    }

    private void locate() {
        Optional<PeerId> self = Optional.of(LEADER.id());
        Location location = new Location(1, self, Optional.of(new UUID(0, 1)), self, 1, Lsn.ZERO, List.of(LEADER));
        core.step(now, new ShardEvent.Located(LEADER.address(), location));
    }

    private List<Append> take() {
        return core.step(now, new ShardEvent.Ready(LEADER.address(), 100, 100_000)).stream()
                .flatMap(action -> ((ShardAction.Send) action).appends().stream())
                .toList();
    }

    /** Commits all that the writer sends up to a time, with each payload as its result. It ticks only when the core asks for that. */
    private void serveUntil(long seconds) {
        while (now < seconds * SECOND) {
            for (List<Append> appends = take(); !appends.isEmpty(); appends = take()) {
                List<AppendOutcome> outcomes = new ArrayList<>();
                for (Append append : appends) {
                    sent.add(append.kind() + " " + now / SECOND);
                    outcomes.add(new Committed(
                            new Lsn(++lsn), ApplyResult.of(append.record().payload())));
                }
                core.step(now, new ShardEvent.AppendsAnswered(LEADER.address(), appends, outcomes, Optional.empty()));
            }
            now = Math.min(seconds * SECOND, core.wakeAtNanos(now));
            core.step(now, new ShardEvent.Tick());
        }
    }

    @Test
    void anUnusedSessionIsClosedAndTheNextAppendOpensAnother() {
        submit(1);
        serveUntil(300);
        Append later = submit(1);
        serveUntil(301);

        assertThat(later.outcome()).isInstanceOf(Committed.class);
        assertThat(sent)
                .containsExactly(
                        "SESSION_OPEN 0",
                        "USER 0",
                        "SESSION_TOUCH 20",
                        "SESSION_TOUCH 40",
                        "SESSION_CLOSE 60",
                        "SESSION_OPEN 300",
                        "USER 300");
    }

    @Test
    void aWriterThatIsUsedNowAndThenKeepsItsSession() {
        for (int seconds = 50; seconds < 500; seconds += 50) {
            submit(1);
            serveUntil(seconds);
        }

        assertThat(sent).containsOnlyOnce("SESSION_OPEN 0").noneMatch(line -> line.startsWith("SESSION_CLOSE"));
    }

    @Test
    void anAppendDoesNotDependOnTheClosingOfTheEarlierSession() {
        submit(1);
        serveUntil(60);
        Append later = submit(1);
        List<Append> closing = take();
        assertThat(closing).extracting(Append::kind).containsExactly(EntryKind.SESSION_CLOSE);

        core.step(now, new ShardEvent.Lost(LEADER.address(), "cut", closing, List.of()));
        locate();
        serveUntil(61);

        assertThat(later.outcome()).isInstanceOf(Committed.class);
        assertThat(sent).endsWith("SESSION_OPEN 60", "USER 60");
    }

    @Test
    void aLargeResultIsAcknowledgedAfterASecond() {
        submit(4096);
        serveUntil(22);

        assertThat(sent).containsExactly("SESSION_OPEN 0", "USER 0", "SESSION_TOUCH 1", "SESSION_TOUCH 21");
    }
}
