package io.quorate.cli.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.apache.ratis.thirdparty.io.netty.util.Version;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class BundledLibrariesTest {
    private static final String RATIS = "ratis-thirdparty-misc";

    @Test
    void theSbomGetsTheVersionsThatNettyAndGrpcReportThemselves() throws IOException {
        Path jar = BundledLibraries.paths(System.getProperty("java.class.path")).stream()
                .filter(path -> path.getFileName().toString().startsWith(RATIS))
                .findFirst()
                .orElseThrow();
        JsonNode bom =
                new JsonMapper().readTree("""
                {"components": [{"bom-ref": "ratis", "name": "%s", "version": "%s"}],
                 "dependencies": [{"ref": "ratis", "dependsOn": []}]}
                """.formatted(RATIS, jar.getParent().getFileName()));

        BundledLibraries.addTo(bom, List.of(jar));

        String netty = Version.identify().values().iterator().next().artifactVersion();
        String grpc = GrpcUtil.getGrpcBuildVersion().getImplementationVersion();
        assertThat(bom.findValuesAsString("purl"))
                .contains(
                        "pkg:maven/io.netty/netty-codec-http2@" + netty + "?type=jar",
                        "pkg:maven/io.grpc/grpc-netty@" + grpc + "?type=jar")
                .anyMatch(purl -> purl.contains("/protobuf-java@"))
                .as("Ratis depends on these, but leaves them out")
                .noneMatch(purl -> purl.contains("/slf4j-api@") || purl.contains("/netty-codec-socks@"))
                .doesNotHaveDuplicates();
        List<String> references = bom.findValuesAsString("bom-ref");
        assertThat(bom.findValuesAsString("ref")).isEqualTo(references);
        assertThat(bom.at("/dependencies/0/dependsOn"))
                .map(JsonNode::asString)
                .isEqualTo(references.subList(1, references.size()));
    }
}
