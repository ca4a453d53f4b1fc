package io.quorate.cli.command.data;

import io.quorate.cli.command.support.ClusterOptions;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.statemachine.cluster.protocol.AdminReplies.SlotInfo;
import io.quorate.statemachine.logapp.LogPage;
import io.quorate.statemachine.subscribe.SameShard;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.util.concurrent.TimeUnit;

/** Where a reader is that reads through a replication slot: begins behind what it has confirmed, and confirms what it has printed. */
final class SlotPlace {
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterOptions cluster;
    private final ShardId shard;
    private final ShardDescriptor descriptor;
    private final String slot;
    private long confirmed;
    /** Whether there was an entry since; a confirmation is one of the log's own, and needs none. */
    private boolean isNews;

    private long confirmedNanos = System.nanoTime();

    SlotPlace(ClusterOptions cluster, ShardDescriptor descriptor, String slot) {
        this.cluster = cluster;
        this.shard = descriptor.shard();
        this.descriptor = descriptor;
        this.slot = slot;
    }

    /** The first entry to read. */
    Lsn begin() {
        for (SlotInfo found :
                cluster.admin(trouble -> {}, admin -> admin.typed().slots(shard))) {
            if (found.name().equals(slot)) {
                String condition = found.condition();
                if (!condition.equals("active")) {
                    throw new CommandFailure(ExitCode.REFUSED, "slot " + slot + " is " + condition);
                }
                confirmed = found.confirmed();
                return new Lsn(confirmed + 1);
            }
        }
        throw new CommandFailure(ExitCode.NOT_FOUND, "shard " + shard + " has no slot " + slot);
    }

    /** Fails if the slot is not active any more. Call it between reading a page and printing it. */
    void requireActive(LogPage page) {
        if (!page.entries().isEmpty()) {
            Lsn last = page.entries().get(page.entries().size() - 1).lsn();
            cluster.admin(trouble -> {}, admin -> admin.outcomes(shard, slot, last, last));
        }
    }

    /**
     * Everything before an entry was printed, and whoever reads that has it.
     *
     * @param entries how many there were since the last call
     * @param atOnce whether nothing more comes soon; else it is confirmed about once a second
     */
    void printed(Lsn next, int entries, boolean atOnce) {
        isNews |= entries > 0;
        long last = next.value() - 1;
        if (isNews && last > confirmed && (atOnce || System.nanoTime() - confirmedNanos >= CONFIRM_NANOS)) {
            requireSameShard();
            cluster.admin(
                    trouble -> {},
                    admin -> admin.typed()
                            .changeSlot(shard, new SlotCommand(SlotCommand.Operation.CONFIRM, slot, new Lsn(last), 0)));
            confirmed = last;
            isNews = false;
            confirmedNanos = System.nanoTime();
        }
    }

    /** As {@link SameShard#require}. */
    private void requireSameShard() {
        cluster.admin(trouble -> {}, admin -> {
            SameShard.require(admin, descriptor);
            return descriptor;
        });
    }
}
