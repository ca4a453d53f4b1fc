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
import java.util.stream.Stream;

/** Lets the messages from and to some shards arrive before those are exported or removed, and names the ones that do not. Blocking. */
public final class UndeliveredMessages {
    /** A failover or a split takes less. */
    private static final Duration MAX_STANDSTILL = Duration.ofSeconds(10);

    private static final Duration POLL_PAUSE = Duration.ofMillis(100);

    /** A message may cause others. After this many generations, the remaining ones are taken for those of running clients. */
    private static final int MAX_ROUNDS = 4;

    /**
     * @param silent the senders whose leaders did not tell
     * @param denied the senders that the caller may not read
     */
    private record Survey(List<Flow> flows, List<ShardId> silent, List<ShardId> denied, boolean stuck) {
        String obstacles() {
            Stream<String> undelivered =
                    flows.isEmpty() ? Stream.empty() : Stream.of("messages are undelivered: " + describe());
            return Stream.concat(undelivered, silent.stream().map(UndeliveredMessages::silence))
                    .collect(Collectors.joining("; "));
        }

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
     * @throws AdminException {@code REFUSED} if they stand still, or another shard of the route cannot tell of its own, unless the export
     *     is forced
     */
    public List<String> beforeExport(boolean force) {
        // The export itself fails for an exported shard that does not answer.
        Predicate<ShardId> others = shard -> !shards.contains(shard);
        Survey left = force ? survey(_ -> true, others) : await(_ -> true, others, true);
        if (!force && (left.stuck() || !left.silent().isEmpty())) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "the rows would not add up, because " + left.obstacles()
                            + ". 'quorate status' names the cause; --force exports the rows without them");
        }
        List<String> warnings = new ArrayList<>();
        left.silent().forEach(shard -> warnings.add("the rows may not add up, because " + silence(shard)));
        left.denied()
                .forEach(shard -> warnings.add("the rows may not add up, because you may not read shard " + shard
                        + ", which may have undelivered messages"));
        // The snapshot of all shards tells exactly how many are under way.
        if (!left.flows().isEmpty() && !coversAllPeers()) {
            warnings.add("the rows may not add up, because messages are under way: " + left.describe());
        }
        return warnings;
    }

    /** Returns true if no other shard may exchange messages with these. */
    public boolean coversAllPeers() {
        return shards.containsAll(involved.keySet());
    }

    /**
     * Waits for the messages between the shards and others that stay. A forced removal saves the remaining ones. It records them as
     * possible losses, and likewise each shard that cannot tell of its own. The warnings repeat those records.
     *
     * @throws AdminException {@code REFUSED} if some remain or a shard cannot tell, unless the removal is forced
     */
    public List<String> beforeRemoval(boolean force) {
        Survey left = await(this::isBetweenShards, shard -> peerOf(shard).isPresent(), !force);
        List<Flow> stranded = routeless.stream().flatMap(this::stranded).toList();
        List<Flow> flows =
                Stream.concat(left.flows().stream(), stranded.stream()).toList();
        List<ShardId> silent =
                Stream.concat(left.silent().stream(), left.denied().stream()).toList();
        Survey all = new Survey(flows, silent, List.of(), left.stuck());
        if (!force && !(flows.isEmpty() && silent.isEmpty())) {
            throw new AdminException(
                    AdminError.REFUSED,
                    "nothing is removed, because " + all.obstacles() + ". "
                            + (left.silent().isEmpty() ? "" : "Start the members that are down. ")
                            + (stranded.isEmpty() ? "Stop the writers" : "Declare the shard's route")
                            + " and let the messages arrive, or force the removal (--force) to save those that can be read"
                            + " and record a possible loss");
        }
        List<String> warnings = new ArrayList<>();
        flows.forEach(flow -> warnings.add(recordLoss(flow)));
        silent.forEach(shard -> warnings.add(recordSilence(shard)));
        return warnings;
    }

    private boolean isBetweenShards(Flow flow) {
        return flow.receiver()
                .map(receiver -> involved.containsKey(receiver) && !receiver.equals(flow.sender()))
                .orElse(true);
    }

    /** Returns another shard that may exchange messages with this one. */
    private Optional<ShardId> peerOf(ShardId shard) {
        return involved.get(shard).shards().stream()
                .filter(other -> !other.equals(shard) && involved.containsKey(other))
                .findFirst();
    }

    /** Returns the messages of a shard that has had a route and has none now. A copy's original delivers those of the copy. */
    private Stream<Flow> stranded(ShardId shard) {
        return senders.count(shard, Optional.of(involved.get(shard))).stream()
                .filter(sender -> !sender.sentToItself())
                .flatMap(sender -> sender.flows().stream())
                .filter(_ -> !senders.isIndependentCopy(shard))
                .map(flow -> new Flow(shard, Optional.empty(), flow.count(), flow.first(), flow.last()));
    }

    private static String silence(ShardId shard) {
        return "no leader of shard " + shard + " says whether it has undelivered messages";
    }

    private String recordSilence(ShardId silent) {
        boolean senderGoes = shards.contains(silent);
        String message = senderGoes
                ? "shard " + silent
                        + " was removed without a leader that answers, and any messages that it had not delivered are lost"
                : "the receivers " + shards + " were removed while shard " + silent + " had no leader that answers."
                        + " It keeps any messages for them until a shard takes their keys";
        ShardId stays = senderGoes ? peerOf(silent).orElseThrow() : silent;
        return record(silent, "silent " + shards, stays, message);
    }

    private String recordLoss(Flow flow) {
        // The stand-in route of a shard without one sends all keys to that shard.
        Optional<ShardId> receiver = routeless.contains(flow.sender()) ? Optional.of(flow.sender()) : flow.receiver();
        String listing;
        try {
            PendingOps.Saved saved = senders.ask(
                    PendingOps.SAVE, new PendingOps.Save(flow.sender(), involved.get(flow.sender()), receiver));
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
        return record(flow.sender(), flow.receiver() + " " + senderGoes + " " + flow.count(), stays, message);
    }

    /** @param subject tells this loss from others of the sender, so that a repeated removal records it only once */
    private String record(ShardId sender, String subject, ShardId stays, String message) {
        UUID id = UUID.nameUUIDFromBytes(
                (senders.find(sender).orElseThrow().groupId() + " " + subject).getBytes(StandardCharsets.UTF_8));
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

    /**
     * Returns what is left once the messages stand still, or their senders have kept sending.
     *
     * @param mustTell the shards whose silence matters
     * @param awaitsLeaders whether to give those shards the time for an election
     */
    private Survey await(Predicate<Flow> matters, Predicate<ShardId> mustTell, boolean awaitsLeaders) {
        long standstillNanos =
                Math.min(MAX_STANDSTILL.toNanos(), calls.timeout().toNanos());
        Predicate<Survey> lacksLeader =
                survey -> awaitsLeaders && !survey.silent().isEmpty();
        Survey now = survey(matters, mustTell);
        for (int round = 0; round < MAX_ROUNDS && (!now.flows().isEmpty() || lacksLeader.test(now)); round++) {
            List<Flow> awaited = now.flows();
            long movedNanos = System.nanoTime();
            while (!oldest(awaited, now).isEmpty() || lacksLeader.test(now)) {
                if (System.nanoTime() - movedNanos > standstillNanos) {
                    return new Survey(now.flows(), now.silent(), now.denied(), true);
                }
                Attempts.rest(POLL_PAUSE, "the messages");
                List<Bytes> earlier = oldest(awaited, now);
                now = survey(matters, mustTell);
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

    private Survey survey(Predicate<Flow> matters, Predicate<ShardId> mustTell) {
        Map<ShardId, MessageSenders.Answer> answers = new TreeMap<>();
        involved.forEach((shard, route) -> answers.put(shard, senders.survey(shard, route)));
        List<Sender> told =
                answers.values().stream().flatMap(it -> it.sender().stream()).toList();
        List<Flow> flows = told.stream()
                .flatMap(sender -> sender.flows().stream())
                .filter(matters)
                .filter(flow -> shards.contains(flow.sender())
                        || flow.receiver().filter(shards::contains).isPresent())
                .toList();
        // The shards of a route run one application, so any of them tells whether that uses messages.
        boolean mayBeInUse = told.isEmpty() || told.stream().anyMatch(Sender::inUse);
        Map<Boolean, List<ShardId>> byDenial = answers.keySet().stream()
                .filter(shard -> mayBeInUse && !answers.get(shard).fromLeader() && mustTell.test(shard))
                .collect(Collectors.partitioningBy(shard -> answers.get(shard).denied()));
        return new Survey(flows, byDenial.get(false), byDenial.get(true), false);
    }
}
