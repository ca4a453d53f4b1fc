package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.ByteProgress;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.DataFiles;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.StripeOptions;
import io.quorate.cli.text.CountedStreams;
import io.quorate.failover.operations.rejoin.EndingProtection;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Commands on one striped file. */
final class RaidFiles {
    private RaidFiles() {}

    /** What they have in common. */
    abstract static class OnOneFile extends OnObjects implements Runnable {
        @Parameters(
                index = "1",
                paramLabel = "NAME",
                converter = Converters.ObjectName.class,
                description = "Name of the striped file.")
        private String name;

        final String name() {
            return name;
        }

        final void print(StripedObject object, String done) {
            print(object, done, Map.of());
        }

        /** @param more fields for programs */
        final void print(StripedObject object, String done, Map<String, Object> more) {
            Map<String, Object> fields = new TreeMap<>(more);
            fields.putAll(Map.of(
                    "name", object.name(),
                    "version", object.version().value(),
                    "redundancy", object.form().redundancy().toString(),
                    "bytes", object.length(),
                    "held", object.held().size(),
                    "seats", object.seats().size()));
            output().print(
                            fields,
                            object.name() + " " + done + ": " + Amount.size(object.length()) + " as "
                                    + object.form().redundancy() + lacking(object));
        }

        private static String lacking(StripedObject object) {
            int lacking = object.seats().size() - object.held().size();
            return lacking == 0
                    ? ""
                    : "; " + Amount.of(lacking, "node", "nodes")
                            + " failed meanwhile: write what they lack with 'quorate raid rebuild'";
        }
    }

    /** What writes one. */
    abstract static class OnNewFile extends OnOneFile {
        @Mixin
        private StripeOptions stripes;

        @Option(names = "--replace", description = "Replace an existing file of that name.")
        private boolean replace;

        /** @param bytes of the content; 0 if that is not known */
        final StripedObject write(StripedStore store, InputStream content, long bytes) throws IOException {
            warnOfVoters(stripes.form().redundancy());
            Optional<StripedObject> there = replace ? store.find(name()) : Optional.empty();
            StripedObject written = store.batch()
                    .write(
                            new NewObject(name(), stripes.form(), there),
                            CountedStreams.reading(content, ByteProgress.of(output(), "read")),
                            bytes);
            return withAdmin(admin -> {
                new EndingProtection(admin, output()::note).warnOfFiles(shard());
                return written;
            });
        }
    }

    /** Writes. */
    @Command(
            name = "put",
            description = {
                "Stripes a file over nodes, spreading it over zones and preferring nodes with the fewest chunks. Spares"
                        + " are not used.",
                "",
                "The file becomes visible once all of it is durable. If a node fails before that, the write fails, and an"
                        + " existing file of that name stays."
            },
            footer = {
                "  quorate raid put orders backup/monday backup.tar",
                "  quorate raid put orders backup/monday backup.tar --redundancy rs:10+4 --replace"
            })
    static final class Put extends OnNewFile {
        @Spec
        private CommandSpec spec;

        @Parameters(
                index = "2",
                paramLabel = "FILE",
                converter = Converters.Input.class,
                description = "What to write, byte for byte; - is standard input.")
        private Path file;

        @Override
        public void run() {
            DataFiles.checkInput(spec, "FILE", file);
            StripedObject written = objects(store -> {
                try (InputStream content = new BufferedInputStream(DataFiles.open(file), 1 << 20)) {
                    return write(store, content, DataFiles.isStream(file) ? 0 : Files.size(file));
                }
            });
            print(written, "is written");
        }
    }

    /** Reads. */
    @Command(
            name = "get",
            description = "Reads a striped file, with as many nodes missing as its redundancy allows.",
            footer = "  quorate raid get orders backup/monday --save backup.tar")
    static final class Get extends OnOneFile {
        @Option(
                names = "--save",
                paramLabel = "FILE",
                required = true,
                converter = Converters.Destination.class,
                description = "The output file. An existing one is replaced only after a complete read.")
        private Path file;

        @Override
        public void run() {
            if (DataFiles.isStandard(file)) {
                throw new CommandFailure(
                        ExitCode.USAGE, "--save: name a file; a part of one on standard output looks like a whole");
            }
            if (Files.exists(file) && !Files.isRegularFile(file)) {
                throw new CommandFailure(ExitCode.USAGE, "--save: " + file + " is no file that could be replaced");
            }
            StripedObject read = objects(store -> {
                StripedObject object = find(store, name());
                Path part = DurableFiles.temporaryOf(file);
                try (InputStream in = CountedStreams.reading(store.read(object), ByteProgress.of(output(), "read"));
                        OutputStream out = Files.newOutputStream(part)) {
                    in.transferTo(out);
                } catch (IOException e) {
                    Files.deleteIfExists(part);
                    throw e;
                }
                DurableFiles.syncFile(part);
                DurableFiles.move(part, file);
                return object;
            });
            print(read, "is read");
        }
    }

    /** Removes. */
    @Command(
            name = "delete",
            description = "Removes a striped file. The next 'quorate raid collect' deletes its chunks.",
            footer = "  quorate raid delete orders backup/monday --yes")
    static final class Delete extends OnOneFile {
        @Option(names = "--yes", description = "Do not ask before deleting it.")
        private boolean confirmed;

        @Override
        public void run() {
            Confirmation.of(output()).require(confirmed, "file " + name() + " will be gone");
            StripedObject removed = objects(store -> {
                StripedObject object = find(store, name());
                store.delete(object);
                return object;
            });
            print(removed, "is removed");
        }
    }

    /** Converts. */
    @Command(
            name = "convert",
            description = {
                "Rewrites a striped file with another redundancy or chunk size, while it stays readable.",
                "",
                "The old chunks take up space until the next 'quorate raid collect'."
            },
            footer = "  quorate raid convert orders backup/monday --redundancy raid5:4+1")
    static final class Convert extends OnOneFile {
        @Mixin
        private StripeOptions stripes;

        @Override
        public void run() {
            warnOfVoters(stripes.form().redundancy());
            print(objects(store -> store.convert(find(store, name()), stripes.form())), "is converted");
        }
    }
}
