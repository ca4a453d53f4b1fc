package io.quorate.tests.kit;

import io.quorate.tests.kit.Observation.Difference;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * What a replica showed during a history.
 *
 * @param steps one for each batch that it got through
 * @param failure what stopped it before the end
 */
record Transcript(List<Observation> steps, Optional<String> failure) {
    Transcript {
        steps = List.copyOf(steps);
    }

    /** Two failures at one batch count as equal, because their messages may hold addresses and paths. */
    Optional<Difference> differenceTo(Transcript found, History history) {
        int common = Math.min(steps.size(), found.steps.size());
        for (int batch = 0; batch < common; batch++) {
            Optional<Difference> difference = steps.get(batch).differenceTo(found.steps.get(batch), history, batch);
            if (difference.isPresent()) {
                return difference;
            }
        }
        if (steps.size() == found.steps.size()) {
            return Optional.empty();
        }
        String text = steps.size() > common
                ? "batch " + common + " was applied at first, but failed (" + found.failure.orElseThrow() + ")"
                : "batch " + common + " failed at first (" + failure.orElseThrow() + "), but was applied";
        return Optional.of(new Difference(text, false));
    }

    /** Returns the batch in the second half after which the state has the most rows. Timers may have emptied it by the end. */
    int fullestStep() {
        int fullest = steps.size() / 2;
        for (int batch = fullest; batch < steps.size(); batch++) {
            if (steps.get(batch).state().size() > steps.get(fullest).state().size()) {
                fullest = batch;
            }
        }
        return fullest;
    }

    /** Returns a checksum of the steps, so that not every transcript must be kept and sent. */
    int fingerprint() {
        CRC32C checksum = new CRC32C();
        for (Observation step : steps) {
            Encoder out = new Encoder();
            step.write(out);
            out.view().addTo(checksum);
        }
        return (int) checksum.getValue();
    }

    void write(Encoder out) {
        out.list(steps, (to, step) -> step.write(to)).optional(failure.map(Bytes::utf8), Encoder::bytes32);
    }

    static Transcript read(Decoder in) {
        return new Transcript(
                in.list(Observation::read), in.optional(Decoder::bytes32).map(Bytes::utf8));
    }
}
