package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.client.authority.ClusterFacts;
import io.quorate.statemachine.cluster.metadata.MetadataFacts;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.MemberOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.recovery.RecoveryProtocol;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.NodeAuthority;
import io.quorate.statemachine.store.hosted.ManagedShard;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Connects a node's {@link NodeAuthority} with its replica of the metadata. Thread-safe; calls block. */
public final class AuthorityOperations {
    private static final Logger log = LoggerFactory.getLogger(AuthorityOperations.class);

    /** The operations that may end a replica's right to serve. Their facts are published before they are answered. */
    private static final Set<String> FENCING = Set.of(
            ShardOps.REMOVE.name(),
            BackupOps.DISCARD.name(),
            ShardOps.NOTE_MEMBERS.name(),
            MemberOps.CHANGE_ROSTER.name(),
            RecoveryProtocol.ADOPT.name());

    private record Revision(ManagedShard replica, long lsn) {}

    private final LocalNode node;
    private volatile Optional<Revision> published = Optional.empty();

    AuthorityOperations(LocalNode node) {
        this.node = node;
    }

    /** Runs an operation. Facts are also published before a fencing one, so that they name the members that it removes. */
    JsonNode around(String operation, Supplier<JsonNode> run) {
        if (!FENCING.contains(operation)) {
            return run.get();
        }
        publish();
        JsonNode answer = run.get();
        publish();
        return answer;
    }

    /** Publishes the facts of this node's replica of the metadata, if it has one and that has changed. */
    public void publish() {
        node.host()
                .ifPresent(
                        host -> host.find(MetadataShard.ID).ifPresent(metadata -> publish(metadata, host.authority())));
    }

    private void publish(ManagedShard replica, NodeAuthority authority) {
        MetadataShard metadata = MetadataShard.local(replica);
        Optional<Revision> revision = Optional.of(new Revision(replica, metadata.appliedLsn()));
        try {
            if (!revision.equals(published)) {
                long knownLsn = published
                        .filter(last -> last.replica == replica)
                        .map(Revision::lsn)
                        .orElse(-1L);
                ClusterFacts facts = MetadataFacts.read(metadata, authority.facts(), knownLsn);
                authority.learn(facts);
                published = facts == ClusterFacts.NONE ? Optional.empty() : revision;
            }
        } catch (AdminException e) {
            log.debug("the metadata's facts cannot be read now: {}", e.getMessage());
        }
    }
}
