package io.quorate.statemachine.store.apply;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Identifies a boot of this machine. A write that was never synced can be trusted only within the boot that made it. */
public final class MachineBoot {
    private static final Path KERNEL = Path.of("/proc/sys/kernel/random/boot_id");

    /** Used where the kernel names no boot. It is drawn once for this process, and so is never that of an earlier one. */
    private static final UUID PROCESS = UUID.randomUUID();

    private MachineBoot() {}

    public static UUID present() {
        try {
            return UUID.fromString(Files.readString(KERNEL).strip());
        } catch (IOException | IllegalArgumentException notLinux) {
            return PROCESS;
        }
    }
}
