package io.quorate.cli.command.data;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.OtherCluster;
import io.quorate.cli.command.support.OtherClusterOptions;
import io.quorate.cli.command.support.Outage;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvCommand.Delete;
import io.quorate.statemachine.kv.KvCommand.Put;
import io.quorate.statemachine.kv.KvCommand.Write;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.subscribe.KvFilter;
import io.quorate.statemachine.subscribe.KvMirror;
import io.quorate.statemachine.subscribe.KvSource;
import io.quorate.statemachine.subscribe.Mirror;
import io.quorate.statemachine.subscribe.MirrorSlot;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Keeps keys of two clusters the same. */
@Command(
        name = "mirror",
        description = {
            "Copies the keys and changes of a key-value shard to a writable shard of another cluster, until interrupted.",
            "",
            "Unlike a standby, the target takes writes of its own. You can restart this command anywhere without"
                    + " losing or repeating a change; of two mirrors with the same name, one is told to stop. Two shards may"
                    + " mirror each other if each key is written on one side only. Mirrored changes are not mirrored again, even"
                    + " to a third shard. A conditional write is copied only if its conditions held.",
            "",
            "The first run copies the present keys, and is refused if the target has another value under one of them. A"
                    + " replication slot retains the log until the target has it. The"
                    + " mirror's position is stored in the target, under keys that begin with " + KvMirror.POSITIONS
                    + "."
        },
        footer = {
            "  quorate mirror orders b1:7001,b2:7001,b3:7001 --prefix eu/ --server a1:7001",
            "  quorate mirror orders 127.0.0.1:7001 --into orders-copy --once"
        })
public final class MirrorCommand extends OnOneShard implements Callable<Integer> {
    private static final Duration RETRY = Duration.ofSeconds(1);

    @Parameters(
            index = "1",
            paramLabel = "ADDRESS",
            converter = Converters.NodeAddresses.class,
            description = "host:port of nodes of the other cluster, separated by commas.")
    private ShipTarget other;

    @Option(names = "--into", paramLabel = "SHARD", description = "Name of the shard there. Default: the same.")
    private ShardId into;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "Only keys that begin with it. Default: all.")
    private String prefix;

    @Option(
            names = "--operation",
            paramLabel = "KIND",
            defaultValue = "all",
            description = "The writes to copy: put, delete or all. Default: ${DEFAULT-VALUE}")
    private Writes operation;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            defaultValue = "mirror",
            converter = Converters.SlotName.class,
            description = "Name of the mirror and of its replication slot. Default: ${DEFAULT-VALUE}")
    private String name;

    @Option(names = "--once", description = "End as soon as the other side has everything.")
    private boolean once;

    @Mixin
    private OtherClusterOptions otherCredentials;

    /** Kinds of writes. */
    enum Writes {
        PUT(Put.class),
        DELETE(Delete.class),
        ALL(Write.class);

        private final Class<? extends Write> type;

        Writes(Class<? extends Write> type) {
            this.type = type;
        }
    }

    @Override
    public Integer call() {
        OtherCluster second = otherCredentials.resolve(cluster(), other.addresses(), output());
        ShardDescriptor from = cluster().find(output()::progress, shard());
        ShardKinds.require(from, KvApplication.NAME);
        MirrorSlot slot = cluster().admin(output()::progress, admin -> MirrorSlot.ensure(admin, shard(), name));
        Outage outage = new Outage("mirror");
        Lsn[] reached = {Lsn.ZERO};
        int moved = 0;
        while (true) {
            try {
                Set<String> missing = follow(from, slot, second, outage, reached);
                return report(target(), reached[0], missing).status();
            } catch (KvMirror.MovedException e) {
                if (++moved > 3) {
                    throw new CommandFailure(ExitCode.REFUSED, e.getMessage(), e);
                }
                pause();
            } catch (IllegalStateException e) {
                throw new CommandFailure(ExitCode.REFUSED, e.getMessage(), e);
            } catch (RuntimeException e) {
                CommandFailure failure = Failures.known(e).orElseThrow(() -> e);
                boolean passes = failure.code() == ExitCode.UNAVAILABLE || failure.code() == ExitCode.INDETERMINATE;
                if (once || !passes) {
                    throw failure;
                }
                outage.goesOn(reached[0], failure.getMessage(), System.nanoTime())
                        .ifPresent(output()::note);
                pause();
            }
        }
    }

    private ExitCode report(ShardId target, Lsn reached, Set<String> missing) {
        output().print(
                        Map.of(
                                "shard",
                                shard().value(),
                                "into",
                                target.value(),
                                "lsn",
                                reached.value(),
                                "missing",
                                missing),
                        "shard " + target + " has what shard " + shard() + " had up to entry " + reached
                                + (missing.isEmpty() ? "" : ", committed, but not yet on " + missing));
        return missing.isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
    }

    /** Returns the target's synchronous standbys that lack the last write. */
    private Set<String> follow(
            ShardDescriptor from, MirrorSlot slot, OtherCluster second, Outage outage, Lsn[] reached) {
        ShardId target = target();
        return cluster()
                .admin(
                        trouble -> {},
                        source -> second.admin(trouble -> {}, admin -> {
                            try (QuorateClient here = cluster().client(from);
                                    QuorateClient there = second.client()) {
                                Mirror mirror = new Mirror(
                                        new KvSource(source, from, KvClient.of(here.shard(shard()))),
                                        new KvSource(admin, admin.find(target), KvClient.of(there.shard(target))),
                                        slot,
                                        new KvFilter(operation.type, Bytes.utf8(prefix)),
                                        warning -> output().note("mirror: " + warning));
                                return deliver(mirror, outage, reached);
                            }
                        }));
    }

    private ShardId target() {
        return into == null ? shard() : into;
    }

    private Set<String> deliver(Mirror mirror, Outage outage, Lsn[] reached) {
        boolean any;
        do {
            any = mirror.deliver();
            reached[0] = mirror.delivered();
            if (outage.isOver()) {
                output().note("mirror: goes on from entry " + reached[0]);
            }
        } while (any || !once);
        return mirror.missing();
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(ExitCode.FAILED, "interrupted", e);
        }
    }
}
