package io.quorate.cli.command.recovery;

import io.quorate.cli.command.support.Converters;
import io.quorate.cli.node.DurationText;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;

/** Reads how long an archive is kept: a time, or {@code forever}, which {@code 0s} also means. */
final class KeepConverter implements ITypeConverter<Duration> {
    private static final String FOREVER = "forever";

    static String format(Duration keep) {
        if (keep.equals(ArchiveTarget.FOREVER)) {
            return FOREVER;
        }
        return keep.equals(Duration.ofDays(keep.toDays())) ? keep.toDays() + "d" : DurationText.format(keep);
    }

    @Override
    public Duration convert(String text) {
        return text.strip().equalsIgnoreCase(FOREVER) ? ArchiveTarget.FOREVER : new Converters.Span().convert(text);
    }
}
