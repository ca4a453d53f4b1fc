package io.quorate.statemachine.subscribe;

import io.quorate.wal.log.Lsn;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Runs a {@link KvMirror} on a slot that may have been created for it. Blocking; not thread-safe. */
public final class Mirror {
    private final KvMirror mirror;
    private final Subscription subscription;

    /**
     * @param to the target, with an admin of its own cluster
     * @throws IllegalStateException if the slot or the position belongs to another mirror, or there is a gap; the message names the way on
     */
    public Mirror(KvSource from, KvSource to, MirrorSlot slot, KvFilter filter, Consumer<String> warnings) {
        Optional<KvMirror> opened = Optional.empty();
        try {
            this.mirror = new KvMirror(new MirrorChecks(from, Optional.of(to), slot, warnings), to.keys(), filter);
            opened = Optional.of(mirror);
            this.subscription = new Subscription(from.cluster(), slot.shard(), slot.name(), entry -> true, mirror);
        } catch (IllegalStateException refusal) {
            if (opened.filter(KvMirror::hasCopied).isEmpty()) {
                slot.dropIfUnneeded(from.cluster());
            }
            throw refusal;
        }
        SameShard.require(from.cluster(), from.shard());
    }

    /**
     * As {@link Subscription#deliver}.
     *
     * @throws IllegalStateException if the source has lost entries that the target has
     */
    public boolean deliver() {
        return subscription.deliver();
    }

    /** Returns the last entry that was delivered. */
    public Lsn delivered() {
        return subscription.delivered();
    }

    /** Returns the target's synchronous standbys that lacked this mirror's last write. */
    public Set<String> missing() {
        return mirror.missing();
    }
}
