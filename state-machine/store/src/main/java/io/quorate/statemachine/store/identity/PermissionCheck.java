package io.quorate.statemachine.store.identity;

import static java.nio.file.AccessMode.EXECUTE;
import static java.nio.file.AccessMode.READ;
import static java.nio.file.AccessMode.WRITE;

import io.quorate.statemachine.store.identity.DataDirectoryException.Problem;
import io.quorate.wal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the first file of a data directory that the node may not use as it must. A start runs it before it reads any replica, because a file
 * that it may not see would look lost, and so like damage. It opens no file and changes nothing, and a node may be running on the directory.
 *
 * <p>Most files are replaced by a rename, so they may be read-only. Files of others are not checked: unknown names at the top level, names
 * that begin with a dot, and {@code lost+found}.
 */
final class PermissionCheck {
    private static final Logger log = LoggerFactory.getLogger(PermissionCheck.class);
    private static final Pattern TOP_LEVEL_FILE = Pattern.compile("[A-Z][A-Z-]*(\\.copy)?(\\.tmp)?");
    private static final Pattern WRITTEN_IN_PLACE = Pattern.compile(
            "LOCK|IDLE|PROBE|in_use\\.lock|quorate-floor|log_inprogress_.*|.*\\.(applied|compared|scrub|tmp)");
    private static final Set<String> KEPT_IN_RUNNING_STATE = Set.of("APPLIED", "APPLYING", "QUORATE-LIVE");
    private static final Map<String, Area> AREAS = Map.of(
            "shards", Area.LOGS,
            "raft", Area.LOGS,
            "engines", Area.LOGS,
            "committed", Area.LOGS,
            "merged", Area.LOGS,
            "checkpoints", Area.LOGS,
            "preloaded", Area.CHECKPOINT,
            "live", Area.RUNNING_STATE,
            "chunks", Area.CHUNKS,
            "set-aside", Area.SET_ASIDE);

    /** An operator may move a directory such as {@code raft} or {@code engines/paxos} to another disk. Deeper links are an application's. */
    private static final int DEEPEST_FOLLOWED_LINK = 2;

    /** A directory may hold millions of chunks, which a start does not need. */
    private static final int SAMPLED_CHUNKS = 1000;

    /** What the process may do. */
    interface Rights {
        /** Returns the user, as {@code chown} accepts it. */
        String user();

        boolean allow(Path file, AccessMode... modes) throws IOException;

        boolean allowLinkTo(Path readOnlyFile) throws IOException;
    }

    private enum Area {
        LOGS,
        /** Its files are read, and get further hard links. */
        CHECKPOINT,
        /** A start deletes its files. */
        RUNNING_STATE,
        CHUNKS,
        /** An operator may protect the replicas in it from changes. */
        SET_ASIDE
    }

    private final Path root;
    private final Rights rights;

    /** @param root absolute */
    PermissionCheck(Path root, Rights rights) {
        this.root = root;
        this.rights = rights;
    }

    /**
     * Checks the directory itself or, if it cannot be seen, the nearest one above it. That may be the wrong directory, so the advice is cautious.
     *
     * @throws DataDirectoryException if a permission is missing
     */
    void checkRoot() throws IOException {
        Path existing = DurableFiles.nearestExisting(root);
        if (!Files.isDirectory(existing)) {
            return;
        } else if (existing.equals(root) && !rights.allow(root, READ, WRITE, EXECUTE)) {
            throw denied("read and write", root, "If it is this node's directory, " + repairOf(root));
        } else if (!rights.allow(existing, EXECUTE)) {
            throw denied("enter", existing, "Let that user enter it, or choose another data directory");
        } else if (!rights.allow(existing, WRITE)) {
            throw denied("write to", existing, "Create " + root + " for that user, or choose another data directory");
        }
    }

