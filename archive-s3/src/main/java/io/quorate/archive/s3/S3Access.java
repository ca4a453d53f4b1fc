package io.quorate.archive.s3;

import java.net.URI;
import java.util.Objects;
import java.util.Optional;

/**
 * How a server is reached.
 *
 * @param endpoint its address; empty for AWS
 * @param region its region, or {@link #DEFAULT_REGION}; servers of one's own mostly take any
 * @param credentials who asks; empty to find them as the AWS SDK does: environment, profile, role of the machine
 */
public record S3Access(Optional<URI> endpoint, String region, Optional<Credentials> credentials) {
    /**
     * Stands for the region that the environment names: the system property {@code aws.region}, then {@code AWS_REGION}, {@code
     * AWS_DEFAULT_REGION} and the profile. Without any of them it is us-east-1.
     */
    public static final String DEFAULT_REGION = "";

    /** A user's name and secret. */
    public record Credentials(String accessKey, String secretKey) {
        public Credentials {
            Objects.requireNonNull(accessKey, "accessKey");
            Objects.requireNonNull(secretKey, "secretKey");
        }

        /** Without the secret. */
        @Override
        public String toString() {
            return accessKey;
        }
    }

    public S3Access {
        Objects.requireNonNull(endpoint, "endpoint");
        Objects.requireNonNull(region, "region");
        Objects.requireNonNull(credentials, "credentials");
    }
}
