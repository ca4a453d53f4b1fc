package io.quorate.server.api;

import io.quorate.server.http.AnswerBudget.Hold;
import io.quorate.server.http.HttpProblem;
import io.quorate.wal.log.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * One result, which any number of streams send from the same bytes. It counts once against the node's budget, until the last of them has sent
 * it and its group no longer keeps it. Then it drops its bytes. Guarded by the lock of {@link WatchGroups}.
 */
final class WatchedResult {
    /** @param base the digest of the result to which it applies */
    record Patch(Bytes base, Bytes event) {}

    private final Bytes digest;
    private final Hold hold;

    /** For each account, the number of its streams that are sending this result or have yet to. */
    private final Map<String, Integer> receivers = new HashMap<>();

    /** The events of a refusal by their detail, which differs only with the shards that a caller may read. */
    private final Map<String, Bytes> refusals = new HashMap<>();

    private Optional<WatchReading> reading;
    private Optional<Patch> patch;
    private boolean kept;
    private boolean outdated;

    /** @param hold the reservation of the read. Call {@link #offered} when the streams have retained the result */
    WatchedResult(WatchReading reading, Bytes digest, Optional<Patch> patch, Hold hold) {
        this.reading = Optional.of(reading);
        this.digest = digest;
        this.patch = patch;
        this.hold = hold;
        hold.settle(
                reading.event().length() + patch.map(it -> it.event.length()).orElse(0));
    }

    Bytes digest() {
        return digest;
    }

    /** Only a stream that has retained the result may call this. */
    WatchReading reading() {
        return reading.orElseThrow();
    }

    /** Returns the reading as the base of the next patch, if the budget had room for that. */
    Optional<WatchReading> kept() {
        return reading.filter(_ -> kept);
    }

    /** Returns the patch for a client that has the result with this digest. */
    Optional<Bytes> patchFrom(Bytes base) {
        return patch.filter(it -> it.base.equals(base)).map(Patch::event);
    }

    Bytes eventOf(HttpProblem shown) {
        return refusals.computeIfAbsent(shown.getMessage(), _ -> Bytes.utf8(WatchReading.eventOf(shown)));
    }

    /** An account whose slow clients hold too many old results begins to send no further one, so it cannot fill the budget. */
    boolean maySendTo(String account) {
        return outdated || !hold.budget().isBehind(account);
    }

    long bytesHeldBy(String account) {
        return hold.budget().heldBy(account);
    }

    void retain(String account) {
        receivers.merge(account, 1, Integer::sum);
    }

    void release(String account) {
        receivers.compute(account, (_, count) -> count == 1 ? null : count - 1);
        account();
    }

    /** @param keep whether the next change needs this result for a patch */
    void offered(boolean keep) {
        kept = keep && hold.tryKeep();
        account();
    }

    /** Notes that its group has ended. */
    void abandon() {
        if (kept) {
            kept = false;
            hold.stopKeeping();
        }
        account();
    }

    /** Notes that there is a newer result. From now on, this one counts against a caller that has not taken it. */
    void outdate() {
        outdated = true;
        abandon();
    }

    private void account() {
        if (receivers.isEmpty() && !kept) {
            reading = Optional.empty();
            patch = Optional.empty();
            refusals.clear();
            hold.release();
        } else if (outdated) {
            hold.outdate(receivers.keySet().iterator().next());
        }
    }
}
