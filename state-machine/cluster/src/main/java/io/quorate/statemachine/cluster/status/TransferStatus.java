package io.quorate.statemachine.cluster.status;

import java.util.Optional;

/**
 * How far a replica is with a checkpoint that it fetches.
 *
 * @param phase {@code WAITING} for a permit or for the sender, {@code RECEIVING} or {@code INSTALLING}; later releases may add others
 * @param receivedBytes what has arrived, including what an earlier attempt has left and the sender has confirmed
 * @param totalBytes the size of the checkpoint; 0 until the sender has offered one
 * @param retries the attempts in a row that have failed without getting further than earlier ones
 * @param stalled whether a step has taken far longer than its size explains, or the transfer waits only for such steps of others
 */
public record TransferStatus(String phase, long receivedBytes, long totalBytes, int retries, boolean stalled) {
    private static final int MAX_RETRIES = 3;

    /** Returns whether the transfer is worth waiting for: it has brought bytes since an earlier report, or has not stalled in a phase that brings none. */
    public boolean advancesSince(Optional<TransferStatus> earlier) {
        return !stalled && retries < MAX_RETRIES && !(phase.equals("RECEIVING") && earlier.equals(Optional.of(this)));
    }

    /** Returns what the replica does, as the rest of a sentence about it. */
    public String describe() {
        return describePhase()
                + (stalled
                        ? ", but has stalled (take a thread dump of that node, check its disk, and restart it)"
                        : "");
    }

    private String describePhase() {
        return switch (phase) {
            case "WAITING" -> "waits for a checkpoint transfer";
            case "INSTALLING" -> "installs a checkpoint of " + (totalBytes >> 20) + " MiB";
            default ->
                "has received " + (receivedBytes >> 20) + " MiB of a checkpoint of " + (totalBytes >> 20) + " MiB";
        };
    }
}
