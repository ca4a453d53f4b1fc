package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.node.ops.LocalNode;
import io.quorate.statemachine.node.ops.NodeOperations;
import io.quorate.statemachine.node.ops.NoteKind;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.statemachine.node.ops.SalvageOperations.Report;
import io.quorate.statemachine.node.ops.UnrepairedChunks;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.store.hosted.ManagedShard;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Turns what a node sees into the notes of its {@link NoteOutbox}. One thread at a time calls each of the methods that poll. */
public final class NoteSources {
    /** After this time, the news of a passed scrub could delete the note of a later scrub on another node. */
    private static final Duration SCRUB_VALIDITY = Duration.ofSeconds(30);

    private final LocalNode node;
    private final NoteOutbox outbox;
    private final MetadataLink link;
    private final SetAsideDirectory setAside;

    /** The states that were posted or withdrawn, and still hold. */
    private final Set<EndedArchive> archives = ConcurrentHashMap.newKeySet();

    /** The ids of the set-aside replicas that were posted; empty before the first poll. */
    private Optional<Set<String>> replicas = Optional.empty();

    public NoteSources(LocalNode node, NoteOutbox outbox, MetadataLink link, SetAsideDirectory setAside) {
        this.node = node;
        this.outbox = outbox;
        this.link = link;
        this.setAside = setAside;
    }

    /** Notes when a shard that this node leads stops being a primary while it has an archive, and when it is archived again. */
    public void pollArchives(ShardHost host) {
        Set<EndedArchive> now = host.served().active().stream()
                .flatMap(shard -> archiveOf(shard).stream())
                .collect(Collectors.toSet());
        archives.retainAll(now);
        for (EndedArchive note : now) {
            if (!archives.add(note)) {
                continue;
            }
            if (note.place().isEmpty()) {
                outbox.withdraw(NoteKind.ENDED_ARCHIVE, note.shard(), () -> archives.contains(note));
            } else if (!outbox.post(NoteKind.ENDED_ARCHIVE, note)) {
                archives.remove(note);
            }
        }
    }

    private static Optional<EndedArchive> archiveOf(ManagedShard shard) {
        return shard.slots().stream()
                .map(status -> status.slot().target())
                .filter(ArchiveTarget::isOne)
                .findFirst()
                .filter(target -> shard.status().leads())
                .map(target -> new EndedArchive(
                        shard.descriptor().shard().value(),
                        shard.shipping().standing().standby()
                                ? ArchiveTarget.parse(target).place()
                                : ""));
    }

    /**
     * Notes the replicas that this node has set aside, and withdraws the notes of discarded ones. It waits during a recovery, which discards
     * the copies that it has made; until then, only this node's status lists them.
     */
    public void pollSetAside() {
        if (node.host().filter(host -> host.authority().isRecovering()).isPresent()) {
            return;
        }
        Set<String> posted = replicas.orElseGet(this::undeliveredReplicas);
        replicas = Optional.of(posted);
        Set<String> held = Set.copyOf(setAside.ids());
        for (String id : Set.copyOf(posted)) {
            if (!held.contains(id)) {
                outbox.withdraw(NoteKind.SET_ASIDE, id, () -> true);
                posted.remove(id);
            }
        }
        if (posted.containsAll(held)) {
            return;
        }
        for (SetAsideDirectory.Manifest manifest : setAside.manifests()) {
            String id = manifest.replica().id();
            link.addContacts(manifest.contacts());
            if (!posted.contains(id)
                    && outbox.post(NoteKind.SET_ASIDE, new Report(manifest.replica(), node.address()))) {
                posted.add(id);
            }
        }
    }

    /** Returns the replicas that were discarded while this node was stopped, and before their notes were delivered. */
    private Set<String> undeliveredReplicas() {
        return outbox.unsent(NoteKind.SET_ASIDE).stream()
                .map(report -> report.replica().id())
                .filter(id -> !setAside.holds(id))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Records the suspect keys that this node's gossip replicas have found. */
    public void pollSuspectKeys(ShardHost host) {
        for (ManagedShard shard : host.served().active()) {
            if (shard instanceof MultiMasterReplica replica) {
                replica.group()
                        .reportSuspectKeys(cause -> outbox.record(LossOps.ofSuspectKeys(
                                shard.descriptor(), node.identity().node(), cause, System.currentTimeMillis())));
            }
        }
    }

    /** Withdraws the possible loss of a gossip replica that has left its shard, and has passed its writes on after all. */
    public void handedOver(MultiMasterReplica replica) {
        link.rememberContacts();
        outbox.withdraw(LossOps.idOfReplica(
                replica.descriptor(), node.identity().peer(), replica.group().joinedVersion()));
    }

    /** Takes the outcomes of the scrubs that commands run, and reports each failed scrub until the metadata has it. */
    public void addTo(NodeOperations operations) {
        UnrepairedChunks.addOutbox(operations, this::scrubbed, () -> outbox.unsent(NoteKind.UNREPAIRED_CHUNK));
    }

    /** Notes what a scrub has left. If the outbox is full, the next scrub repeats it. */
    public void scrubbed(ScrubOps.Outcome outcome) {
        if (outcome.unrepaired().isPresent()) {
            outbox.post(NoteKind.UNREPAIRED_CHUNK, outcome);
        } else {
            long deadline = System.nanoTime() + SCRUB_VALIDITY.toNanos();
            outbox.withdraw(NoteKind.UNREPAIRED_CHUNK, outcome.shard().value(), () -> System.nanoTime() - deadline < 0);
        }
    }
}
