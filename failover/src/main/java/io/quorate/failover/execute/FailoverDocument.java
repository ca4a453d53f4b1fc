package io.quorate.failover.execute;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.failover.plan.FailoverAction.Kind;
import io.quorate.failover.plan.FailoverDecision;
import io.quorate.failover.plan.FailoverLedger;
import io.quorate.failover.plan.FailoverPolicy;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.FailoverRecord;
import io.quorate.statemachine.service.AdminException;
import java.util.Map;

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

    static FailoverDocument read(JsonNode json) {
        if (json.path("version").asInt() != VERSION) {
            throw new AdminException(
                    "UNSUPPORTED",
                    "the failover state in the metadata has version " + json.path("version")
                            + ", but this node knows only version " + VERSION + "; upgrade it");
        }
        return new FailoverDocument(
                FailoverJson.readPolicy(json.path(FailoverRecord.POLICY)),
                FailoverJson.readLedger(json),
                json.path("leaderMoves").asLong(),
                json.path("otherChanges").asLong());
    }

    ObjectNode write() {
        ObjectNode json = DescriptorJson.object().put("version", VERSION);
        json.set(FailoverRecord.POLICY, FailoverJson.write(policy));
        return json.put("leaderMoves", leaderMoves)
                .put("otherChanges", otherChanges)
                .setAll(FailoverJson.writeLedger(ledger));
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
