package io.quorate.statemachine.cluster.admin;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.PendingOps;
import io.quorate.statemachine.cluster.protocol.PendingOps.Flow;
import io.quorate.statemachine.cluster.protocol.PendingOps.Sender;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.HashRing;
import io.quorate.topology.route.Route;
import io.quorate.topology.route.SendingRoutes;
import io.quorate.wal.log.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lets the messages from and to some shards arrive before those are exported or removed, and names the ones that do not. Blocking. */
public final class UndeliveredMessages {
    /** A failover or a split takes less. */
    private static final Duration MAX_STANDSTILL = Duration.ofSeconds(10);

    private static final Duration POLL_PAUSE = Duration.ofMillis(100);

    /** A message may cause others. After this many generations, the remaining ones are taken for those of running clients. */
    private static final int MAX_ROUNDS = 4;

    /** @param silent the senders that did not tell */
    private record Survey(List<Flow> flows, List<ShardId> silent, boolean inUse, boolean stuck) {
        String describe() {
            return flows.stream().map(Flow::describe).collect(Collectors.joining(", "));
        }
    }

    private final ClusterCalls calls;
    private final Collection<ShardId> shards;
    private final MessageSenders senders;

    /** The given shards and the others of their routes, each with the route that tells its receivers. */
    private final Map<ShardId, Route> involved = new TreeMap<>();

    private final List<ShardId> routeless = new ArrayList<>();

    public UndeliveredMessages(ClusterCalls calls, Collection<ShardId> shards) {
        this.calls = calls;
        this.shards = List.copyOf(shards);
        this.senders = new MessageSenders(calls);
        Map<String, Route> routes =
                calls.onMetadata(ShardOps.ROUTES, AdminOperation.EMPTY).routes();
        for (ShardId shard : shards) {
            new SendingRoutes(shard, routes)
                    .byName()
                    .values()
                    .forEach(route -> route.shards().forEach(peer -> involved.putIfAbsent(peer, route)));
            if (!involved.containsKey(shard) && senders.find(shard).isPresent()) {
                involved.put(shard, new HashRing(List.of(shard)));
                routeless.add(shard);
            }
        }
        involved.keySet().removeIf(shard -> senders.find(shard).isEmpty());
    }

