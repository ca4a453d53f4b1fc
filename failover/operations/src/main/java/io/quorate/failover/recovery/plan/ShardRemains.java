package io.quorate.failover.recovery.plan;

import io.quorate.failover.recovery.plan.ShardRecovery.Treatment;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import io.quorate.topology.Role;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingReplica;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that the survivors know of one shard, and the decision that follows from it.
 *
 * @param recorded the shard in the metadata, which may be out of date
 * @param intended the next generation of a recovery that has not finished
 */
public record ShardRemains(
        List<SurvivingReplica> replicas, Optional<ShardDescriptor> recorded, Optional<ShardDescriptor> intended) {
    public ShardRemains {
        replicas = replicas.stream()
                .sorted(Comparator.comparing(SurvivingReplica::peer))
                .toList();
    }

    /** Returns the descriptor with the highest generation that anything names. */
    public ShardDescriptor latest() {
        return Stream.concat(
                        Stream.concat(recorded.stream(), intended.stream()),
                        replicas.stream().map(SurvivingReplica::shard))
                .max(Comparator.comparing(ShardDescriptor::generation))
                .orElseThrow();
    }

    /** Returns the replicas of the newest generation that has any content. Those of an earlier shard of the same name never count. */
    public List<SurvivingReplica> current() {
        Generation created = latest().generation().created();
        return replicas.stream()
                .filter(replica -> !replica.isBlank()
                        && replica.shard().generation().created().equals(created))
                .collect(Collectors.groupingBy(replica -> replica.shard().generation()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .orElse(List.of());
    }

    /** Returns the replica with the newest configuration. */
    public Optional<SurvivingReplica> bestInformed() {
        return current().stream()
                .filter(replica -> !replica.members().isEmpty())
                .max(Comparator.comparing(SurvivingReplica::log, LogExtent.BY_RECENCY));
    }

    /** Returns the shard with its last known members. */
    public ShardDescriptor found() {
        return bestInformed()
                .map(replica -> replica.shard().withPeers(replica.members()))
                .orElseGet(this::latest);
    }

    /** Returns every peer that may still be a member. */
    public Stream<Peer> named() {
        return Stream.concat(Stream.of(found()), Stream.concat(recorded.stream(), intended.stream()))
                .flatMap(shard -> shard.peers().stream());
    }

    /** Decides the treatment. Every {@linkplain #named named} peer that is not among the survivors, given with their addresses, is lost. */
    public ShardRecovery decide(Map<PeerId, String> survivors) {
        ShardRemains withoutIntent = new ShardRemains(replicas, recorded, Optional.empty());
        if (intended.filter(this::hasNotBegun).isPresent() && withoutIntent.hasMajority()) {
            return withoutIntent.decide(survivors); // A voter that was joining has caught up since.
        }
        if (intended.filter(next -> canResume(next, survivors.keySet())).isPresent()) {
            return rebuild(intended.get(), survivors);
        }
        if (named().allMatch(peer -> survivors.containsKey(peer.id()))) {
            return leave(Treatment.NONE);
        }
        if (current().stream().allMatch(replica -> replica.shard().isWitness(replica.peer()))) {
            return leave(
                    Treatment.NO_SURVIVOR,
                    "no survivor has its data; run 'quorate shards remove " + latest().shard()
                            + "', then restore it from an archive or promote its standby");
        }
        if (latest().consensus().isMultiMaster()) {
            return found().peers().stream().anyMatch(peer -> survivors.containsKey(peer.id()))
                    ? leave(Treatment.DROP_LOST, "writes that reached no survivor are lost")
                    : leave(
                            Treatment.NO_SURVIVOR,
                            "only a former member survives; run 'quorate shards remove " + latest().shard()
                                    + "', which sets that replica aside for 'quorate salvage'");
        }
        if (hasMajority()) {
            return leave(Treatment.DROP_LOST);
        }
        Optional<SurvivingReplica> source = source();
        List<NodeId> closed = current().stream()
                .filter(replica -> !replica.open()
                        && (source.isEmpty() || roleOf(replica.peer()).isPresent()))
                .map(replica -> replica.peer().node())
                .toList();
        return closed.isEmpty()
                ? rebuild(next(source.orElseThrow().peer(), survivors), survivors)
                : leave(
                        Treatment.BLOCKED,
                        "its replica is closed on " + closed
                                + ", and may have the latest writes; restart that node, or stop it and name it as lost");
    }

    private boolean hasNotBegun(ShardDescriptor next) {
        return current().stream()
                .anyMatch(replica -> replica.open()
                        && replica.peer().equals(next.peers().get(0).id())
                        && replica.shard().generation().compareTo(next.generation()) < 0);
    }

    private boolean canResume(ShardDescriptor next, Set<PeerId> survivors) {
        boolean hasGrown =
                found().generation().equals(next.generation()) && bestInformed().isPresent();
        return next.generation().equals(latest().generation())
                && survivors.contains(next.peers().get(0).id())
                && (!hasGrown || hasMajority());
    }

    /** Returns true if the replicas that are not damaged include a majority of the voters. */
    public boolean hasMajority() {
        Set<PeerId> present = current().stream().map(SurvivingReplica::peer).collect(Collectors.toSet());
        return found().generation().equals(latest().generation())
                && bestInformed()
                        .flatMap(SurvivingReplica::voters)
                        .filter(voters -> voters.isMajority(present))
                        .isPresent();
    }

    /** Any replica will do from whose applied index on no other has purged its log, because the logs are merged. A voter is preferred. */
    private Optional<SurvivingReplica> source() {
        List<SurvivingReplica> withData =
                current().stream().filter(SurvivingReplica::holdsData).toList();
        long purged = withData.stream()
                .mapToLong(replica -> replica.log().first() - 1)
                .max()
                .orElse(-1);
        return withData.stream()
                .max(Comparator.<SurvivingReplica>comparingLong(replica -> Math.min(purged, replica.appliedIndex()))
                        .thenComparing(replica -> roleOf(replica.peer())
                                .map(role -> role.votes() ? 2 : 1)
                                .orElse(0))
                        .thenComparingLong(SurvivingReplica::appliedIndex));
    }

    private Optional<Role> roleOf(PeerId peer) {
        return found().peers().stream()
                .filter(member -> member.id().equals(peer))
                .map(Peer::role)
                .findFirst();
    }

    /** Plans the next generation with a source that the caller has chosen. */
    public ShardRecovery rebuildFrom(PeerId source, Map<PeerId, String> survivors) {
        return rebuild(next(source, survivors), survivors);
    }

    private ShardDescriptor next(PeerId source, Map<PeerId, String> survivors) {
        Map<PeerId, Peer> members = new LinkedHashMap<>();
        members.put(source, new Peer(source, survivors.get(source), Role.VOTER));
        Stream.concat(intended.stream(), Stream.of(found()))
                .flatMap(shard -> shard.peers().stream().sorted(Comparator.comparing(Peer::id)))
                .filter(peer -> survivors.containsKey(peer.id()))
                .forEachOrdered(peer -> members.putIfAbsent(peer.id(), peer));
        ShardDescriptor old = latest();
        Map<String, String> options = new HashMap<>(old.consensus().options());
        options.remove(Consensus.CODING);
        return new ShardDescriptor(
                old.cluster(),
                old.shard(),
                old.generation().recovered(),
                old.application(),
                old.applyVersion(),
                old.standby(),
                List.copyOf(members.values()),
                new Consensus(old.consensus().engine(), options));
    }

    private ShardRecovery rebuild(ShardDescriptor next, Map<PeerId, String> survivors) {
        List<String> warnings = new ArrayList<>();
        PeerId source = next.peers().get(0).id();
        if (roleOf(source).filter(Role::votes).isEmpty()) {
            warnings.add(source.node() + " had no vote and may be far behind; it becomes a voter");
        }
        List<String> slots = current().stream()
                .flatMap(replica -> replica.slots().stream())
                .distinct()
                .toList();
        if (!slots.isEmpty()) {
            warnings.add(
                    "the slots " + slots + " are invalidated; a standby or an archive of theirs may have later writes");
        }
        if (!found().consensus().equals(next.consensus())) {
            warnings.add(
                    "it continues without erasure coding, and ends at the first entry of which too few shares survive");
        }
        List<NodeId> unread = replicas.stream()
                .filter(replica ->
                        !replica.isBlank() && !(replica.open() && current().contains(replica)))
                .map(replica -> replica.peer().node())
                .toList();
        if (intended.isEmpty() && !unread.isEmpty() && !next.shard().equals(ShardId.METADATA)) {
            warnings.add(
                    "the replicas on " + unread
                            + " are closed or of an earlier generation; they are not merged, but set aside for 'quorate salvage'");
        }
        List<Peer> members = next.peers().stream()
                .filter(peer -> survivors.containsKey(peer.id()))
                .map(peer -> new Peer(peer.id(), survivors.get(peer.id()), peer.role()))
                .toList();
        return new ShardRecovery(Treatment.REBUILD, next.withPeers(members), copies(), warnings);
    }

    private ShardRecovery leave(Treatment treatment, String... warnings) {
        return new ShardRecovery(treatment, found(), copies(), List.of(warnings));
    }

    private List<ShardRecovery.Copy> copies() {
        return current().stream()
                .filter(SurvivingReplica::open)
                .map(replica -> new ShardRecovery.Copy(
                        replica.peer(),
                        roleOf(replica.peer()),
                        replica.appliedLsn(),
                        Math.max(0, replica.log().last() - replica.appliedIndex())))
                .toList();
    }
}
