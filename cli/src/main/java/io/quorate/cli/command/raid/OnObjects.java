package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.topology.plan.Weaknesses;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.Progress;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What commands on the striped objects of a shard have in common. */
public abstract class OnObjects extends OnOneShard {
    private static final long TOLD_EVERY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Something done with objects. */
    public interface Work<T> {
        T with(StripedStore store) throws IOException;
    }

    final <T> T objects(Work<T> work) {
        return objects(shard(), work);
    }

    protected final <T> T objects(ShardId of, Work<T> work) {
        return cluster().admin(output()::progress, admin -> {
            try (ClusterObjects objects = admin.objects(of)) {
                return work.with(objects.store());
            } catch (IOException e) {
                if (e.getCause() instanceof AdminException failure) {
                    throw failure;
                }
                throw Failures.known(e).orElseThrow();
            }
        });
    }

    /** Says so if losses that the chunks survive would take away the record of where they lie. */
    final void warnOfVoters(Redundancy redundancy) {
        cluster().admin(output()::progress, admin -> {
            Stream.of(
                            Weaknesses.tooFewVoters("shard " + shard() + "'s", voters(admin, shard()), redundancy),
                            Weaknesses.tooFewVoters(
                                    "the metadata shard's", voters(admin, ShardId.METADATA), redundancy))
                    .flatMap(Optional::stream)
                    .forEach(line -> output().note("warning: " + line + " ('quorate peers add')"));
            return admin;
        });
    }

    private static int voters(ClusterAdmin admin, ShardId shard) {
        return (int) admin.typed().leader(shard).peers().stream()
                .filter(peer -> peer.role().votes())
                .count();
    }

    protected static StripedObject find(StripedStore store, String name) throws IOException {
        return store.find(name)
                .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "there is no striped file '" + name + "'"));
    }

    /** Tells now and then how far work is, and how long the rest will take at this pace. */
    final Consumer<Progress> told() {
        long began = System.nanoTime();
        long[] next = {began + TOLD_EVERY_NANOS};
        return progress -> {
            long now = System.nanoTime();
            if (now - next[0] >= 0) {
                next[0] = now + TOLD_EVERY_NANOS;
                output().progress(text(progress, Duration.ofNanos(now - began)));
            }
        };
    }

    static String text(Progress progress, Duration taken) {
        double left = (double) (progress.totalBytes() - progress.doneBytes()) / Math.max(1, progress.doneBytes());
        return String.format(
                Locale.ROOT,
                "%s of %s, %d s left; at %s",
                Amount.size(progress.doneBytes()),
                Amount.size(progress.totalBytes()),
                Math.round(left * taken.toMillis() / 1000),
                progress.object());
    }
}