    /**
     * Waits for the messages that were sent so far, and returns warnings about those that the rows may lack.
     *
     * @throws AdminException {@code REFUSED} if they stand still, unless the export is forced
     */
    public List<String> beforeExport(boolean force) {
        Survey left = await(flow -> true, force);
        if (left.stuck() && !force) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the rows would not add up, because messages are undelivered: " + left.describe()
                            + ". 'quorate status' names the cause; --force exports the rows without them");
        }
        List<String> warnings = new ArrayList<>(silence(left));
        if (!left.flows().isEmpty()) {
            warnings.add("the rows may not add up, because messages are under way: " + left.describe());
        }
        return warnings;
    }

    /**
     * Waits for the messages between the shards and others that stay. A forced removal saves the remaining ones, and records them as
     * possible losses, which the warnings repeat.
     *
     * @throws AdminException {@code REFUSED} if some remain, unless the removal is forced
     */
    public List<String> beforeRemoval(boolean force) {
        Survey left = await(
                flow -> flow.receiver()
                        .map(receiver -> involved.containsKey(receiver) && !receiver.equals(flow.sender()))
                        .orElse(true),
                false);
        if (!left.flows().isEmpty() && !force) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "nothing is removed, because messages are undelivered: " + left.describe()
                            + ". Stop the writers and let them arrive, or force the removal (--force) to save them and record a possible loss");
        }
        List<String> warnings = new ArrayList<>(left.inUse() ? silence(left) : List.of());
        left.flows().forEach(flow -> warnings.add(recordLoss(flow)));
        // This is usually a restored copy, whose original has delivered them.
        routeless.forEach(shard -> senders.count(shard, Optional.of(involved.get(shard))).stream()
                .filter(sender -> !sender.sentToItself())
                .flatMap(sender -> sender.flows().stream())
                .forEach(flow -> warnings.add(
                        "shard " + shard + " is in no route, and has not delivered " + flow.count() + " messages")));
        return warnings;
    }

    private static List<String> silence(Survey survey) {
        return survey.silent().stream()
                .map(shard -> "shard " + shard + " does not say whether it has undelivered messages")
                .toList();
    }

    private String recordLoss(Flow flow) {
        String listing;
        try {
            PendingOps.Saved saved = senders.ask(
                    PendingOps.SAVE, new PendingOps.Save(flow.sender(), involved.get(flow.sender()), flow.receiver()));
            listing = "node " + saved.node() + " has saved " + saved.count() + " in " + saved.path();
        } catch (AdminException e) {
            listing = "they could not be saved: " + e.getMessage();
        }
        boolean senderGoes = shards.contains(flow.sender());
        String message = "the " + (senderGoes ? "sender" : "receiver") + " of undelivered messages was removed: "
                + flow.describe() + "; " + listing
                + (senderGoes
                        ? ". The receiver may have applied the first ones"
                        : ". The sender keeps them until a shard takes their keys");
        ShardId stays = senderGoes ? flow.receiver().orElse(flow.sender()) : flow.sender();
        UUID id = UUID.nameUUIDFromBytes(
                (senders.find(flow.sender()).orElseThrow().groupId() + " " + flow.receiver() + " " + senderGoes + " "
                                + flow.count())
                        .getBytes(StandardCharsets.UTF_8));
        calls.onMetadata(
                LossOps.RECORD,
                new PossibleLoss(
                        "undelivered-" + id,
                        stays,
                        Optional.empty(),
                        Optional.empty(),
                        message,
                        System.currentTimeMillis()));
        return message;
    }

    /** Returns what is left once the messages stand still, or their senders have kept sending. */
    private Survey await(Predicate<Flow> matters, boolean atOnce) {
        long standstillNanos =
                Math.min(MAX_STANDSTILL.toNanos(), calls.timeout().toNanos());
        Survey now = survey(matters);
        for (int round = 0; round < MAX_ROUNDS && !atOnce && !now.flows().isEmpty(); round++) {
            List<Flow> awaited = now.flows();
            long movedNanos = System.nanoTime();
            while (!oldest(awaited, now).isEmpty()) {
                if (System.nanoTime() - movedNanos > standstillNanos) {
                    return new Survey(now.flows(), now.silent(), true, true);
                }
                Attempts.rest(POLL_PAUSE, "the messages");
                List<Bytes> earlier = oldest(awaited, now);
                now = survey(matters);
                movedNanos = oldest(awaited, now).equals(earlier) ? movedNanos : System.nanoTime();
            }
        }
        return now;
    }

    /** Returns the position of the oldest message of each flow that still has an awaited one. */
    private static List<Bytes> oldest(List<Flow> awaited, Survey now) {
        return now.flows().stream()
                .filter(flow -> awaited.stream()
                        .anyMatch(old -> old.sender().equals(flow.sender())
                                && old.receiver().equals(flow.receiver())
                                && flow.first().compareTo(old.last()) <= 0))
                .map(Flow::first)
                .toList();
    }

    private Survey survey(Predicate<Flow> matters) {
        List<Flow> flows = new ArrayList<>();
        List<ShardId> silent = new ArrayList<>();
        boolean inUse = false;
        for (Map.Entry<ShardId, Route> shard : involved.entrySet()) {
            Optional<Sender> sender = senders.count(shard.getKey(), Optional.of(shard.getValue()));
            sender.ifPresentOrElse(it -> flows.addAll(it.flows()), () -> silent.add(shard.getKey()));
            inUse |= sender.filter(Sender::inUse).isPresent();
        }
        flows.removeIf(flow -> !matters.test(flow)
                || !shards.contains(flow.sender())
                        && flow.receiver().filter(shards::contains).isEmpty());
        return new Survey(flows, silent, inUse, false);
    }
}
