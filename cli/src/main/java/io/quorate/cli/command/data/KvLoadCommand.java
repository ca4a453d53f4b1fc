package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.OnOneShard;
import io.quorate.cli.command.support.ShardKinds;
import io.quorate.cli.command.support.WriteOptions;
import io.quorate.cli.text.CountedStreams;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvWriteException;
import io.quorate.statemachine.kv.client.MultiMasterClient;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.merge.ExportReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes an export to a multi-master shard. */
@Command(
        name = "load",
        description = {
            "Writes the keys of an export to a gossip shard.",
            "",
            "Each key of the file replaces what the shard holds under it, and other keys stay. The whole file is checked before anything"
                    + " is written. After a failure, repeat the command at the same replica."
        },
        footer = "  quorate kv load carts --input carts.export --concern all")
final class KvLoadCommand extends OnOneShard implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private WriteOptions write;

    @Option(
            names = "--input",
            paramLabel = "FILE",
            required = true,
            converter = Converters.Input.class,
            description = "What 'kv export' saved; - is standard input. A pipe is copied to a temporary file first.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        DataFiles.checkInput(spec, "--input", file);
        ShardDescriptor found = cluster().find(output()::progress, shard());
        ShardKinds.requireMultiMaster(found, "use 'quorate restore' to restore an archive");
        if (!DataFiles.isStream(file)) {
            return load(found, file);
        }
        // The input is read twice.
        Path copy = Files.createTempFile("quorate-load", ".export");
        copy.toFile().deleteOnExit();
        try (InputStream in = DataFiles.open(file);
                OutputStream out = Files.newOutputStream(copy)) {
            in.transferTo(out);
            return load(found, copy);
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private int load(ShardDescriptor found, Path export) throws IOException {
        verify(export);
        try (QuorateClient client = cluster().client(found);
                InputStream in = open(export)) {
            MultiMasterClient.Loaded loaded =
                    write.apply(MultiMasterClient.of(client.shard(shard()))).load(in);
            Set<String> missing = new TreeSet<>(loaded.missing());
            output().print(
                            new TreeMap<>(Map.of("keys", loaded.keys(), "missing", missing)),
                            "loaded " + Amount.entries(loaded.keys())
                                    + (missing.isEmpty() ? "" : ", but they are not yet on " + missing));
            return (missing.isEmpty() ? ExitCode.OK : ExitCode.PARTLY).status();
        } catch (KvWriteException e) {
            throw new CommandFailure(
                    ExitCode.FAILED, "a key was not loaded, and others may have been: " + e.getMessage(), e);
        }
    }

    private void verify(Path export) throws IOException {
        try (InputStream in = open(export)) {
            ExportReader reader = new ExportReader(in);
            long keys = 0;
            while (reader.next().isPresent()) {
                keys++;
            }
            output().progress(file + " is intact, with " + Amount.entries(keys));
        } catch (CorruptFormatException e) {
            throw new CommandFailure(ExitCode.USAGE, "--input: " + e.getMessage() + "; nothing was loaded", e);
        }
    }

    private InputStream open(Path export) throws IOException {
        return new BufferedInputStream(
                CountedStreams.reading(DataFiles.open(export), ByteProgress.of(output(), "read")));
    }
}
