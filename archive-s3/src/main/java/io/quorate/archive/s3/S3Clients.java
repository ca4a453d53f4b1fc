package io.quorate.archive.s3;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.utils.ThreadFactoryBuilder;

/** Configures the SDK's client for an archive. */
final class S3Clients {

    private S3Clients() {}

    static S3Client create(S3Access access, Duration retryWindow) {
        S3ClientBuilder builder = S3Client.builder()
                .region(region(access))
                // Not every server knows trailing checksums. Uploads carry Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false))
                .overrideConfiguration(settings ->
                        settings.scheduledExecutorService(timer()).retryStrategy(new S3Retries(retryWindow)));
        access.endpoint().ifPresent(endpoint -> {
            if (endpoint.getHost() == null) {
                throw new IllegalArgumentException(
                        "the S3 endpoint '" + endpoint
                                + "' has no valid host name; one with an underscore cannot be used, so give an alias or an IP address");
            }
            builder.endpointOverride(endpoint).forcePathStyle(true);
        });
        access.credentials()
                .ifPresent(user -> builder.credentialsProvider(StaticCredentialsProvider.create(
                        AwsBasicCredentials.create(user.accessKey(), user.secretKey()))));
        return builder.build();
    }

    /** The SDK's own chain is not used: it ends with instance metadata, which stalls outside AWS, and then fails. */
    private static Region region(S3Access access) {
        return present(Optional.of(access.region()))
                .or(() -> present(SdkSystemSetting.AWS_REGION.getStringValue()))
                .or(() -> present(Optional.ofNullable(System.getenv("AWS_DEFAULT_REGION"))))
                .or(() -> present(ProfileFile.defaultProfileFile()
                        .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
                        .flatMap(profile -> profile.property(ProfileProperty.REGION))))
                .map(Region::of)
                .orElse(Region.US_EAST_1);
    }

    private static Optional<String> present(Optional<String> value) {
        return value.map(String::strip).filter(text -> !text.isEmpty());
    }

    /** A store is never closed, so the thread that enforces its timeouts ends when it is idle. */
    private static ScheduledExecutorService timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
                1,
                new ThreadFactoryBuilder()
                        .threadNamePrefix("s3-timeout")
                        .daemonThreads(true)
                        .build());
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(5, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
