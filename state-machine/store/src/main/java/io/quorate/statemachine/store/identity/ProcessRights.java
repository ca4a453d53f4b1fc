package io.quorate.statemachine.store.identity;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What the operating system lets this process do with a file. It opens no file, so it releases no lock. */
final class ProcessRights implements PermissionCheck.Rights {
    private static final long CAP_DAC_OVERRIDE = 1 << 1;
    private static final long CAP_FOWNER = 1 << 3;

    private final List<String> status = linesOf(Path.of("/proc/self/status"));
    private final boolean protectsLinks =
            linesOf(Path.of("/proc/sys/fs/protected_hardlinks")).contains("1");

    /** Linux tells the number even of a user who has no name. */
    private final Optional<String> uid = lastWordOf("Uid:");

    private final long capabilities =
            lastWordOf("CapEff:").map(mask -> Long.parseUnsignedLong(mask, 16)).orElse(0L);

    private static List<String> linesOf(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException notLinux) {
            return List.of();
        }
    }

    private Optional<String> lastWordOf(String label) {
        return status.stream()
                .filter(line -> line.startsWith(label))
                .map(line -> line.substring(line.lastIndexOf('\t') + 1).strip())
                .findFirst();
    }

    @Override
    public String user() {
        return uid.orElseGet(() -> System.getProperty("user.name"));
    }

    @Override
    public boolean allow(Path file, AccessMode... modes) throws IOException {
        try {
            file.getFileSystem().provider().checkAccess(file, modes);
            return true;
        } catch (AccessDeniedException e) {
            // The system's answer ignores the capabilities of any user but root.
            return (capabilities & CAP_DAC_OVERRIDE) != 0 && !user().equals("0");
        }
    }

    @Override
    public boolean allowLinkTo(Path readOnlyFile) throws IOException {
        return !protectsLinks
                || (capabilities & CAP_FOWNER) != 0
                || user().equals(Integer.toUnsignedString(
                        (Integer) Files.getAttribute(readOnlyFile, "unix:uid", LinkOption.NOFOLLOW_LINKS)));
    }
}
