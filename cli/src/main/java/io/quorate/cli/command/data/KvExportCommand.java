package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.cli.text.CountedStreams;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.topology.ShardDescriptor;
import java.io.IOException;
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
            converter = Converters.Destination.class,
            description = "A new file or a pipe; - is standard output.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        DataFiles.checkExport(output(), file);
        ShardDescriptor found = cluster().find(output()::progress, shard());
        ShardKinds.requireMultiMaster(found, "use 'quorate archive' to back it up");
        try (QuorateClient client = cluster().client(found)) {
            MultiMasterClient source = token.apply(MultiMasterClient.of(client.shard(shard())));
            long keys = DataFiles.export(
                    output(),
                    file,
                    out -> source.export(CountedStreams.writing(out, ByteProgress.of(output(), "saved"))));
            DataFiles.printSaved(output(), file, Map.of("keys", keys), Amount.entries(keys));
            return ExitCode.OK.status();
        }
    }
}
