package io.quorate.tests.sequences;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.TableClient;
import io.quorate.tests.sequences.BankApplication.Tallies;
import io.quorate.tests.simulation.RuleViolation;
import io.quorate.wal.log.ReadUnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;

/** Checks {@link Rule#MESSAGES_ADD_UP} after each step, and in each restored copy of the bank. */
final class BankChecks {
    private static final ObjectMapper JSON = Json.mapper()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** The answer to {@code tables lost}. */
    private record Lost(List<Books.Loss> losses, List<Books.Message> messages) {}

    private BankChecks() {}

    /** While a shard is down, the check is left to a later step. */
    static void checkIfServing(World world) {
        world.bank.filter(Bank::serves).ifPresent(bank -> check(world, bank));
    }

    /** Stops the transfers. The books must then come to add up, and a new loss needs both a cause and a finding. */
    static void check(World world, Bank bank) {
        bank.pause();
        bank.books = audit(world, bank.site);
        for (Books.Loss loss : bank.books.losses()) {
            if (bank.knownLosses.add(loss.id())) {
                require(bank.wentBack, "no step was a cause for the loss of " + loss);
                require(
                        Waiting.until(Waiting.LIMIT, () -> isReported(world, bank.site, loss)),
                        "the status does not report the loss of " + loss);
            }
        }
        bank.wentBack = false;
    }

    /**
     * A whole restore must have the transfers from before its backup, and differ only by what the original had lost by then. The copy must
     * also deliver new messages.
     */
    static void checkCopy(World world, Books original, Site site) {
        Books copy = audit(world, site);
        require(
                copy.surpluses().equals(original.surpluses()),
                "the backup is no sound cut: its sum is " + copy.sum() + " instead of " + original.sum() + ", with "
                        + copy.losses());
        require(
                copy.transfers() >= original.transfers(),
                "the backup has " + copy.transfers() + " of the " + original.transfers() + " transfers before it");
        try (Bank restored = new Bank(site)) {
            copy.losses().forEach(loss -> restored.knownLosses.add(loss.id()));
            restored.trade();
            check(world, restored);
        }
    }

    /** Waits until the messages have drained and the sum is explained, since the couriers need a moment to notice a shard that went back. */
    private static Books audit(World world, Site site) {
        AtomicReference<Optional<Books>> last = new AtomicReference<>(Optional.empty());
        try (QuorateClient client =
                QuorateClient.create(ClientConfig.of(site.seeds().split(",")))) {
            Waiting.until(
                    Waiting.LIMIT,
                    () -> last.updateAndGet(old -> read(world, site, client))
                            .filter(books -> books.unexplained().isEmpty())
                            .isPresent());
        }
        require(last.get().isPresent(), "the messages at " + site + " do not drain, or the books cannot be read");
        Books books = last.get().get();
        world.trace("  the bank at " + site + " has " + books.transfers() + " transfers, the sum " + books.sum()
                + " and the losses " + books.losses());
        books.unexplained().ifPresent(difference -> require(false, difference));
        return books;
    }

    private static Optional<Books> read(World world, Site site, QuorateClient client) {
        Reply listed = world.run(site, "tables list %s --json", Bank.ROUTE);
        if (!listed.ok() || listed.json().at("/messages/pending").asLong() > 0) {
            return Optional.empty();
        }
        Reply lost = world.run(site, "tables lost %s --json", Bank.ROUTE);
        try {
            return Optional.of(lost)
                    .filter(Reply::ok)
                    .map(reply -> JSON.convertValue(reply.json(), Lost.class))
                    .map(named -> new Books(
                            TableClient.of(BankApplication.SCHEMA, Router.open(client, Bank.ROUTE))
                                    .call(new Tallies()),
                            named.losses(),
                            named.messages()));
        } catch (ReadUnavailableException e) {
            world.trace("  the books cannot be read: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static boolean isReported(World world, Site site, Books.Loss loss) {
        return world.status(site).findings().stream()
                .filter(finding -> finding.subject().code().equals("possible_loss"))
                .map(finding -> List.of(finding.message().replace(",", "").split("\\W+")))
                .anyMatch(words -> Stream.of(loss.sender(), loss.receiver(), String.valueOf(loss.count()))
                        .allMatch(words::contains));
    }

    static void require(boolean holds, String otherwise) {
        RuleViolation.check(holds, Rule.MESSAGES_ADD_UP, () -> otherwise);
    }
}
