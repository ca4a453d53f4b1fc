package io.quorate.wal.stripe.store;

import io.quorate.topology.NodeId;
import io.quorate.topology.layout.Redundancy;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.chunk.ChunkRequest.Operation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** What tests do with a store, in chunks of 4 KiB. */
final class StoreCalls {
    static final int CHUNK = 4096;

    private StoreCalls() {}

    static byte[] content(Random random, int length) {
        byte[] content = new byte[length];
        random.nextBytes(content);
        return content;
    }

    static StripeForm form(String redundancy) {
        return new StripeForm(Redundancy.parse(redundancy), CHUNK);
    }

    static StripedObject write(StripedStore store, String name, String redundancy, byte[] content) throws IOException {
        return store.write(
                new NewObject(name, form(redundancy), Optional.empty()).besideACopy(),
                new ByteArrayInputStream(content));
    }

    static byte[] read(StripedStore store, String name) throws IOException {
        try (InputStream in = store.read(store.find(name).orElseThrow())) {
            return in.readAllBytes();
        }
    }

    static Rebuild.Report rebuild(StripedStore store, NodeId... gone) throws IOException {
        return store.rebuild(new Rebuild.Plan(Set.of(gone), Set.of(), 0), progress -> {});
    }

    static List<NodeId> nodesOf(StripedObject object) {
        return object.seats().stream().map(seat -> seat.place().node()).toList();
    }

    static long bytesOfSeat(StripedObject object) {
        return object.form().seatBytes(object.length()) + 48 * object.stripes();
    }

    /** One that is over after so many chunks. */
    static Rebuild.Report turn(StripeWorld world, Turns turns, int chunks) throws IOException {
        int end = world.asked(Operation.WRITE) + chunks;
        return turns.rebuild(
                world.client().survey(),
                new Rebuild.Plan(Set.of(), Set.of(), 0),
                () -> world.asked(Operation.WRITE) >= end);
    }
}
