package io.quorate.cli.command.recovery;

import io.quorate.archive.s3.S3Access;
import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.cli.node.ArchivePlaces;
import io.quorate.failover.backup.Backups;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which archive to read. */
final class ArchiveOptions {
    @Option(
            names = "--key",
            paramLabel = "FILE",
            converter = Converters.ArchiveKeyFile.class,
            description = "The encryption key, in the form of the nodes' archiveKey. Default: none.")
    private Bytes key;

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            converter = Converters.HttpUrl.class,
            description = "Server of s3://bucket/prefix. Default: AWS. Credentials are found as the AWS tools do.")
    private URI s3Endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "NAME",
            converter = Converters.Text.class,
            description = "Region of that server. Default: AWS_REGION or that of the AWS profile, else us-east-1.")
    private String s3Region;

    private S3Access s3() {
        return new S3Access(
                Optional.ofNullable(s3Endpoint),
                s3Region == null ? S3Access.DEFAULT_REGION : s3Region,
                Optional.empty());
    }

    Backups backups(String place) {
        try {
            Backups plain = Backups.in(new ArchivePlaces(Optional.empty(), s3()).open(place));
            return key == null ? plain : plain.withKey(key);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
    }

    /** Returns whether the options name a server, of which the nodes may not know. */
    boolean hasEndpoint() {
        return s3Endpoint != null;
    }

    /** Returns the place from which to read an archive. */
    String locateArchive(String typed, Output output) {
        return locate(typed, true, "manifest/", output);
    }

    /** Returns the place at which to read or write backups. */
    String locateBackups(String typed, boolean reading, Output output) {
        return locate(typed, reading, "backup-", output);
    }

    private String locate(String typed, boolean reading, String marker, Output output) {
        Optional<FormerS3Place> former = FormerS3Place.of(typed);
        try {
            return former.isEmpty()
                    ? typed
                    : former.get()
                            .choose(reading, marker, new ArchivePlaces(Optional.empty(), s3())::open, output::note);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** @throws CommandFailure if there is none */
    Archive open(String place) {
        try {
            return Archive.find(new ArchivePlaces(Optional.ofNullable(key), s3()).open(place))
                    .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "there is no archive at " + place));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** A place as nodes are told it, which have another working directory. */
    static String forNodes(String place) {
        return place.startsWith("s3://")
                ? place
                : Path.of(place).toAbsolutePath().normalize().toString();
    }

    static CommandFailure failure(IOException e) {
        return new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
    }
}
