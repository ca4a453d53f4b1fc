package io.quorate.statemachine.node.ops;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Serves the replicas that this node has set aside, also when it serves no shard. The metadata keeps a report of each under {@code
 * salvage/ID}, so that the status names it after its node was stopped or removed. Thread-safe.
 */
public final class SalvageOperations {
    public static final String HOLDS = "salvage.holds";
    public static final String READ = "salvage.read";
    public static final String DISCARD = "salvage.discard";
    public static final String REPORT = "salvage.report";
    public static final String LOCATE = "salvage.locate";
    public static final String FORGET = "salvage.forget";

    /** The error for an id that is not known. */
    public static final String UNKNOWN = "UNKNOWN_REPLICA";

    private static final String PREFIX = "salvage/";
    private static final int PAGE_BYTES = 1 << 20;
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** Names a replica and, for a read, a byte of its export. */
    public record Request(String id, long offset) {
        public Request {
            SetAsideReplica.checkId(id);
            if (offset < 0) {
                throw new IllegalArgumentException("offset < 0: " + offset);
            }
        }
    }

    /** A part of an export, and the size of all of it. */
    public record Page(String base64, long sizeBytes) {}

    /** A replica and the address of its node. */
    public record Report(SetAsideReplica replica, String address) {
        public Report {
            Objects.requireNonNull(replica, "replica");
            Objects.requireNonNull(address, "address");
        }
    }

    private record Reported(UUID group, Lsn lsn, List<SetAsideReplica> replicas) {}

    private final LocalNode node;
    private final SetAsideDirectory directory;
    private final StateStoreFactory stores;

    /** The reports as of one LSN of the metadata, because the status is asked for much more often than that changes. */
    private volatile Reported reported = new Reported(new UUID(0, 0), Lsn.ZERO, List.of());

    public SalvageOperations(LocalNode node, SetAsideDirectory directory, StateStoreFactory stores) {
        this.node = node;
        this.directory = directory;
        this.stores = stores;
    }

    public static ObjectNode encode(Record message) {
        return JSON.valueToTree(message);
    }

    public static <T extends Record> T decode(JsonNode json, Class<T> type) {
        return DescriptorJson.parse(() -> JSON.convertValue(json, type));
    }

    public void addTo(NodeOperations operations) {
        operations.add(HOLDS, json -> encode(new Request(held(decode(json, Request.class)), 0)), false);
        operations.add(READ, json -> encode(read(decode(json, Request.class))), false);
        operations.add(DISCARD, json -> encode(discard(decode(json, Request.class))), true);
        operations.add(REPORT, json -> encode(store(decode(json, Report.class))), false);
        operations.add(LOCATE, json -> encode(locate(decode(json, Request.class))), false);
        operations.add(FORGET, json -> encode(forget(decode(json, Request.class))), true);
        operations.addToStatus(SetAsideReplica.STATUS_FIELD, () -> JSON.valueToTree(known()));
    }

    /** Returns the error for an id that is not known. */
    public static AdminException unknown(String id) {
        return new AdminException(
                UNKNOWN, "no replica was set aside as '" + id + "'; 'quorate salvage list' prints the ids");
    }

    private String held(Request request) {
        if (!directory.holds(request.id())) {
            throw unknown(request.id());
        }
        return request.id();
    }

    private Page read(Request request) {
        try (FileChannel file = FileChannel.open(directory.export(held(request), stores))) {
            byte[] bytes =
                    Channels.newInputStream(file.position(request.offset())).readNBytes(PAGE_BYTES);
            return new Page(Base64.getEncoder().encodeToString(bytes), file.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Request discard(Request request) {
        try {
            directory.discard(held(request));
            return request;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Optional<HostedShard> ledMetadata() {
        return node.host().flatMap(host -> host.find(MetadataShard.ID)).filter(shard -> shard.status()
                .leads());
    }

    private MetadataShard metadata() {
        return ledMetadata()
                .map(MetadataShard::new)
                .orElseThrow(() -> new AdminException("NOT_LEADER", "this node does not lead the metadata shard"));
    }

    private Report store(Report report) {
        change(report.replica().id(), Optional.of(report));
        return report;
    }

    private Report locate(Request request) {
        return decode(metadata().get(PREFIX + request.id()).orElseThrow(() -> unknown(request.id())), Report.class);
    }

    private Request forget(Request request) {
        change(request.id(), Optional.empty());
        return request;
    }

    private void change(String id, Optional<Report> wanted) {
        MetadataShard metadata = metadata();
        Optional<ObjectNode> stored = metadata.get(PREFIX + id);
        if (!stored.map(json -> decode(json, Report.class)).equals(wanted)) {
            metadata.replace(PREFIX + id, stored, wanted.map(SalvageOperations::encode));
        }
    }

    /** Returns this node's replicas and, on the metadata's leader, all that were reported. */
    private List<SetAsideReplica> known() {
        return Stream.concat(directory.list().stream(), ledMetadata().map(this::reportsIn).orElse(List.of()).stream())
                .distinct()
                .toList();
    }

    private List<SetAsideReplica> reportsIn(HostedShard metadata) {
        Reported last = reported;
        UUID group = metadata.descriptor().groupId();
        Lsn lsn = metadata.status().applied();
        if (last.group().equals(group) && last.lsn().equals(lsn)) {
            return last.replicas();
        }
        try {
            List<SetAsideReplica> now = MetadataShard.local(metadata).list(PREFIX).values().stream()
                    .map(json -> decode(json, Report.class).replica())
                    .toList();
            reported = new Reported(group, lsn, now);
            return now;
        } catch (AdminException unreadable) {
            return last.replicas(); // The status must answer, and it shows by itself that the metadata cannot be read.
        }
    }
}
