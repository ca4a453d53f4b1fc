package io.quorate.failover.arbiter;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.PrimaryBeat;
import io.quorate.failover.arbiter.core.RemoteShard;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.failover.procedure.calls.ArbiterCalls.Query;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.ShardRequest;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The admin operations of this package. Each names a {@code shard} and goes to its leader. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class ArbiterProtocol {
    /** From an operator to either side. */
    public static final AdminOperation<Query, Status> STATUS =
            read("arbiter.status", Query.class, Status.class, Access.STATUS);
    /** From an operator to the standby: claims the arbiter's vote although the primary may be alive. */
    public static final AdminOperation<LogOps.Of, Empty> TAKE_OVER =
            change("arbiter.takeOver", LogOps.Of.class, Empty.class);

    /** To the arbiter. It is not audited, because a heartbeat each second would flood the log. */
    public static final AdminOperation<Ballot, Voted> RECORD_POLL =
            read("arbiter.record.poll", Ballot.class, Voted.class, Access.LEASE);

    public static final AdminOperation<Ballot, Voted> RECORD_CREATE =
            change("arbiter.record.create", Ballot.class, Voted.class, Access.LEASE);
    public static final AdminOperation<Ballot, Voted> RECORD_CLAIM =
            change("arbiter.record.claim", Ballot.class, Voted.class, Access.LEASE);
    public static final AdminOperation<Ballot, Voted> RECORD_RELEASE =
            change("arbiter.record.release", Ballot.class, Voted.class, Access.LEASE);

    /** To the standby. This and the next answer with its {@code vote}. */
    public static final AdminOperation<Ballot, Voted> STANDBY_POLL =
            read("arbiter.standby.poll", Ballot.class, Voted.class, Access.SHIPPER);

    public static final AdminOperation<Ballot, Voted> STANDBY_RELEASE =
            change("arbiter.standby.release", Ballot.class, Voted.class, Access.SHIPPER);
    /** To the standby; without terms it only checks. */
    public static final AdminOperation<Guard, Empty> STANDBY_GUARD =
            change("arbiter.standby.guard", Guard.class, Empty.class, Access.SHIPPER);

    /** The limit of a periodic call, short enough for another attempt within a lease. */
    static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);

    static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);

    /** All components are empty if the shard has no arbiter. Only a standby reports the last two. */
    public record Status(
            Optional<GuardStage> stage,
            Optional<Boolean> fenced,
            Optional<Boolean> standby,
            Optional<ShardId> arbiterShard,
            Optional<String> slot,
            Optional<Duration> promoteAfterMillis,
            Optional<List<String>> addresses,
            Optional<List<String>> problems,
            Optional<Duration> silenceMillis,
            Optional<Long> lagEntries) {}

    /** Asks for a site's vote on a guard. A poll may carry the primary's heartbeat, and a claim the number of heartbeats seen. */
    public record Ballot(UUID id, Optional<Long> lsn, Optional<Boolean> shipping, Optional<Long> beats, ShardId shard)
            implements ShardRequest {
        static Ballot of(GuardTerms terms, RemoteShard site) {
            return new Ballot(terms.id(), Optional.empty(), Optional.empty(), Optional.empty(), site.shard());
        }

        Ballot with(PrimaryBeat beat) {
            return new Ballot(id, Optional.of(beat.lsn()), Optional.of(beat.shipping()), beats, shard);
        }

        Optional<PrimaryBeat> beat() {
            return lsn.map(at -> new PrimaryBeat(at, shipping.orElse(false)));
        }
    }

    /** The arbiter adds its record, and the standby its problem. */
    public record Voted(Vote vote, @IfSet String record, Optional<String> problem) {}

    public record Guard(Bytes history, Optional<Bytes> terms, ShardId shard) implements ShardRequest {}

    private ArbiterProtocol() {}

    static AdminException refused(String why) {
        return new AdminException(AdminError.REFUSED, why);
    }

    /** Says what a site's vote means to an operator. */
    static String describe(String site, Vote vote) {
        return "the " + site
                + switch (vote) {
                    case OPEN -> " has had no heartbeat from the primary yet";
                    case CLAIMED -> " has voted for the standby's promotion";
                    case RELEASED -> " has agreed to the arbiter's removal";
                    case MISSING ->
                        site.equals("arbiter")
                                ? " has lost its record of this shard; run 'quorate standby arbiter set' again"
                                : " does not know this arbiter: it was promoted or created again; if it is a standby, run 'quorate standby arbiter set' again";
                };
    }

    /** Waits for an operation of a replica, which ends at its own timeout. */
    static <T> T await(CompletableFuture<T> operation) {
        try {
            return operation.get();
        } catch (ExecutionException e) {
            throw new AdminException(AdminError.NO_LEADER, "the shard cannot serve now: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException(AdminError.INTERRUPTED, "the node is stopping", e);
        }
    }
}
