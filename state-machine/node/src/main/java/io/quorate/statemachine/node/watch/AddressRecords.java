package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.metadata.NodeRecord;
import io.quorate.statemachine.cluster.metadata.RosterJson;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.metadata.SkipRecord;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.statemachine.shard.address.AddressExchange;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * On the metadata shard's leader, writes the address book's addresses into the metadata, and has the book's exchange include all
 * registered nodes. Blocking; one thread calls it, a few times a second.
 */
public final class AddressRecords {
    private static final Logger log = LoggerFactory.getLogger(AddressRecords.class);

    /** Reading all records is costly, so changes of the metadata alone are checked only at every so many polls. */
    private static final int POLLS_PER_CHECK = 5;

    private long checkedRevision = -1;
    private long checkedLsn = -1;
    private long introducedLsn = -1;
    private long polls;
    private boolean led;

    /** Does nothing unless this node leads the metadata shard, and that or the book has changed. */
    public void poll(ShardHost host) {
        Optional<ManagedShard> leading =
                host.find(MetadataShard.ID).filter(shard -> shard.status().leads());
        if (leading.isPresent()) {
            led = true;
            try {
                check(host, new MetadataShard(leading.get()));
            } catch (AdminException e) {
                log.debug("the addresses in the metadata cannot be checked now: {}", e.getMessage());
            }
        } else if (led) {
            led = false;
            checkedRevision = -1;
            host.addressExchange().ifPresent(exchange -> exchange.setRegistered(Map.of(), Set.of()));
        }
    }

    private void check(ShardHost host, MetadataShard metadata) {
        AddressBook book = host.addresses();
        long revision = book.revision();
        long lsn = metadata.appliedLsn();
        if (lsn != introducedLsn) {
            host.addressExchange().ifPresent(exchange -> introduce(metadata, exchange));
            introducedLsn = lsn;
        }
        if (revision == checkedRevision && (lsn == checkedLsn || ++polls % POLLS_PER_CHECK != 0)) {
            return;
        }
        host.addressExchange().ifPresent(exchange -> introduce(metadata, exchange));
        rewrite(metadata, NodeRecord.PREFIX, "peer", book);
        for (String prefix : List.of(RosterJson.PREFIX, ShardRecord.PREFIX, SkipRecord.PREFIX)) {
            rewrite(metadata, prefix, "id", book);
        }
        checkedRevision = revision;
        checkedLsn = lsn;
    }

    private static void introduce(MetadataShard metadata, AddressExchange exchange) {
        List<NodeRecord> nodes = metadata.list(NodeRecord.PREFIX, NodeRecord.class);
        exchange.setRegistered(
                nodes.stream()
                        .filter(NodeRecord::isRegistered)
                        .collect(Collectors.toMap(NodeRecord::peer, NodeRecord::address)),
                nodes.stream().flatMap(node -> node.removed().stream()).collect(Collectors.toSet()));
    }

    /** Edits the JSON itself, so that fields of newer builds are kept. */
    private static void rewrite(MetadataShard metadata, String prefix, String idField, AddressBook book) {
        metadata.documents(prefix, ObjectNode.class).forEach(document -> {
            ObjectNode before = document.value().orElseThrow();
            ObjectNode after = before.deepCopy();
            for (JsonNode peer : after.findParents("address")) {
                if (peer.has(idField)) {
                    PeerId id = PeerId.parse(peer.path(idField).asString(""));
                    ((ObjectNode) peer)
                            .put(
                                    "address",
                                    book.addressOf(id, peer.path("address").asString("")));
                }
            }
            if (!after.equals(before)) {
                metadata.replace(document.to(after));
            }
        });
    }
}
