package io.quorate.cli.command.support;

import io.quorate.cli.node.ArchiveKey;
import io.quorate.cli.node.DurationText;
import io.quorate.cli.node.Preset;
import io.quorate.cli.node.SizeText;
import io.quorate.cli.setting.AddressText;
import io.quorate.cli.setting.Keywords;
import io.quorate.cli.setting.NumberText;
import io.quorate.cli.setting.PathText;
import io.quorate.cli.text.ProcessArguments;
import io.quorate.statemachine.client.net.NodeAddress;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.topology.NodeId;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.topology.Zones;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.apply.IdempotencyLifetime;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.ship.Compression;
import io.quorate.wal.slot.SlotCommand;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkUse;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * How words become values. What is refused here is refused before anything is tried, with the name of the option: picocli puts it in
 * front of the reason.
 */
public final class Converters {
    private static final Duration LONGEST = Duration.ofDays(1);

    private Converters() {}

    /** For all commands that the root has by now. */
    public static void register(CommandLine root) {
        root.registerConverter(Path.class, Converters::file);
        root.registerConverter(ShardId.class, text -> parsed(ShardId::new, text));
        root.registerConverter(NodeId.class, text -> parsed(NodeId::new, text));
        root.registerConverter(ShardFile.class, text -> parsed(ShardFile::parse, text));
        root.registerConverter(Compression.class, text -> parsed(ShipTarget::compression, text.strip()));
        root.registerConverter(Preset.class, text -> parsed(Preset::parse, text));
        root.registerConverter(Redundancy.class, text -> parsed(Redundancy::parse, Keywords.normalize(text)));
        root.registerConverter(ChunkUse.class, text -> parsed(ChunkUse::parse, Keywords.normalize(text)));
        ITypeConverter<Boolean> flag = text -> !text.isEmpty() && parsed(Keywords::flag, text);
        root.registerConverter(Boolean.class, flag);
        root.registerConverter(boolean.class, flag);
    }

