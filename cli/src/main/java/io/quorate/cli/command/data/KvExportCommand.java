package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.cli.text.CountedStreams;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.io.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Saves a multi-master shard to a file. */
@Command(
        name = "export",
        description = {
            "Saves all keys of a gossip shard to a new file, as its backup.",
            "",
            "The file holds what one replica has. Writes that are made meanwhile may or may not be in it."
        },
        footer = "  quorate kv export carts --save carts.export")
final class KvExportCommand extends OnOneShard implements Callable<Integer> {
    @Mixin
    private TokenOption token;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.OutputFile.class,
            description = "The file, which must not exist.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        if (Files.exists(file)) {
            throw new CommandFailure(
                    ExitCode.REFUSED, "--save: " + file + " exists; an export does not replace an earlier one");
        }
        ShardDescriptor found = cluster().find(output()::progress, shard());
        ShardKinds.requireMultiMaster(found, "use 'quorate archive' to back it up");
        Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), "export", ".partial");
        try (QuorateClient client = cluster().client(found)) {
            long keys;
            try (OutputStream out = new BufferedOutputStream(
                    CountedStreams.writing(Files.newOutputStream(partial), ByteProgress.of(output(), "saved")))) {
                keys = token.apply(MultiMasterClient.of(client.shard(shard()))).export(out);
            }
            DurableFiles.syncFile(partial);
            DurableFiles.move(partial, file.toAbsolutePath());
            output().print(Map.of("keys", keys), "saved " + Amount.entries(keys) + " to " + file);
            return ExitCode.OK.status();
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
