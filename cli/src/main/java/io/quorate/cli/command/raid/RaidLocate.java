package io.quorate.cli.command.raid;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.wal.stripe.Seat;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.store.Survey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows where one striped file lies. */
@Command(
        name = "locate",
        description = {
            "Shows on which nodes the chunks of a striped file lie: each has one chunk of every stripe.",
            "",
            "held: there. lost: the node answers and does not have them. silent: the node does not answer."
        },
        footer = "  quorate raid locate orders backup/monday")
final class RaidLocate extends OnObjects implements Runnable {
    @Parameters(
            index = "1",
            paramLabel = "NAME",
            converter = Converters.ObjectName.class,
            description = "Name of the striped file.")
    private String name;

    @Override
    public void run() {
        Survey survey = objects(store -> {
            find(store, name);
            return store.survey();
        });
        StripedObject object = survey.objects()
                .find(name)
                .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "file " + name + " was just removed"));
        List<Map<String, Object>> seats = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        for (int number = 0; number < object.seats().size(); number++) {
            Seat seat = object.seats().get(number);
            String condition = survey.condition(object, number).name().toLowerCase(Locale.ROOT);
            seats.add(Map.of(
                    "node", seat.place().node().value(),
                    "epoch", seat.place().epoch().value(),
                    "condition", condition,
                    "movingTo", seat.next().map(next -> next.node().value()).orElse("")));
            text.append(String.format(
                    Locale.ROOT,
                    "%-10s %s%s%n",
                    seat.place().node(),
                    condition,
                    seat.next().map(next -> ", being written to " + next.node()).orElse("")));
        }
        output().print(
                        Map.of(
                                "name", name,
                                "version", object.version().value(),
                                "redundancy", object.form().redundancy().toString(),
                                "chunkBytes", object.form().chunkBytes(),
                                "stripes", object.stripes(),
                                "bytes", object.length(),
                                "seats", seats),
                        text + name + ": " + Amount.of(object.stripes(), "stripe", "stripes") + " as "
                                + object.form().redundancy() + ", chunks of "
                                + Amount.size(object.form().chunkBytes()));
    }
}
