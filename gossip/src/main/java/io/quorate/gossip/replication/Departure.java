package io.quorate.gossip.replication;

import io.quorate.wal.merge.Dot;
import io.quorate.wal.merge.Origin;
import io.quorate.wal.merge.VersionVector;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Passes the writes of a removed replica on to the members, which answer as {@link AwaitedReplicas} decides. */
public final class Departure {
    /** How far the replica has come. */
    public enum Stage {
        /** It is a member, or its removal is not on its disk yet. */
        NOT_BEGUN,
        /** It has made its offer, and no member has accepted it. */
        OFFERING,
        /** A member takes its writes. */
        SENDING,
        /** A member has all its writes on disk. */
        COMPLETE,
        /** Every member has declined, or lacks writes that the replica's log no longer holds. */
        IMPOSSIBLE
    }

    private final Origin self;
    private final ReplicationSettings settings;
    private final Consumer<Action> actions;
    private final List<Origin> members;
    private final Set<Origin> unable = new TreeSet<>();
    private Optional<Message.Status> offer = Optional.empty();
    private Stage stage = Stage.NOT_BEGUN;
    private long nextOfferMillis = Long.MIN_VALUE;
    private final Set<Origin> reading = new TreeSet<>();

    Departure(Origin self, ReplicaSet replicas, ReplicationSettings settings, Consumer<Action> actions) {
        this.self = self;
        this.settings = settings;
        this.actions = actions;
        this.members = replicas.replicas().stream()
                .filter(member -> !member.peer().equals(self.peer()))
                .toList();
    }

    Stage stage() {
        return stage;
    }

    /** Repeats the offer. It does so even after the end, though rarely, so that members which were away stop waiting too. */
    void exchange(ReplicaSet replicas, VersionVector floor, VersionVector durable, long nowMillis) {
        if (nowMillis < nextOfferMillis) {
            return;
        }
        if (stage == Stage.NOT_BEGUN) {
            stage = durable.isEmpty() ? Stage.COMPLETE : Stage.OFFERING;
        } else if (stage == Stage.COMPLETE || stage == Stage.IMPOSSIBLE) {
            nextOfferMillis = nowMillis + settings.timeoutMillis();
        }
        offer = Optional.of(new Message.Status(
                replicas.version(), false, floor, durable, durable, durable, VersionVector.of(new Dot(self, 1))));
        List<Message> messages = List.of(new Message.Reconfigure(replicas), offer.get());
        members.forEach(member -> actions.accept(new Action.Send(member, messages)));
    }

    void answered(Origin member, Message.Pull answer) {
        if (offer.isEmpty() || !members.contains(member) || answer.id() > Message.Pull.OFFER_ACCEPTED) {
            return;
        }
        if (answer.have().covers(offer.get().durable())) {
            stage = Stage.COMPLETE;
        } else if (answer.id() == Message.Pull.OFFER_ACCEPTED
                && answer.have().covers(offer.get().floor())) {
            unable.remove(member);
            advanceTo(Stage.SENDING);
            if (reading.add(member)) {
                actions.accept(new Action.ReadRange(member, answer.id(), answer.have(), settings.rangeBytes()));
            }
        } else if (unable.add(member) && unable.containsAll(members)) {
            advanceTo(Stage.IMPOSSIBLE);
        }
    }

    private void advanceTo(Stage next) {
        if (stage != Stage.COMPLETE) {
            stage = next;
        }
    }

    void rangeRead(Action.ReadRange request, LogRange range) {
        if (reading.remove(request.to())) {
            actions.accept(new Action.Send(request.to(), List.of(new Message.Range(request.id(), range))));
        }
    }
}