    private static <T> T parsed(Function<String, T> parser, String text) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }

    private static Duration duration(String text) {
        return parsed(DurationText::parse, text.strip().matches("[\\d.]+") ? text.strip() + "s" : text);
    }

    private static Duration time(String text) {
        Duration time = duration(text);
        if (time.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' is more than 24h");
        }
        return time;
    }

    private static long number(String text, long least, long most) {
        return NumberText.within(text, least, most)
                .orElseThrow(() -> new TypeConversionException("'" + text + "' is not a number of " + least
                        + (most == Long.MAX_VALUE ? " or more" : " to " + most)));
    }

    /** A number of bytes, or a size with a unit. */
    private static long bytes(String text, long least, long most) {
        return text.matches("[^a-zA-Z]*") ? number(text, least, most) : parsed(SizeText.within(least, most), text);
    }

    /** Reads {@code 500ms} and the like above zero, and a bare number as seconds. */
    public static final class Time implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration time = time(text);
            if (time.isZero()) {
                throw new TypeConversionException("'" + text + "' is not above zero");
            }
            return time;
        }
    }

    /** The same, or zero. */
    public static final class TimeOrNone implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return time(text);
        }
    }

    /** A {@link Span} above zero. */
    public static final class PositiveSpan implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration time = new Span().convert(text);
            if (time.isZero()) {
                throw new TypeConversionException("'" + text + "' is not above zero");
            }
            return time;
        }
    }

    /** A time that may be long: up to ten years. */
    public static final class Span implements ITypeConverter<Duration> {
        private static final Duration MOST = Duration.ofDays(3653);

        @Override
        public Duration convert(String text) {
            Duration time = duration(text);
            if (time.compareTo(MOST) > 0) {
                throw new TypeConversionException("'" + text + "' is more than " + DurationText.format(MOST));
            }
            return time;
        }
    }

    /** A lifetime of idempotency keys. */
    public static final class Lifetime implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return new IdempotencyLifetime(duration(text)).value();
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("'" + text + "' is not from 1m to 90d");
            }
        }
    }

    /** 1 to a million. */
    public static final class Count implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) number(text, 1, 1 << 20);
        }
    }

    /** 1 to a billion. */
    public static final class LargeCount implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) number(text, 1, 1 << 30);
        }
    }

    /** Bytes, 1 to 64 MiB. */
    public static final class Size implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) bytes(text, 1, 64 << 20);
        }
    }

    /** The size of a benchmark's state, from 1 MiB to 1 TiB. */
    public static final class StateSize implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parsed(SizeText.within(1 << 20, 1L << 40), text);
        }
    }

    /** An LSN from 1 on. */
    public static final class Position implements ITypeConverter<Lsn> {
        @Override
        public Lsn convert(String text) {
            return new Lsn(number(text, 1, Long.MAX_VALUE));
        }
    }

    /** Bytes, 0 or more. */
    public static final class Room implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return bytes(text, 0, Long.MAX_VALUE);
        }
    }

    /** A moment, in UTC or with an offset. */
    public static final class Moment implements ITypeConverter<Instant> {
        @Override
        public Instant convert(String text) {
            String iso = text.strip()
                    .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) +", "$1T")
                    .replaceFirst("(?i) *(UTC|GMT|Z)$", "Z")
                    .replaceFirst("(:[\\d.]+) *([+-]\\d\\d):?(\\d\\d)$", "$1$2:$3");
            try {
                return OffsetDateTime.parse(iso).toInstant();
            } catch (DateTimeParseException e) {
                throw new TypeConversionException("'" + text + "' is no time such as 2026-12-18T09:59:00Z"
                        + (iso.matches("[\\d-]+T[\\d:.]+") ? ": it has no time zone; add Z or an offset" : ""));
            }
        }
    }

    /** {@code http://host:port}, or with {@code https}. */
    public static final class HttpUrl implements ITypeConverter<URI> {
        @Override
        public URI convert(String text) {
            return parsed(AddressText::httpUrl, text);
        }
    }

    /** Where an archive is: a directory, also as a {@code file:} URL, or {@code s3://bucket/prefix}. */
    public static final class Place implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.matches("(?i)s3://.*")) {
                return "s3" + text.substring(2);
            }
            Path directory = file(text);
            if (text.matches("[a-zA-Z][a-zA-Z0-9+]+:/.*") && !Files.exists(directory)) {
                if (text.startsWith("file:/")) {
                    return parsed(url -> Path.of(URI.create(url)), text).toString();
                }
                throw new TypeConversionException("'" + text + "' is neither a directory nor s3://bucket/prefix");
            }
            return directory.equals(Path.of(text)) ? text : directory.toString();
        }
    }

    /** A file with the key of an archive. */
    public static final class ArchiveKeyFile implements ITypeConverter<Bytes> {
        @Override
        public Bytes convert(String text) {
            return parsed(name -> ArchiveKey.read(path(name)), text);
        }
    }

    /** Name of a replication slot. */
    public static final class SlotName implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return parsed(
                    name -> SlotCommand.of(SlotCommand.Operation.DROP, name).slot(), text);
        }
    }

    /** Name of a zone, which is as those of nodes are. */
    public static final class ZoneName implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return parsed(
                    zone -> {
                        if (zone.isEmpty()) {
                            throw new IllegalArgumentException("a zone has a name");
                        }
                        return Zones.check(zone);
                    },
                    text);
        }
    }

    /** Name of a striped file. */
    public static final class ObjectName implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return parsed(
                    name -> {
                        StripedObject.checkName(name);
                        return name;
                    },
                    text);
        }
    }

    /** A striped file with its shard. */
    public record ShardFile(ShardId shard, String name) {
        static ShardFile parse(String text) {
            String[] words = text.split(":", 2);
            if (words.length < 2) {
                throw new IllegalArgumentException("'" + text + "' is not SHARD:NAME, as orders:state/monday is");
            }
            StripedObject.checkName(words[1]);
            return new ShardFile(new ShardId(words[0]), words[1]);
        }
    }

    /** Bytes of a chunk, such as {@code 256KiB}. */
    public static final class ChunkSize implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            int bytes = parsed(SizeText.within(1, 1 << 30), text).intValue();
            return parsed(
                    size -> new StripeForm(new Redundancy(Redundancy.Level.RAID0, 2, 1, 0), bytes).chunkBytes(), text);
        }
    }

    /** Bytes a second, such as {@code 50MiB}. */
    public static final class Pace implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return parsed(SizeText::parse, text.replaceFirst("/s$", ""));
        }
    }

    /** A fraction above 0, up to 1. */
    public static final class Fraction implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            return decimal(text, 1);
        }
    }

    /** A number a second, above 0 up to ten millions. */
    public static final class Rate implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            return decimal(text, 1e7);
        }
    }

    private static double decimal(String text, double most) {
        if (text.matches("\\d{1,9}(\\.\\d{1,9})?")
                && Double.parseDouble(text) > 0
                && Double.parseDouble(text) <= most) {
            return Double.parseDouble(text);
        }
        throw new TypeConversionException("'" + text + "' is not a number above 0 and up to " + (long) most);
    }

    /** {@code host:port} or {@code [ipv6]:port}. */
    public static final class Address implements ITypeConverter<String> {
        private static final Pattern HOST = Pattern.compile(
                "(\\[[0-9a-fA-F:.]+(%[a-zA-Z0-9]+)?]|[a-zA-Z0-9_]([a-zA-Z0-9_.-]*[a-zA-Z0-9_.])?):\\d+");

        @Override
        public String convert(String given) {
            String text = parsed(url -> AddressText.hostAndPort(url, false), given);
            parsed(Peer::checkAddress, text);
            if (!HOST.matcher(text).matches()) {
                throw new TypeConversionException("address '" + text + "' is not host:port, nor [IPv6 address]:port");
            }
            parsed(NodeAddress::parse, text);
            return text;
        }
    }

    /** Addresses with commas between them. */
    public static final class Addresses implements ITypeConverter<ShipTarget> {
        @Override
        public ShipTarget convert(String text) {
            List<String> addresses = Arrays.stream(text.split(",", -1))
                    .map(address -> parsed(AddressText::httpPrefix, address)
                            + new Address().convert(parsed(url -> AddressText.hostAndPort(url, true), address)))
                    .toList();
            return new ShipTarget(addresses, Optional.empty(), Compression.NONE);
        }
    }

    /** The same where no HTTP port can be meant, so that a scheme is dropped. */
    public static final class NodeAddresses implements ITypeConverter<ShipTarget> {
        @Override
        public ShipTarget convert(String text) {
            List<String> addresses = Arrays.stream(text.split(",", -1))
                    .map(new Address()::convert)
                    .toList();
            return new ShipTarget(addresses, Optional.empty(), Compression.NONE);
        }
    }

    /** A text that is not empty. */
    public static final class Text implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.isEmpty()) {
                throw new TypeConversionException("is empty");
            }
            return text;
        }
    }

    /** The heap of a JVM, as {@code -Xmx} takes it or as any other size. */
    public static final class Heap implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.matches("[1-9]\\d{0,8}[kKmMgG]")) {
                return text;
            }
            return parsed(SizeText.within(1 << 20, 1L << 40), text) / 1024 + "k";
        }
    }

    /** A file, a pipe, or {@code -} for standard input. */
    public static final class Input implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            return text.equals("-") ? Path.of(text) : file(text);
        }
    }

    /** A file or a pipe that may be written, or {@code -} for standard output. */
    public static final class Destination implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            Path file = new Input().convert(text);
            return DataFiles.isStandard(file) || DataFiles.isStream(file) && Files.isWritable(file)
                    ? file
                    : new OutputFile().convert(text);
        }
    }

    /** A file that may be written. */
    public static final class OutputFile implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            Path file = path(text);
            Path directory = file.toAbsolutePath().getParent();
            if (Files.isDirectory(file) || !Files.isWritable(directory)) {
                throw new TypeConversionException("file " + text + " cannot be written"
                        + (DataFiles.isStream(file)
                                ? ": it is a pipe or a device, and this command needs a file"
                                : ""));
            }
            return file;
        }
    }

    /** A directory that is there, and may be written to. */
    public static final class Directory implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            Path directory = path(text);
            if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
                throw new TypeConversionException(text + " is not a directory that may be written to");
            }
            return directory;
        }
    }

    /** Refuses a file that cannot be read. Called once a command runs: an example need not have its files. */
    public static Path readable(CommandSpec spec, String option, Path file) {
        if (Files.isReadable(file) && !Files.isDirectory(file)) {
            return file;
        }
        throw new ParameterException(
                spec.commandLine(),
                option + ": " + (Files.exists(file) ? file + " cannot be read" : "there is no file " + file));
    }

    private static Path path(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("the name is empty");
        }
        return file(text);
    }

    private static Path file(String text) {
        if (text.equals("-")) {
            throw new TypeConversionException(
                    "'-' is not standard input or output here; name a file or a directory, or /dev/stdin to read a pipe");
        }
        ProcessArguments.objectionToFileName(text).ifPresent(objection -> {
            throw new TypeConversionException(objection);
        });
        return parsed(PathText.ofProcess()::parse, text);
    }
}
