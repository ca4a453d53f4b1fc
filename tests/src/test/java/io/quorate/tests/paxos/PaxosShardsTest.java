package io.quorate.tests.paxos;

import io.quorate.tests.builds.PoisonEntryTest;
import io.quorate.tests.cluster.OnPaxos;
import io.quorate.tests.members.AbsentMemberTest;
import io.quorate.tests.members.RemovalTest;
import io.quorate.tests.members.TransferTest;
import io.quorate.tests.reads.ConsistencyTest;
import io.quorate.tests.shipping.ArchiverTest;
import io.quorate.tests.shipping.SlotTest;
import io.quorate.tests.shipping.StandbyTest;
import io.quorate.tests.storage.FinalCheckpointTest;
import io.quorate.tests.storage.SnapshotInstallTest;
import io.quorate.tests.writes.SessionTest;
import org.junit.jupiter.api.Nested;

/** A selection of the cluster tests on Paxos shards. With {@code -Dconsensus=paxos}, all of them run on Paxos. */
@OnPaxos
class PaxosShardsTest {
    @Nested
    class Sessions extends SessionTest {}

    @Nested
    class Reads extends ConsistencyTest {}

    @Nested
    class Slots extends SlotTest {}

    @Nested
    class Standbys extends StandbyTest {}

    @Nested
    class Archives extends ArchiverTest {}

    @Nested
    class Checkpoints extends SnapshotInstallTest {}

    @Nested
    class Absences extends AbsentMemberTest {}

    @Nested
    class Transfers extends TransferTest {}

    @Nested
    class PoisonEntries extends PoisonEntryTest {}

    @Nested
    class Stops extends FinalCheckpointTest {}

    @Nested
    class Removals extends RemovalTest {}
}