    /** @throws DataDirectoryException if a permission is missing */
    void checkContent() throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (AREAS.containsKey(name)) {
                    check(entry, AREAS.get(name), 1, root);
                } else if (TOP_LEVEL_FILE.matcher(name).matches() && Files.isRegularFile(entry)) {
                    check(entry, Area.LOGS, 1, root);
                }
            }
        }
    }

    /** @param tree the directory whose {@code chown -R} reaches the entry */
    private void check(Path entry, Area area, int depth, Path tree) {
        try {
            BasicFileAttributes kind =
                    Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (kind.isDirectory()) {
                checkDirectory(entry, area, depth, tree);
            } else if (kind.isRegularFile()) {
                checkFile(entry, area, depth, tree);
            } else if (kind.isSymbolicLink() && depth <= DEEPEST_FOLLOWED_LINK) {
                checkTarget(entry, area, depth);
            }
        } catch (IOException | DirectoryIteratorException e) {
            // A running node may have deleted it. A failing disk is the matter of the replica that reads the file.
            log.debug("the permissions of {} were not checked: {}", entry, e.toString());
        }
    }

    private void checkTarget(Path link, Area area, int depth) throws IOException {
        Path target;
        try {
            target = link.toRealPath();
        } catch (AccessDeniedException e) {
            throw denied("follow", link, "Let that user enter the directories above " + Files.readSymbolicLink(link));
        }
        check(target, area, depth, target);
    }

    private void checkDirectory(Path directory, Area area, int depth, Path tree) throws IOException {
        if (area == Area.SET_ASIDE && depth > 1) {
            require(rights.allow(directory, READ, EXECUTE), "read", directory, tree);
        } else {
            require(rights.allow(directory, READ, WRITE, EXECUTE), "read and write", directory, tree);
        }
        Area inside = area == Area.LOGS && directory.getFileName().toString().startsWith("checkpoint.")
                ? Area.CHECKPOINT
                : area;
        Optional<Path> newestSegment = Optional.empty();
        int checked = 0;
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (area == Area.CHUNKS && depth > 1 && ++checked > SAMPLED_CHUNKS) {
                    break;
                } else if (!name.startsWith(".") && !name.equals("lost+found")) {
                    check(entry, inside, depth + 1, tree);
                    if (inside == Area.LOGS && name.endsWith(".wal")) {
                        newestSegment = Optional.of(newestSegment
                                .filter(other -> other.compareTo(entry) > 0)
                                .orElse(entry));
                    }
                }
            }
        }
        if (newestSegment.isPresent()) {
            require(rights.allow(newestSegment.get(), WRITE), "write to", newestSegment.get(), tree);
        }
    }

    private void checkFile(Path file, Area area, int depth, Path tree) throws IOException {
        String name = file.getFileName().toString();
        boolean kept = area == Area.RUNNING_STATE && depth == 3 && KEPT_IN_RUNNING_STATE.contains(name);
        if (area == Area.RUNNING_STATE && !kept || rights.allow(file, READ, WRITE)) {
            return;
        }
        require(rights.allow(file, READ), "read", file, tree);
        require(!kept && !(area == Area.LOGS && WRITTEN_IN_PLACE.matcher(name).matches()), "write to", file, tree);
        require(area != Area.CHECKPOINT || rights.allowLinkTo(file), "make a hard link to", file, tree);
    }

    private void require(boolean allowed, String action, Path file, Path tree) throws IOException {
        if (!allowed) {
            throw denied(
                    action,
                    file,
                    "A start as another user, such as root, leaves such files. To correct all, " + repairOf(tree));
        }
    }

    private String repairOf(Path tree) throws IOException {
        String path = tree.toRealPath().toString();
        String word = path.matches("[\\w/.+-]+") ? path : '"' + path.replaceAll("[\"$`\\\\]", "\\\\$0") + '"';
        return "stop any node that uses it, run 'chown -R " + rights.user() + " " + word + " && chmod -R u+rwX " + word
                + "' as root, and start the node again";
    }

    private DataDirectoryException denied(String action, Path file, String advice) throws IOException {
        String found = "";
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            PosixFileAttributes now = Files.readAttributes(
                    Files.exists(file) ? file.toRealPath() : file,
                    PosixFileAttributes.class,
                    LinkOption.NOFOLLOW_LINKS);
            found = ", whose owner is " + now.owner().getName() + " and whose mode is "
                    + PosixFilePermissions.toString(now.permissions());
        }
        return new DataDirectoryException(
                Problem.UNUSABLE,
                "data directory " + root + " cannot be used: user " + rights.user() + " has no permission to " + action
                        + " " + file + found + ". " + advice);
    }
}
