package io.quorate.statemachine.cluster.protocol;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.change;
import static io.quorate.statemachine.cluster.protocol.AdminOperation.read;

import io.quorate.statemachine.cluster.protocol.AdminOperation.Access;
import io.quorate.statemachine.cluster.protocol.AdminOperation.Empty;
import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.UUID;

/** The operations on each member that let a shard go on after replicas have halted at other outcomes than the acknowledged ones. */
@SuppressWarnings("checkstyle:MissingJavadocType") // The operation that uses a record explains it.
public final class OutcomeOps {
    public static final AdminOperation<Group, Standing> LOOK =
            read("outcomes.look", Group.class, Standing.class, Access.OPERATOR);

    /** Has the leader log an entry, which wakes the halted replicas, and write a checkpoint after it. */
    public static final AdminOperation<Group, Empty> OFFER = change("outcomes.offer", Group.class, Empty.class);

    /** Lets a halted replica fetch another member's checkpoint. */
    public static final AdminOperation<Replace, Empty> REPLACE = change("outcomes.replace", Replace.class, Empty.class);

    /** Lets a halted replica apply its log again, without the outcomes that were recorded up to an epoch. */
    public static final AdminOperation<Accept, Empty> ACCEPT = change("outcomes.accept", Accept.class, Empty.class);

    public record Group(UUID group) {}

    /** @param disputed whether the replica's own outcome may have been acknowledged too */
    public record Difference(Lsn first, Lsn last, boolean disputed) {}

    /** @param halted whether it has stopped applying entries, for any reason */
    public record Standing(long epoch, boolean halted, Optional<Difference> difference) {}

    /** @param givesUpOwn whether the replica may be replaced although its outcome is disputed */
    public record Replace(UUID group, boolean givesUpOwn) {}

    public record Accept(UUID group, long epoch) {}

    private OutcomeOps() {}
}
