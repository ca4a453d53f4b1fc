package io.quorate.statemachine.store.own;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.own.OwnState;
import io.quorate.wal.log.VersionRange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Names the build that computes a digest. Only the digests of one build must be equal for equal states. The name includes a checksum of
 * the state's class, because a format is easily changed without a new version.
 */
final class StateBuild {
    private static final ClassValue<Long> CHECKSUMS = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            CRC32C checksum = new CRC32C();
            for (Class<?> part = type;
                    part.getSuperclass() != null && part != Record.class;
                    part = part.getSuperclass()) {
                try (InputStream code =
                        part.getResourceAsStream("/" + part.getName().replace('.', '/') + ".class")) {
                    if (code != null) { // A class that was generated at run time has no file.
                        checksum.update(code.readAllBytes());
                    }
                } catch (IOException e) {
                    return (long) UUID.randomUUID().hashCode() & 0xffffffffL; // An unknown build equals no other.
                }
            }
            return checksum.getValue();
        }
    };

    private StateBuild() {}

    static String of(Application application, OwnState state) {
        return String.format(
                Locale.ROOT,
                "apply versions %s, class checksum %08x",
                new VersionRange(application.oldestVersion(), application.version()),
                CHECKSUMS.get(state.getClass()));
    }
}
