package io.quorate.cli.node;

import io.quorate.cli.setting.NumberText;
import io.quorate.cli.yaml.ConfigSection;
import io.quorate.statemachine.raft.TransferLimits;

/** Reads the section {@code transfers} of a node's configuration. */
final class TransfersSection {
    private static final long MAX_RATE = 1L << 40;

    private TransfersSection() {}

    static TransferLimits read(ConfigSection section) {
        TransferLimits limits = new TransferLimits(
                section.optional("count", TransfersSection::count).orElse(TransferLimits.DEFAULT.count()),
                section.optional("rate", SizeText.within(TransferLimits.MIN_BYTES_PER_SECOND, MAX_RATE))
                        .orElse(TransferLimits.DEFAULT.bytesPerSecond()));
        section.refuseTheRest();
        return limits;
    }

    private static int count(String text) {
        return (int) NumberText.within(text, 1, TransferLimits.MAX_COUNT)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not a number within 1 and " + TransferLimits.MAX_COUNT));
    }
}
