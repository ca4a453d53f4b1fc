package io.quorate.statemachine.shard.salvage;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Describes a replica that was set aside. Its JSON form is stored beside the data and in the metadata, and is part of a node's status.
 *
 * @param id unique in the cluster, and the name of its directory
 * @param lastLsn the last entry that it holds; for a gossip replica or a witness, the number of its writes
 * @param unread why the rest of its log could not be read; empty if all was
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SetAsideReplica(String id, String node, Source shard, long lastLsn, String reason, String unread) {

    /** Begins the reason of a replica that was set aside because its files are damaged. */
    public static final String DAMAGED = "it is damaged: ";

    /** Begins the reason of a replica that was set aside because it differs from the others. */
    public static final String DIFFERS = "it differs from the other replicas: ";

    private static final String UNTIL_TRANSFER = "a recovery keeps it until this node has received generation ";
    private static final Pattern ID = Pattern.compile("[\\w.-]{1,200}-[0-9a-f]{8}");

    /** Why a replica was set aside. Version 1 of the stored form, which earlier releases read too, marks it at the start of the reason. */
    public enum Cause {
        DAMAGE,
        DIFFERENCE,
        /** A recovery keeps it until its node has received the next generation. */
        TRANSFER,
        OTHER;

        /** Decodes the mark of a stored reason. */
        public static Cause of(String reason) {
            if (reason.startsWith(UNTIL_TRANSFER)) {
                return TRANSFER;
            }
            return reason.startsWith(DAMAGED) ? DAMAGE : reason.startsWith(DIFFERS) ? DIFFERENCE : OTHER;
        }
    }

    /** The shard that it was a replica of. */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Source(String name, long generation, String engine, String application) {
        static Source of(ShardDescriptor shard) {
            return new Source(
                    shard.shard().value(),
                    shard.generation().value(),
                    shard.consensus().engine(),
                    shard.application());
        }
    }

    public SetAsideReplica {
        checkId(id);
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(shard, "shard");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(unread, "unread");
    }

    public Cause cause() {
        return Cause.of(reason);
    }

    /** Returns the reason that marks a replica whose writes are all in a generation, which a recovery has yet to copy to its node. */
    public static String untilTransferOf(Generation next) {
        return UNTIL_TRANSFER + next;
    }

    /** Returns true if a recovery keeps it until its node has received this generation. */
    public boolean awaitsTransferOf(Generation next) {
        return reason.equals(untilTransferOf(next));
    }

    /** Returns true if it is a damaged replica of this generation of a shard. */
    public boolean stemsFromDamageIn(ShardDescriptor descriptor) {
        return cause() == Cause.DAMAGE && shard.equals(Source.of(descriptor));
    }

    static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /** Returns an id that is safe to use as a file name. */
    public static String checkId(String id) {
        if (!isId(id)) {
            throw new IllegalArgumentException("'" + id + "' is not an id that 'quorate salvage list' prints");
        }
        return id;
    }

    /** Returns what an operator must know about some of these, and the next step; empty if there are none. */
    public static Optional<String> finding(List<SetAsideReplica> all) {
        return all.stream()
                .findFirst()
                .map(first -> "the replica of " + first.shard.name + " on " + first.node + " was set aside"
                        + (all.size() > 1 ? ", like " + (all.size() - 1) + " more," : "")
                        + " and may hold writes  that the cluster lacks");
    }
}
