package io.quorate.statemachine.shard.lifecycle;

import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ConsensusEngine;
import java.io.IOException;

/** Opens groups only while this process may take part in consensus; see {@link SoleProcess}. Blocking. */
record AdmittedGroups(Permission permission, Lookup engines) {
    /** Whether this process may take part in anything. */
    interface Permission {
        /** @throws IOException if not; says why */
        void check() throws IOException;
    }

    /** Finds a shard's engine. */
    interface Lookup {
        ConsensusEngine of(ShardDescriptor shard) throws IOException;
    }

    /** @throws IOException also if the process was refused while the group was being opened; the group is closed then */
    void open(ShardFile file) throws IOException {
        permission.check();
        ConsensusEngine engine = engines.of(file.descriptor());
        engine.open(file.descriptor(), file.founds() ? ConsensusEngine.Start.BOOTSTRAP : ConsensusEngine.Start.JOIN);
        try {
            permission.check();
        } catch (IOException refused) {
            engine.close(file.descriptor().groupId());
            throw refused;
        }
    }
}
