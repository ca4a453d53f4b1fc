package io.quorate.archive.s3;

import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;

/** Uploads one object to the endpoint in its argument, with the region and the credentials that its environment gives. */
final class UploadFromEnvironment {
    private UploadFromEnvironment() {}

    public static void main(String[] args) throws IOException {
        S3Access access = new S3Access(Optional.of(URI.create(args[0])), S3Access.DEFAULT_REGION, Optional.empty());
        new S3ArchiveStore(URI.create("s3://bucket/p"), access).putIfAbsent("a", Bytes.utf8("content"));
    }
}
