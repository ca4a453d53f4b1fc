package io.quorate.statemachine.cluster.ship;

import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.retry.Backoff;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShipRequest;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a standby that nothing more is sent to it, so that it does not take the silence for the end of its primary. Tries for more than a minute, in a
 * thread of its own, and gives up then, or when its node closes.
 */
final class Farewell implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Farewell.class);
    private static final int ATTEMPTS = 20;
    /** Of whoever is not the standby's leader, or does not listen to this epoch. */
    private static final Set<RejectReason> UNHEARD = EnumSet.of(
            RejectReason.NOT_LEADER, RejectReason.UNKNOWN_SHARD, RejectReason.UNAVAILABLE, RejectReason.STALE_EPOCH);

    private final String name;
    private final ShipTarget target;
    private final Function<String, StandbyLink> connect;
    private final Backoff backoff;
    private final SplittableRandom random;
    private final ShipRequest greeting;

    Farewell(SlotSource source, ShipTarget target, Function<String, StandbyLink> connect, Backoff backoff, long seed) {
        this.name = source.name();
        this.target = target;
        this.connect = connect;
        this.backoff = backoff;
        this.random = new SplittableRandom(seed);
        this.greeting = source.greeting(target);
    }

    void start(ThreadOwner threads) {
        threads.task("farewell-" + name, Stop.INTERRUPT, this).start();
    }

    @Override
    public void run() {
        String problem = "";
        Optional<String> leader = Optional.empty();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            String address = leader.orElse(
                    target.addresses().get(attempt % target.addresses().size()));
            leader = Optional.empty();
            try (StandbyLink link = connect.apply(address)) {
                ShipAnswer answer = say(new ShipWindow(link, (taken, after) -> {}));
                if (answer.refusal().filter(UNHEARD::contains).isEmpty()) {
                    log.info("[{}] sends no more; the standby knows", name);
                    return;
                }
                problem = answer.message();
                leader = Optional.of(answer.leader()).filter(to -> !to.isEmpty() && !ShipTarget.isHttp(address));
            } catch (StandbyLostException e) {
                problem = e.getMessage();
            }
            if (!pause(attempt)) {
                return;
            }
        }
        log.warn(
                "[{}] sends no more, and could not tell the standby, which may take this shard's place if it is to do so by itself: {}",
                name,
                problem);
    }

    /** With a token of whoever hears it, so that it is worth nothing elsewhere, or a second time. */
    private ShipAnswer say(ShipWindow window) {
        ShipAnswer greeted = window.ask(greeting);
        return greeted.token() == 0
                ? greeted
                : window.ask(new ShipRequest(
                        greeting.shard(), greeting.epoch(), greeted.token(), Lsn.ZERO, greeting.record(), true));
    }

    private boolean pause(int attempt) {
        try {
            TimeUnit.NANOSECONDS.sleep(backoff.pause(attempt, random));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
