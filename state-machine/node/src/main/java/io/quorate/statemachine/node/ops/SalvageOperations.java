package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves the replicas that this node has set aside, also when it serves no shard. The metadata keeps a report of each under {@code
 * salvage/ID}, so that the status names it after its node was stopped or removed. Thread-safe.
 */
public final class SalvageOperations {
    public static final AdminOperation<Copy, SetAsideReplica> COPY =
            AdminOperation.change("salvage.copy", Copy.class, SetAsideReplica.class);
    public static final AdminOperation<Request, Request> HOLDS =
            AdminOperation.read("salvage.holds", Request.class, Request.class, Access.OPERATOR);
    public static final AdminOperation<Request, Page> READ =
            AdminOperation.read("salvage.read", Request.class, Page.class, Access.OPERATOR);
    public static final AdminOperation<Request, Request> DISCARD =
            AdminOperation.change("salvage.discard", Request.class, Request.class);
    /** It is not audited, because nodes repeat it at each start. */
    public static final AdminOperation<Report, Report> REPORT =
            AdminOperation.read("salvage.report", Report.class, Report.class, Access.OPERATOR);

    public static final AdminOperation<Request, Report> LOCATE =
            AdminOperation.read("salvage.locate", Request.class, Report.class, Access.OPERATOR);
    public static final AdminOperation<Request, Request> FORGET =
            AdminOperation.change("salvage.forget", Request.class, Request.class);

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
    public record Copy(ShardId shard, String reason) {}

    /** A part of an export, and the size of all of it. */
    public record Page(Bytes base64, long sizeBytes) {}

    /** A replica and the address of its node. */
    public record Report(SetAsideReplica replica, String address) {}

    private final LocalNode node;
    private final SetAsideDirectory directory;
    private final StateStoreFactory stores;
    private final MetadataNotes<Report> reports;

    public SalvageOperations(LocalNode node, SetAsideDirectory directory, StateStoreFactory stores) {
        this.node = node;
        this.directory = directory;
        this.stores = stores;
        this.reports = new MetadataNotes<>(node, NoteKind.SET_ASIDE.prefix(), Report.class);
    }

    public void addTo(NodeOperations operations) {
        operations.serve(COPY, this::copy);
        operations.serve(HOLDS, request -> new Request(held(request), 0));
        operations.serve(READ, this::read);
        operations.serve(DISCARD, this::discard);
        operations.serve(REPORT, this::store);
        operations.serve(LOCATE, this::locate);
        operations.serve(FORGET, this::forget);
        operations.status().setAside = this::known;
    }

    /** Returns the error for an id that is not known. */
    public static AdminException unknown(String id) {
        return new AdminException(
                AdminError.UNKNOWN_REPLICA,
                "no replica was set aside as '" + id + "'; 'quorate salvage list' prints the ids");
    }

    private String held(Request request) {
        if (!directory.holds(request.id())) {
            throw unknown(request.id());
        }
        return request.id();
    }

    private SetAsideReplica copy(Copy request) {
        ShardId name = request.shard();
        Supplier<AdminException> absent =
                () -> new AdminException(AdminError.UNKNOWN_SHARD, "no data of shard '" + name + "' on this node");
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
            return new Page(Bytes.wrap(bytes), file.size());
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
