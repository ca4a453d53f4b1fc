package io.quorate.cli.command.data;

import io.quorate.cli.command.support.Amount;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Confirmation;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Listing;
import io.quorate.cli.command.support.Outcomes;
import io.quorate.cli.text.TerminalText;
import io.quorate.tables.calls.KeptRows;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** Lists and settles the messages or events that shards keep for an operator. */
abstract class TablesSettleCommand<T extends KeptRows.Item> extends TablesCommand.OnTables {
    private static final int MAX_LISTED = 1000;
    private static final int MAX_LISTED_BYTES = 16 << 20;

    @Option(names = "--resend", description = "Send them again, after those that are pending.")
    private boolean resend;

    @Option(names = "--discard", description = "Delete them permanently.")
    private boolean discard;

    @Option(names = "--yes", description = "Do not ask before deleting.")
    private boolean yes;

    private final String adjective;
    private final String noun;

    TablesSettleCommand(String adjective, String noun) {
        this.adjective = adjective;
        this.noun = noun;
    }

    abstract Map<String, Object> json(T item);

    /** Returns the fields of a line after the id, ready for a terminal. */
    abstract List<String> columns(T item);

    static String field(String text) {
        return TerminalText.field(Bytes.utf8(text));
    }

    final boolean settles() {
        return resend || discard;
    }

    final void confirm(String consequence) {
        Confirmation.of(output()).require(yes, consequence);
    }

    /** @param ids empty for all */
    final ExitCode listOrSettle(KeptRows<T> kept, List<String> ids) {
        if (resend && discard) {
            throw new CommandFailure(ExitCode.USAGE, "give either --resend or --discard");
        }
        Set<String> wanted = Set.copyOf(ids);
        Set<String> unknown = new LinkedHashSet<>(ids);
        List<T> listed = new ArrayList<>();
        List<KeptRows.Ref> chosen = new ArrayList<>();
        long[] listedBytes = {0};
        kept.scan(item -> {
            List<String> spellings = List.of(item.id(), field(item.id()));
            if (wanted.isEmpty() || spellings.stream().anyMatch(wanted::contains)) {
                spellings.forEach(unknown::remove);
                chosen.add(item.row());
                if (!settles() && listed.size() < MAX_LISTED && listedBytes[0] < MAX_LISTED_BYTES) {
                    listed.add(item);
                    listedBytes[0] += Math.min(item.row().valueBytes(), MAX_LISTED_BYTES / 2);
                }
            }
            return true;
        });
        if (!unknown.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "no " + adjective + " " + noun + " has the id "
                            + unknown.iterator().next());
        }
        return settles() ? settle(kept, chosen) : print(listed, chosen.size());
    }

    private String amount(long count) {
        return Amount.of(count, adjective + " " + noun, adjective + " " + noun + "s");
    }

    private ExitCode print(List<T> listed, int count) {
        Listing listing = output().listing(noun + "s");
        listing.add(listed, this::json, item -> field(item.id()) + "\t" + String.join("\t", columns(item)));
        listing.end(
                Map.of("count", count),
                amount(count) + (listed.size() < count ? ", of which " + listed.size() + " are listed" : ""));
        return ExitCode.OK;
    }

    private ExitCode settle(KeptRows<T> kept, List<KeptRows.Ref> chosen) {
        if (discard && !chosen.isEmpty()) {
            confirm(amount(chosen.size()) + " will be deleted");
        }
        Set<String> missing = new TreeSet<>();
        long count = kept.settle(chosen, resend, outcome -> {
            AppendOutcome.Committed done = Outcomes.committed(outcome);
            missing.addAll(done.missing());
            return done;
        });
        output().print(
                        Map.of("count", count, "missing", missing),
                        Amount.of(count, noun, noun + "s")
                                + (resend ? " sent again" : " discarded")
                                + (missing.isEmpty() ? "" : ", but not yet on " + missing));
        return missing.isEmpty() ? ExitCode.OK : ExitCode.PARTLY;
    }
}
