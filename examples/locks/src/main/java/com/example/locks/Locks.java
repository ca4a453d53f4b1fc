package com.example.locks;

import io.quorate.tables.Outbox;
import io.quorate.tables.Page;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.Writes;
import java.time.Duration;
import java.util.Optional;

/** Grants locks. The table has a row for each lock that is held. */
public final class Locks extends TableApplication {
    record Lease(String lock, String owner, long token) {}

    record Key(String lock) {}

    sealed interface Call<R> extends Request<R> {}

    record Acquire(String lock, String owner, int seconds) implements Call<Lease> {}

    record Release(String lock, long token) implements Call<Boolean> {}

    record Expire(String lock) implements Call<Boolean> {}

    record Holder(String lock) implements Call<Optional<Lease>> {}

    record Renew(String lock, long token, int seconds) implements Call<Lease> {}

    record Take(String lock, int seconds) implements Call<Lease> {}

    record GiveBack(String lock) implements Call<Boolean> {}

    record Board() implements Call<Page<Lease>> {}

    static final Outbox<Lease> EXPIRED = Outbox.of("expired", Lease.class);

    static final Table<Key, Lease> LEASES = Table.of("leases", Key.class, Lease.class);

    static final Schema SCHEMA = Schema.builder("locks", Call.class)
            .table(LEASES)
            .command(Acquire.class, Locks::acquire)
            .command(Release.class, Locks::release)
            .timer(Expire.class, Locks::expire)
            .query(Holder.class, (it, state) -> state.get(LEASES, new Key(it.lock())))
            .version(2)
            .command(Renew.class, (it, state) -> expireAfter(it.seconds(), held(it.lock(), it.token(), state), state))
            .version(3)
            .outbox(EXPIRED)
            .command(Take.class, Locks::take)
            .command(GiveBack.class, Locks::giveBack)
            .queryAll(Board.class, (it, state) -> state.page(LEASES.all(), Optional.empty(), 100), Page::merge)
            .build();

    public Locks() {
        super(SCHEMA);
    }

    private static Lease take(Take request, Writes state) {
        String owner = state.caller().name().orElseThrow(() -> new Refusal("sign in first"));
        if (request.seconds() < 1 || request.seconds() > 3600) {
            throw new Refusal("a lease lasts from 1 to 3600 seconds");
        }
        return acquire(new Acquire(request.lock(), owner, request.seconds()), state);
    }

    private static boolean giveBack(GiveBack request, Writes state) {
        Key key = new Key(request.lock());
        Optional<Lease> current = state.get(LEASES, key);
        if (current.isEmpty() || !state.caller().is(current.get().owner())) {
            throw new Refusal("you do not hold that lock");
        }
        return state.delete(LEASES, key);
    }

    private static boolean expire(Expire request, Writes state) {
        Key key = new Key(request.lock());
        if (state.version() >= 3) {
            state.get(LEASES, key).ifPresent(lease -> state.emit(EXPIRED, lease));
        }
        return state.delete(LEASES, key);
    }

    private static Lease acquire(Acquire request, Writes state) {
        Optional<Lease> current = state.get(LEASES, new Key(request.lock()));
        if (current.isPresent()) {
            throw new Refusal("held by " + current.get().owner());
        }
        Lease lease = state.put(LEASES, new Lease(request.lock(), request.owner(), state.revision()));
        return expireAfter(request.seconds(), lease, state);
    }

    private static boolean release(Release request, Writes state) {
        Lease lease = held(request.lock(), request.token(), state);
        return state.delete(LEASES, new Key(lease.lock()));
    }

    private static Lease held(String lock, long token, Writes state) {
        return state.get(LEASES, new Key(lock))
                .filter(lease -> lease.token() == token)
                .orElseThrow(() -> new Refusal("stale token"));
    }

    private static Lease expireAfter(int seconds, Lease lease, Writes state) {
        state.schedule(LEASES, new Key(lease.lock()), Duration.ofSeconds(seconds), new Expire(lease.lock()));
        return lease;
    }
}
