package io.quorate.failover.detector;

import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** What the observer has heard from one node. All times are on the {@link ObserverClock}. */
final class ObservedNode {
    private static final long NEVER = Long.MIN_VALUE / 2;

    private final PeerId peer;
    private final HealthSettings settings;
    private final Accrual accrual;
    private final Hysteresis health;

    private String address = "";
    private boolean polling;
    private long lastPoll = NEVER;
    private long lastCall = NEVER;
    private boolean heard;

    /** Until the first answer, this is when the observation began. */
    private long lastAnswer;

    private Optional<PollResult.Missed> miss = Optional.empty();
    private long refusals;
    private Slowdown slowdown = Slowdown.NONE;
    private OptionalLong suspectedSince = OptionalLong.empty();
    private Optional<Vitals> vitals = Optional.empty();
    private long version;
    private List<ReplicaVitals> replicas = List.of();

    ObservedNode(PeerId peer, HealthSettings settings, long now) {
        this.peer = peer;
        this.settings = settings;
        this.accrual = new Accrual(settings.pollInterval().toMillis());
        this.health = new Hysteresis(settings, 0, now);
        this.lastAnswer = now;
    }

    void sampled(String currentAddress, boolean suspected, long now) {
        address = currentAddress;
        suspectedSince = suspected ? OptionalLong.of(suspectedSince.orElse(now)) : OptionalLong.empty();
    }

    /** A larger slowdown does not bring back a node that has been silent for longer than was allowed before. */
    void allowFor(Slowdown own, long now) {
        if (slowdown.max(own).equals(slowdown) || !heard || isRecent(lastAnswer, now)) {
            slowdown = own;
        }
    }

    /** Returns whether a poll starts now. At most one is in progress. */
    boolean startPoll(long now) {
        if (polling || now - lastPoll < settings.pollInterval().toMillis() - settings.tickMillis() / 2) {
            return false;
        }
        polling = true;
        lastPoll = now;
        return true;
    }

    void finishPoll(PollResult result, long now) {
        polling = false;
        if (result instanceof PollResult.Missed missed) {
            miss = Optional.of(missed);
            refusals = missed.cause() == HealthCause.SILENT ? 0 : refusals + 1;
            return;
        }
        if (heard && miss.isEmpty()) {
            accrual.add(now - lastAnswer);
        }
        heard = true;
        lastAnswer = now;
        miss = Optional.empty();
        refusals = 0;
        if (result instanceof PollResult.Answered answer) {
            vitals = Optional.of(answer.vitals());
            answer.replicas().ifPresent(list -> {
                version = answer.version();
                replicas = list;
            });
        } else {
            vitals = Optional.empty();
            version = 0;
            replicas = List.of();
        }
    }

    void called(long now) {
        lastCall = now;
    }

    boolean answers(long now) {
        return heard && miss.isEmpty() && isRecent(lastAnswer, now);
    }

    /** Returns whether the node still polls the observer. */
    boolean calls(long now) {
        return refusals > 0 ? now - lastCall < settings.toleratedPause().toMillis() : isRecent(lastCall, now);
    }

    private boolean isRecent(long time, long now) {
        return now - time
                <= Timeout.HEALTH_CHECK.of(
                        settings.pollInterval().toMillis()
                                + settings.toleratedPause().toMillis(),
                        slowdown);
    }

    /** Returns whether the node is out of reach beyond doubt. Refusals by a node that has answered before need no timer. */
    boolean isLost(long now, boolean trustsTimers) {
        if (heard && refusals > 1) {
            return true;
        }
        long limit = heard ? accrual.limitMillis() + settings.toleratedPause().toMillis() : settings.settleMillis();
        return trustsTimers && now - lastAnswer > Timeout.HEALTH_CHECK.of(limit, slowdown);
    }

    /** Returns whether a suspicion has lasted longer than a refutation takes. */
    boolean staysSuspected(long now) {
        return now - suspectedSince.orElse(now) > Timeout.HEALTH_CHECK.of(settings.settleMillis(), slowdown);
    }

    PollResult.Missed miss() {
        return miss.orElse(PollResult.Missed.SILENCE);
    }

    long lastAnswer() {
        return lastAnswer;
    }

    PeerId peer() {
        return peer;
    }

    String address() {
        return address;
    }

    Hysteresis health() {
        return health;
    }

    Optional<Vitals> vitals() {
        return vitals;
    }

    long version() {
        return version;
    }

    List<ReplicaVitals> replicas() {
        return replicas;
    }
}
