package io.quorate.statemachine.subscribe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ClusterId;
import io.quorate.topology.Generation;
import io.quorate.topology.Incarnation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A follower without a slot, which needs no admin. The tests of subscriptions and of the commands cover the confirmations. */
class LogFollowerTest implements LogFollower.Reader<Long>, LogFollower.Observer {
    private static final long LAST = 3;
    private static final ShardDescriptor SHARD = new ShardDescriptor(
            new ClusterId(new UUID(1, 1)),
            new ShardId("orders"),
            Generation.FIRST,
            "kv",
            List.of(new Peer(new PeerId(new NodeId("n1"), new Incarnation(1)), "127.0.0.1:7001", Role.VOTER)));

    /** The reads of the second entry fail in these ways first. */
    private final Queue<AdminError> failures = new ArrayDeque<>();

    private final List<Long> taken = new ArrayList<>();
    private final List<Lsn> failedAt = new ArrayList<>();
    private final LogFollower<Long> follower = new LogFollower<>(null, SHARD, Optional.empty(), this::read);

    private LogSource.Page<Long> read(Lsn position) {
        if (position.value() == 1 && !failures.isEmpty()) {
            throw new AdminException(failures.remove(), "the read has failed");
        }
        return position.value() == LAST
                ? new LogSource.Page<>(List.of(), position)
                : new LogSource.Page<>(List.of(position.value() + 1), position.next());
    }

    @Override
    public Lsn take(List<Long> entries, Lsn end) {
        taken.addAll(entries);
        return end;
    }

    @Override
    public boolean isDone() {
        return taken.contains(LAST);
    }

    @Override
    public void readFailed(Lsn position, RuntimeException failure) {
        failedAt.add(position);
    }

    @Override
    public void readSucceeded(Lsn position) {
        assertThat(position.value()).isEqualTo(taken.size());
    }

    @Override
    public void confirmationFailed(RuntimeException failure) {
        throw failure;
    }

    @Test
    void followingOutlastsAnOutageAndDeliversEachEntryOnce() {
        failures.addAll(List.of(AdminError.NO_LEADER, AdminError.NO_NODE));
        follower.follow(this, this);
        assertThat(taken).containsExactly(1L, 2L, 3L);
        assertThat(failedAt).containsExactly(new Lsn(1), new Lsn(1));
    }

    @Test
    void aFailureThatLastsEndsTheFollowing() {
        failures.add(AdminError.UNKNOWN_SHARD);
        assertThatThrownBy(() -> follower.follow(this, this)).isInstanceOf(AdminException.class);
        assertThat(follower.position()).isEqualTo(new Lsn(1));
        assertThat(failedAt).isEmpty();
    }

    @Test
    void catchingUpEndsAtAnyFailureAndContinuesFromThere() {
        failures.add(AdminError.NO_LEADER);
        assertThatThrownBy(() -> follower.catchUp(this, true)).isInstanceOf(AdminException.class);
        follower.catchUp(this, true);
        assertThat(taken).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aPageThatItsReaderRefusesComesAgain() {
        assertThatThrownBy(() -> follower.deliver((_, _) -> {
                    throw new IllegalStateException("the reader's disk is full");
                }))
                .isInstanceOf(IllegalStateException.class);
        assertThat(follower.deliver(this)).isTrue();
        assertThat(taken).containsExactly(1L);
    }
}
