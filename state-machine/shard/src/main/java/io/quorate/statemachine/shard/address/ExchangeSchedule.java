package io.quorate.statemachine.shard.address;

import io.quorate.wal.retry.Backoff;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when a node sends its table to each address: after each change of its book, otherwise rarely, and with a growing pause while
 * that fails. Time is counted in ticks. Owned by one thread.
 */
final class ExchangeSchedule {
    static final int REFRESH_TICKS = 30;
    static final int MAX_BACKOFF_TICKS = 8;

    private static final class Contact {
        private boolean calling;
        private long revision = -1;
        private long dueAt;
        private long pause;
    }

    private final Map<String, Contact> contacts = new HashMap<>();
    private final Backoff backoff;
    private long now;

    ExchangeSchedule() {
        this(MAX_BACKOFF_TICKS);
    }

    ExchangeSchedule(int maxBackoffTicks) {
        this.backoff = new Backoff(1, maxBackoffTicks);
    }

    void tick() {
        now++;
    }

    /** Returns those of the addresses that are to be called now. The caller reports the end of each call. */
    List<String> due(Set<String> addresses, long revision) {
        contacts.entrySet().removeIf(entry -> !entry.getValue().calling && !addresses.contains(entry.getKey()));
        List<String> due = new ArrayList<>();
        for (String address : addresses) {
            Contact contact = contacts.computeIfAbsent(address, unknown -> new Contact());
            if (!contact.calling && (contact.revision != revision || now >= contact.dueAt)) {
                contact.calling = true;
                contact.revision = revision;
                due.add(address);
            }
        }
        return due;
    }

    /** @param confirmed true if the node there has this node's address */
    void ended(String address, boolean confirmed) {
        Contact contact = contacts.get(address);
        contact.calling = false;
        contact.pause = confirmed ? 0 : backoff.after(contact.pause);
        contact.dueAt = now + (confirmed ? REFRESH_TICKS : contact.pause);
    }
}
