package io.quorate.cli.node;

import io.quorate.cli.setting.SmallFile;
import io.quorate.statemachine.cluster.ship.ShipSeal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/** The file with the key that a primary and its standby share over HTTP: any bytes, the same in both clusters. */
final class ShippingKey {
    private ShippingKey() {}

    /** @throws IllegalArgumentException if it cannot be read or is too short; says what to do */
    static Path check(Path file) {
        seal(file, List.of());
        return file;
    }

    static ShipSeal seal(Path file, List<String> ownAddresses) {
        byte[] key;
        try {
            key = SmallFile.bytes(file);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " cannot be read: " + e.getMessage(), e);
        }
        if (key.length < ShipSeal.LEAST_KEY_BYTES) {
            throw new IllegalArgumentException(file + " has " + key.length + " bytes, and a key needs "
                    + ShipSeal.LEAST_KEY_BYTES + "; to make one: openssl rand -hex 32 > " + file);
        }
        return new ShipSeal(key, InstantSource.system(), ownAddresses);
    }
}
