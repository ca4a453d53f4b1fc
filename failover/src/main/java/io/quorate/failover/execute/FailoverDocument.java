package io.quorate.failover.execute;

import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The document {@code failover/state} of the metadata shard. One compare-and-set covers the policy, the ledger and the history, so no
 * replacement can begin under a policy that has been changed.
 *
 * @param leaderMoves how many moves of leaders have entered the history
 * @param otherChanges how many other decisions have; they have a ring of their own, so that moves do not push them out
 */
record FailoverDocument(FailoverPolicy policy, FailoverLedger ledger, long leaderMoves, long otherChanges) {
    static final FailoverDocument ABSENT = new FailoverDocument(FailoverPolicy.DEFAULT, FailoverLedger.EMPTY, 0, 0);
    static final String HISTORY = "failover/history/";
    static final int RING_SIZE = 250;

    private static final int VERSION = 1;

    private record Header(int version) {}

    private record Stored(
            int version,
            StoredPolicy policy,
            long leaderMoves,
            long otherChanges,
            long lastId,
            List<FailoverJson.Decision> open,
            Map<PeerId, Set<ShardId>> stale,
            Map<PeerId, String> rebuilding) {}

    static FailoverDocument read(JsonNode json) {
        int version = AdminJson.read(json, Header.class).version();
        if (version != VERSION) {
            throw new AdminException(
                    AdminError.UNSUPPORTED,
                    "the failover state in the metadata has version " + version + ", but this node knows only version "
                            + VERSION + "; upgrade it");
        }
        Stored stored = AdminJson.read(json, Stored.class);
        Map<ShardId, FailoverDecision> open = new HashMap<>();
        stored.open().forEach(decision -> open.put(decision.action().shard().orElseThrow(), decision.value()));
        FailoverLedger ledger = new FailoverLedger(stored.lastId(), open, stored.stale(), stored.rebuilding());
        return new FailoverDocument(
                FailoverJson.valueOf(stored.policy()), ledger, stored.leaderMoves(), stored.otherChanges());
    }

    ObjectNode write() {
        return AdminJson.write(new Stored(
                VERSION,
                FailoverJson.write(policy),
                leaderMoves,
                otherChanges,
                ledger.lastId(),
                ledger.open().values().stream().map(FailoverJson::writeDecision).toList(),
                ledger.stale(),
                ledger.rebuilding()));
    }

    FailoverDocument with(FailoverPolicy other) {
        return new FailoverDocument(other, ledger, leaderMoves, otherChanges);
    }

    /** Returns the document after an update, and puts the decisions that have ended into {@code history}, by their keys. */
    FailoverDocument with(FailoverLedger.Update update, Map<String, FailoverDecision> history) {
        long moves = leaderMoves;
        long others = otherChanges;
        for (FailoverDecision decision : update.ended()) {
            if (decision.action().kind() == Kind.MOVE_LEADER) {
                history.put(HISTORY + "leaders/" + moves % RING_SIZE, decision);
                moves++;
            } else {
                history.put(HISTORY + "others/" + others % RING_SIZE, decision);
                others++;
            }
        }
        return new FailoverDocument(policy, update.ledger(), moves, others);
    }
}
