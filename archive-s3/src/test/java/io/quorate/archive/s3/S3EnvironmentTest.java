package io.quorate.archive.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.archive.s3.ScriptedAws.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Credentials and regions as the AWS tools find them, each in a process of its own. That process cannot reach AWS: it inherits no
 * variable, its home is a temporary directory, every endpoint is on loopback, instance metadata is off, and it resolves no host name.
 */
@Tag("integration")
class S3EnvironmentTest {
    private static final String KEYS = "aws_access_key_id = STATIC\naws_secret_access_key = secret\n";

    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path home;

    private static void answer(Exchange exchange) throws IOException {
        String body = exchange.body();
        if (body.startsWith("Action=")) {
            String action = body.substring("Action=".length(), body.indexOf('&'));
            exchange.answer(200, """
                    <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%1$s</AccessKeyId>
                    <SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
                    <Expiration>2200-01-01T00:00:00Z</Expiration></Credentials>
                    <AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/r/s</Arn></AssumedRoleUser>
                    </%1$sResult></%1$sResponse>""".formatted(action));
        } else if (exchange.line().startsWith("POST /token")) {
            exchange.answer(200, "{\"accessToken\": \"renewed\", \"expiresIn\": 3600, \"refreshToken\": \"r\"}");
        } else if (exchange.line().startsWith("GET /federation/credentials")) {
            exchange.answer(200, """
                    {"roleCredentials": {"accessKeyId": "SSO-%s", "secretAccessKey": "secret",
                    "sessionToken": "token", "expiration": 7258118400000}}""".formatted(exchange.header("x-amz-sso_bearer_token")));
        } else {
            exchange.answer(200, "");
        }
    }

    /** Returns the Authorization header of the upload, which names the access key and the region. */
    private String upload(String config) throws IOException, InterruptedException {
        Path log = home.resolve("log");
        try (ScriptedAws server = new ScriptedAws(S3EnvironmentTest::answer)) {
            ProcessBuilder child = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Daws.disableEc2Metadata=true",
                    "-Djdk.net.hosts.file=" + Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost\n"),
                    "-Duser.home=" + home,
                    "-cp",
                    System.getProperty("java.class.path"),
                    UploadFromEnvironment.class.getName(),
                    server.endpoint().toString());
            environment.put("HOME", home.toString());
            environment.put("AWS_EC2_METADATA_DISABLED", "true");
            environment.put("AWS_ENDPOINT_URL", server.endpoint().toString());
            environment.put(
                    "AWS_CONFIG_FILE",
                    Files.writeString(home.resolve("config"), config).toString());
            child.environment().clear();
            child.environment().putAll(environment);
            Process process =
                    child.redirectErrorStream(true).redirectOutput(log.toFile()).start();
            process.waitFor(120, TimeUnit.SECONDS);
            assertThat(process.destroyForcibly().waitFor())
                    .as(Files.readString(log))
                    .isZero();
            return server.exchanges().get(server.exchanges().size() - 1).header("Authorization");
        }
    }

    @Test
    void aWebIdentityTokenIsExchangedAndTheRegionVariableOverridesTheProfile() throws Exception {
        environment.put("AWS_REGION", "eu-west-1");
        environment.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/r");
        environment.put(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(home.resolve("jwt"), "jwt").toString());
        assertThat(upload("[default]\nregion = eu-north-1\n"))
                .contains("Credential=AssumeRoleWithWebIdentity/", "/eu-west-1/s3/");
    }

    @Test
    void aProfileAssumesARoleInItsRegion() throws Exception {
        environment.put("AWS_PROFILE", "archive");
        assertThat(upload("""
                [profile archive]
                region = eu-north-1
                role_arn = arn:aws:iam::123456789012:role/r
                source_profile = base
                [profile base]
                """ + KEYS)).contains("Credential=AssumeRole/", "/eu-north-1/s3/");
    }

    @Test
    void aSingleSignOnSessionIsRenewedAndUsed() throws Exception {
        byte[] name = MessageDigest.getInstance("SHA-1").digest("work".getBytes(StandardCharsets.UTF_8));
        Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
        Files.writeString(cache.resolve(HexFormat.of().formatHex(name) + ".json"), """
                {"accessToken": "old", "expiresAt": "2020-01-01T00:00:00Z", "refreshToken": "r", "clientId": "c",
                "startUrl": "http://127.0.0.1/start", "region": "eu-west-1",
                "clientSecret": "s", "registrationExpiresAt": "2200-01-01T00:00:00Z"}""");
        environment.put("AWS_DEFAULT_REGION", "ap-south-1");
        assertThat(upload("""
                [default]
                sso_session = work
                sso_account_id = 123456789012
                sso_role_name = r
                [sso-session work]
                sso_region = eu-west-1
                sso_start_url = http://127.0.0.1/start
                """)).contains("Credential=SSO-renewed/", "/ap-south-1/s3/");
    }

    @Test
    void withoutAnyRegionTheFirstOneOfAwsIsUsed() throws Exception {
        environment.put("AWS_REGION", "");
        assertThat(upload("[default]\n" + KEYS)).contains("Credential=STATIC/", "/us-east-1/s3/");
    }
}
