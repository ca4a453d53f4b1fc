package io.quorate.failover.arbiter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.failover.arbiter.core.PrimaryBeat;
import io.quorate.failover.arbiter.core.Vote;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminException;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The admin operations of this package. Each names a {@code shard} and goes to its leader. */
public final class ArbiterProtocol {
    /** From an operator to the primary: {@code {addresses, arbiterShard, slot, promoteAfterMillis}}. */
    public static final String SET = "arbiter.set";
    /** From an operator to either side: {@code {force}}. */
    public static final String REMOVE = "arbiter.remove";
    /** From an operator to either side. */
    public static final String STATUS = "arbiter.status";
    /** From an operator to the standby: claims the arbiter's vote although the primary may be alive. */
    public static final String TAKE_OVER = "arbiter.takeOver";

    /** To the arbiter: {@code {id, lsn?, shipping?}}. This and the next three answer with the {@code record} and its {@code vote}. */
    static final String RECORD_POLL = "arbiter.record.poll";

    static final String RECORD_CREATE = "arbiter.record.create";
    static final String RECORD_CLAIM = "arbiter.record.claim";
    static final String RECORD_RELEASE = "arbiter.record.release";

    /** To the standby: {@code {id, lsn?, shipping?}}. This and the next answer with its {@code vote}. */
    static final String STANDBY_POLL = "arbiter.standby.poll";

    static final String STANDBY_RELEASE = "arbiter.standby.release";
    /** To the standby: {@code {history, terms?}}; without terms it only checks. */
    static final String STANDBY_GUARD = "arbiter.standby.guard";

    /** The limit of a periodic call, short enough for another attempt within a lease. */
    static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);

    static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);

    private ArbiterProtocol() {}

    static ObjectNode about(GuardTerms terms) {
        return ClusterCalls.none().put("id", terms.id().toString());
    }

    static UUID id(JsonNode arguments) {
        return UUID.fromString(DescriptorJson.text(arguments, "id"));
    }

    static void putBeat(ObjectNode arguments, PrimaryBeat beat) {
        arguments.put("lsn", beat.lsn()).put("shipping", beat.shipping());
    }

    static Optional<PrimaryBeat> beat(JsonNode arguments) {
        return arguments.has("lsn")
                ? Optional.of(new PrimaryBeat(
                        arguments.path("lsn").asLong(),
                        arguments.path("shipping").asBoolean()))
                : Optional.empty();
    }

    static ObjectNode answer(Vote vote) {
        return ClusterCalls.none().put("vote", vote.name());
    }

    static Vote vote(JsonNode answer) {
        return DescriptorJson.parse(() -> Vote.valueOf(answer.path("vote").asText()));
    }

    static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.toArray());
    }

    static AdminException refused(String why) {
        return new AdminException("REFUSED", why);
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
            throw new AdminException("NO_LEADER", "the shard cannot serve now: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AdminException("INTERRUPTED", "the node is stopping", e);
        }
    }
}
