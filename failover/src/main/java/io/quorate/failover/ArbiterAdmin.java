package io.quorate.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.arbiter.ArbiterProtocol;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Manages the arbiters of one cluster's shards. The nodes of all three sites must run {@link Failover}. Methods block, fail with an
 * {@code AdminException}, and may be repeated after any failure.
 */
public final class ArbiterAdmin {
    private final ClusterAdmin admin;
    private final ClusterCalls calls;

    private ArbiterAdmin(ClusterAdmin admin) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
    }

    /** Uses the connections and the timeout of {@code admin}, for as long as that is open. */
    public static ArbiterAdmin of(ClusterAdmin admin) {
        return new ArbiterAdmin(admin);
    }

    /**
     * Gives a primary and its attached standby an arbiter, in place of any earlier one. All three sites must answer.
     *
     * @return the status once it has no problems, or at the timeout
     */
    public ArbiterStatus set(ShardId primary, ArbiterSettings settings) {
        long deadline = calls.deadline();
        ObjectNode arguments = about(primary)
                .put("arbiterShard", settings.shard().value())
                .put("slot", settings.slot())
                .put("promoteAfterMillis", settings.promoteAfter().toMillis());
        settings.addresses().forEach(arguments.putArray("addresses")::add);
        calls.onLeader(primary, ArbiterProtocol.SET, arguments, deadline);
        return Attempts.settled(
                        deadline,
                        "the first leases",
                        () -> status(primary),
                        status -> status.isEmpty() || status.get().problems().isEmpty())
                .orElseThrow(() ->
                        new AdminException("CONFLICT", "the arbiter of shard " + primary + " was removed meanwhile"));
    }

    /** Returns the state of a primary or a standby; empty if it has no arbiter. */
    public Optional<ArbiterStatus> status(ShardId shard) {
        JsonNode answer =
                calls.onLeader(shard, ArbiterProtocol.STATUS, about(shard).put("dryRun", true), calls.deadline());
        if (!answer.has("stage")) {
            return Optional.empty();
        }
        ArbiterSettings settings = new ArbiterSettings(
                texts(answer.path("addresses")),
                new ShardId(answer.path("arbiterShard").asText()),
                answer.path("slot").asText(),
                Duration.ofMillis(answer.path("promoteAfterMillis").asLong()));
        return Optional.of(new ArbiterStatus(
                state(answer),
                settings,
                Duration.ofMillis(answer.path("silenceMillis").asLong()),
                answer.path("lagEntries").asLong(),
                texts(answer.path("problems"))));
    }

    /** Removes the arbiter, at either side; the other side follows. A primary needs an answer from its standby or from its arbiter. */
    public void remove(ShardId shard) {
        calls.onLeader(shard, ArbiterProtocol.REMOVE, about(shard), calls.deadline());
    }

    /** As {@link #remove}, but a primary needs no answer. If its standby was or will be promoted, both sides take writes. */
    public void forceRemove(ShardId shard) {
        calls.onLeader(shard, ArbiterProtocol.REMOVE, about(shard).put("force", true), calls.deadline());
    }

    /**
     * Promotes a standby now. If it has an arbiter, that must answer, and the primary is fenced first. A promotion that has the arbiter's
     * vote continues even if this call fails.
     *
     * @return the last entry that the shard has of its old primary
     */
    public Lsn promote(ShardId standby) {
        long deadline = calls.deadline();
        calls.onLeader(standby, ArbiterProtocol.TAKE_OVER, about(standby), deadline);
        calls.eventually(deadline, "the end of the primary's lease", () -> {
            if (status(standby)
                    .filter(status -> status.state() == ArbiterStatus.State.PROMOTING)
                    .isPresent()) {
                throw new AdminException(
                        "INDETERMINATE", "standby " + standby + " will be promoted once its primary's lease has ended");
            }
            return ClusterCalls.none();
        });
        return new Lsn(admin.promoteStandby(standby).path("lsn").asLong() - 1);
    }

    private static ArbiterStatus.State state(JsonNode answer) {
        GuardStage stage = GuardStage.valueOf(answer.path("stage").asText());
        if (stage != GuardStage.PRIMARY) {
            return stage == GuardStage.WATCHING ? ArbiterStatus.State.WATCHING : ArbiterStatus.State.PROMOTING;
        }
        if (answer.path("standby").asBoolean()) {
            return ArbiterStatus.State.DEMOTED;
        }
        return answer.path("fenced").asBoolean() ? ArbiterStatus.State.FENCED : ArbiterStatus.State.LEASED;
    }

    private static ObjectNode about(ShardId shard) {
        return ClusterCalls.none().put("shard", shard.value());
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asText()));
        return texts;
    }
}
