package io.quorate.failover.operations.salvage;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.rpc.AdminProtocol;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.SalvageOperations;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** The set-aside replicas on a cluster's nodes, and their reports in its metadata. Blocking. */
public record ClusterSalvage(ClusterCalls calls, Consumer<String> progress) {
    /** Writes the keys of a replica, one JSON object per line, from the node at an address. */
    public void read(String address, SetAsideReplica replica, OutputStream out) throws IOException {
        progress.accept("node " + replica.node() + " reads the replica");
        long offset = 0;
        SalvageOperations.Page page;
        do {
            page = callHolder(address, SalvageOperations.READ, request(replica, offset), AdminProtocol.MOST_TIMEOUT);
            byte[] bytes = page.base64().toArray();
            out.write(bytes);
            offset += bytes.length;
            if (offset >> 26 != (offset - bytes.length) >> 26) {
                progress.accept("saved " + (offset >> 20) + " of " + (page.sizeBytes() >> 20) + " MiB");
            }
        } while (offset < page.sizeBytes());
    }

    /** Deletes what it can reach of a replica, and returns what is left to do, if anything. */
    public Optional<String> discard(SetAsideReplica replica) {
        Optional<String> address = addressOf(replica);
        address.ifPresent(at -> deleteFiles(at, replica));
        calls.onMetadata(SalvageOperations.FORGET, request(replica, 0));
        return address.isPresent()
                ? Optional.empty()
                : Optional.of("only the report is deleted, because " + elsewhere(replica));
    }

    private void deleteFiles(String address, SetAsideReplica replica) {
        try {
            callHolder(address, SalvageOperations.DISCARD, request(replica, 0), AdminProtocol.MOST_TIMEOUT);
        } catch (AdminException e) {
            if (e.kind() != AdminError.UNKNOWN_REPLICA) { // An attempt whose answer was lost has deleted them.
                throw e;
            }
        }
    }

    /** A node reopens its port when it learns that it was removed, which is soon after it has set its replicas aside. */
    private <R> R callHolder(
            String address,
            AdminOperation<SalvageOperations.Request, R> operation,
            SalvageOperations.Request request,
            Duration timeout) {
        try {
            return calls.call(address, operation, request, timeout);
        } catch (AdminException e) {
            if (!Attempts.isSilence(e)) {
                throw e;
            }
            progress.accept("waiting for the node at " + address);
            return calls.eventually(
                    System.nanoTime() + ClusterCalls.STEP.toNanos(),
                    "the node at " + address,
                    () -> calls.call(address, operation, request, timeout));
        }
    }

    /** Says what to do about a replica that has no {@linkplain #addressOf address}. */
    public static String elsewhere(SetAsideReplica replica) {
        return "no running node has the files; if the disk of " + replica.node()
                + " still exists, repeat this there with --data-directory";
    }

    /** Finds the running node that has a replica. A removed node is known only by its report. */
    public Optional<String> addressOf(SetAsideReplica replica) {
        return calls.everybody().nodes().stream()
                .filter(node -> node.setAside().contains(replica))
                .map(node -> node.address())
                .filter(address -> holds(address, replica))
                .findFirst()
                .or(() -> Optional.of(reportedAddress(replica)).filter(address -> holds(address, replica)));
    }

    private static SalvageOperations.Request request(SetAsideReplica replica, long offset) {
        return new SalvageOperations.Request(replica.id(), offset);
    }

    private String reportedAddress(SetAsideReplica replica) {
        return calls.onMetadata(SalvageOperations.LOCATE, request(replica, 0)).address();
    }

    private boolean holds(String address, SetAsideReplica replica) {
        try {
            callHolder(address, SalvageOperations.HOLDS, request(replica, 0), ClusterCalls.STEP);
            return true;
        } catch (AdminException absent) {
            return false; // A caller without the role is refused again when it asks for the report.
        }
    }
}
