package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Failures;
import io.quorate.cli.command.support.Outage;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.subscribe.LogFollower;
import io.quorate.wal.log.Lsn;
import java.util.function.Function;

/** Reports the outages of a command that follows a log on standard error. */
final class FollowNotes implements LogFollower.Observer {
    private final String command;
    private final Output output;
    private final String slot;
    private final Function<Lsn, String> resumption;
    private final Outage outage;

    /** @param resumption words the end of an outage at a position */
    FollowNotes(String command, Output output, String slot, Function<Lsn, String> resumption) {
        this.command = command;
        this.output = output;
        this.slot = slot;
        this.resumption = resumption;
        this.outage = new Outage(command);
    }

    @Override
    public void readFailed(Lsn position, RuntimeException failure) {
        outage.goesOn(position.next(), text(failure), System.nanoTime()).ifPresent(output::note);
    }

    @Override
    public void readSucceeded(Lsn position) {
        if (outage.isOver()) {
            output.note(command + ": " + resumption.apply(position));
        }
    }

    @Override
    public void confirmationFailed(RuntimeException failure) {
        output.note(command + ": slot " + slot + " is not confirmed yet: " + text(failure));
    }

    private static String text(RuntimeException failure) {
        return Failures.known(failure).orElseThrow(() -> failure).getMessage();
    }
}
