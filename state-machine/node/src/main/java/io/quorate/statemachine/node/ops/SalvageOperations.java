package io.quorate.statemachine.node.ops;

import static io.quorate.statemachine.node.ops.RecordJson.decode;
import static io.quorate.statemachine.node.ops.RecordJson.encode;

import io.quorate.statemachine.cluster.metadata.DescriptorJson;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves the replicas that this node has set aside, also when it serves no shard. The metadata keeps a report of each under {@code
 * salvage/ID}, so that the status names it after its node was stopped or removed. Thread-safe.
 */
public final class SalvageOperations {
    public static final String COPY = "salvage.copy";
    public static final String HOLDS = "salvage.holds";
    public static final String READ = "salvage.read";
    public static final String DISCARD = "salvage.discard";
    public static final String REPORT = "salvage.report";
    public static final String LOCATE = "salvage.locate";
    public static final String FORGET = "salvage.forget";

    /** The error for an id that is not known. */
    public static final String UNKNOWN = "UNKNOWN_REPLICA";

    private static final int PAGE_BYTES = 1 << 20;

    /** Names a replica and, for a read, a byte of its export. */
    public record Request(String id, long offset) {
        public Request {
            SetAsideReplica.checkId(id);
            if (offset < 0) {
                throw new IllegalArgumentException("offset < 0: " + offset);
            }
        }
    }

    /** Asks for a copy of the replica that the node serves. */
    public record Copy(String shard, String reason) {
        public Copy {
            Objects.requireNonNull(shard, "shard");
            Objects.requireNonNull(reason, "reason");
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

    private final LocalNode node;
    private final SetAsideDirectory directory;
    private final StateStoreFactory stores;
    private final MetadataNotes<Report> reports;

    public SalvageOperations(LocalNode node, SetAsideDirectory directory, StateStoreFactory stores) {
        this.node = node;
        this.directory = directory;
        this.stores = stores;
        this.reports = new MetadataNotes<>(node, "salvage/", Report.class);
    }

    public void addTo(NodeOperations operations) {
        operations.add(COPY, json -> encode(copy(decode(json, Copy.class))), true);
        operations.add(HOLDS, json -> encode(new Request(held(decode(json, Request.class)), 0)), false);
        operations.add(READ, json -> encode(read(decode(json, Request.class))), false);
        operations.add(DISCARD, json -> encode(discard(decode(json, Request.class))), true);
        operations.add(REPORT, json -> encode(store(decode(json, Report.class))), false);
        operations.add(LOCATE, json -> encode(locate(decode(json, Request.class))), false);
        operations.add(FORGET, json -> encode(forget(decode(json, Request.class))), true);
        operations.status().setAside = this::known;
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

    private SetAsideReplica copy(Copy request) {
        ShardId name = DescriptorJson.parse(() -> new ShardId(request.shard()));
        Supplier<AdminException> absent =
                () -> new AdminException("UNKNOWN_SHARD", "no data of shard '" + name + "' on this node");
        ShardHost host = node.host().orElseThrow(absent);
        try {
            return host.copyAside(host.find(name).orElseThrow(absent).descriptor(), request.reason())
                    .orElseThrow(absent);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

    private Report store(Report report) {
        reports.set(report.replica().id(), Optional.of(report));
        return report;
    }

    private Report locate(Request request) {
        return reports.get(request.id()).orElseThrow(() -> unknown(request.id()));
    }

    private Request forget(Request request) {
        reports.set(request.id(), Optional.empty());
        return request;
    }

    /** Returns this node's replicas and, on the metadata's leader, all that were reported. */
    private List<SetAsideReplica> known() {
        return Stream.concat(directory.list().stream(), reports.all().stream().map(Report::replica))
                .distinct()
                .toList();
    }
}
