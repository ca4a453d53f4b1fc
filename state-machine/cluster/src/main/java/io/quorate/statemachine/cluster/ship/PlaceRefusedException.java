package io.quorate.statemachine.cluster.ship;

/** A node was told to use an archive at a place that its {@code archivePlaces} do not allow. The message names both. */
public final class PlaceRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    PlaceRefusedException(String place, String why) {
        super("the node's 'archivePlaces' do not allow " + place + ": " + why);
    }

    PlaceRefusedException(String place, String why, Exception cause) {
        this(place, why);
        initCause(cause);
    }
}
