package io.quorate.gossip.swim;

import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.List;

/** Lifeguard's suspicion: it begins six times as long as the minimum, and shrinks logarithmically with each further accuser. */
final class Suspicion {
    private static final int MAX_FACTOR = 6;
    private static final int CONFIRMATIONS = 2;

    private final long beganMillis;
    private final long minMillis;
    private final List<PeerId> accusers = new ArrayList<>();
    /** The confirmations that shorten it to the minimum. */
    private int wanted;

    /** @param members the live ones, with the suspect and this one */
    Suspicion(SwimSettings settings, int members, long nowMillis) {
        this.beganMillis = nowMillis;
        this.minMillis = settings.minSuspicionMillis(members);
        this.wanted = settings.lifeguard() ? Math.min(CONFIRMATIONS, members - 2) : 0;
    }

    /** Returns true if one of the accusers is new. */
    boolean confirm(List<PeerId> more) {
        int before = accusers.size();
        for (PeerId accuser : more) {
            if (accusers.size() < Rumor.MAX_ACCUSERS && !accusers.contains(accuser)) {
                accusers.add(accuser);
            }
        }
        return accusers.size() > before;
    }

    /** Another member has seen the suspicion run out, so only the minimum remains. */
    void shorten() {
        wanted = 0;
    }

    List<PeerId> accusers() {
        return accusers;
    }

    boolean hasExpired(long nowMillis) {
        int confirmations = Math.max(0, accusers.size() - 1);
        double open = confirmations >= wanted ? 0 : 1 - StrictMath.log(confirmations + 1) / StrictMath.log(wanted + 1);
        return nowMillis - beganMillis >= minMillis * (1 + (MAX_FACTOR - 1) * open);
    }
}
