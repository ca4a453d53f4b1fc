package io.quorate.cli.bench.compare;

import java.util.List;
import java.util.stream.Stream;

/**
 * What every system goes through in a comparison on the ledger.
 *
 * @param stateBytes the size of all rows on one server
 * @param warmupMillis the unmeasured load after the fill
 * @param leadInMillis the unmeasured load before each window
 * @param jvmArgs options of every server
 * @param quorateJvmArgs further options of Quorate's nodes
 * @param peers the build directory of the module bench/peers
 */
public record LedgerPlan(
        long stateBytes,
        int rounds,
        long warmupMillis,
        long leadInMillis,
        long windowMillis,
        long peerElectionMillis,
        List<String> jvmArgs,
        List<String> quorateJvmArgs,
        String peers) {
    static final int OUTSTANDING = 256;

    public LedgerPlan {
        jvmArgs = List.copyOf(jvmArgs);
        quorateJvmArgs = List.copyOf(quorateJvmArgs);
    }

    List<String> nodeJvmArgs() {
        return Stream.concat(jvmArgs.stream(), quorateJvmArgs.stream()).toList();
    }
}
