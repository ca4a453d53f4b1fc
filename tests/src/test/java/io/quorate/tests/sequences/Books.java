package io.quorate.tests.sequences;

import io.quorate.tests.sequences.BankApplication.Credit;
import io.quorate.tests.sequences.BankApplication.Tally;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A bank's tallies after its messages have drained, and the losses that {@code tables lost} names. Pure. */
record Books(List<Tally> tallies, List<Loss> losses, List<Message> messages) {
    record Loss(String id, String kind, String sender, String receiver, long count) {
        @Override
        public String toString() {
            return count + " " + kind + " from " + sender + " to " + receiver + " (" + id + ")";
        }
    }

    record Message(String loss, Credit fields) {}

    /** Credits less debits. */
    record Surplus(long count, long cents) {
        static final Surplus NONE = new Surplus(0, 0);

        Surplus plus(Surplus other) {
            return new Surplus(count + other.count, cents + other.cents);
        }
    }

    Books {
        tallies = List.copyOf(tallies);
        losses = List.copyOf(losses);
        messages = List.copyOf(messages);
    }

    /** Returns the number of debits. */
    long transfers() {
        return tallies.stream()
                .filter(tally -> !tally.credited())
                .mapToLong(Tally::count)
                .sum();
    }

    /** Returns the sum of all balances, which is 0 in a bank that has lost no message. */
    long sum() {
        return surpluses().values().stream().mapToLong(Surplus::cents).sum();
    }

    /** Returns the pairs of accounts whose credits differ from their debits. */
    Map<String, Surplus> surpluses() {
        Map<String, Surplus> surpluses = new TreeMap<>();
        for (Tally tally : tallies) {
            if (tally.credited()) {
                add(surpluses, tally.other(), tally.account(), new Surplus(tally.count(), tally.cents()));
            } else {
                add(surpluses, tally.account(), tally.other(), new Surplus(-tally.count(), -tally.cents()));
            }
        }
        return surpluses;
    }

    /** Describes the difference, unless the sum is off by just what the losses name. */
    Optional<String> unexplained() {
        Map<String, Surplus> rest = surpluses();
        for (Message message : messages) {
            Credit credit = message.fields();
            add(rest, credit.from(), credit.to(), new Surplus(-1, -credit.cents()));
        }
        return rest.isEmpty() && losses.stream().allMatch(this::isUnavoidable)
                ? Optional.empty()
                : Optional.of("the sum is off by " + sum() + " cents, and the named losses " + losses
                        + " do not explain " + rest);
    }

    /** No sequence sends more than the shards keep. So no message may be missing, and all undone ones can be listed. */
    private boolean isUnavoidable(Loss loss) {
        long listed =
                messages.stream().filter(it -> it.loss().equals(loss.id())).count();
        return loss.kind().equals("undone") && loss.count() == listed;
    }

    private static void add(Map<String, Surplus> surpluses, String from, String to, Surplus change) {
        surpluses.merge(from + ">" + to, change, Surplus::plus);
        surpluses.remove(from + ">" + to, Surplus.NONE);
    }
}
