package com.example.locks;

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

    static final Table<Key, Lease> LEASES = Table.of("leases", Key.class, Lease.class);

    static final Schema SCHEMA = Schema.builder("locks", Call.class)
            .table(LEASES)
            .command(Acquire.class, Locks::acquire)
            .command(Release.class, Locks::release)
            .timer(Expire.class, (it, state) -> state.delete(LEASES, new Key(it.lock())))
            .query(Holder.class, (it, state) -> state.get(LEASES, new Key(it.lock())))
            .version(2)
            .command(Renew.class, (it, state) -> expireAfter(it.seconds(), held(it.lock(), it.token(), state), state))
            .build();

    public Locks() {
        super(SCHEMA);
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
