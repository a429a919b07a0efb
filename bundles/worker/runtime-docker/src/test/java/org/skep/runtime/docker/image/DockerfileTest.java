package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerfileTest {

    private static final String STAGES = """
            ARG VERSION=3.12
            ARG BASE="python:${VERSION}${SUFFIX:--slim}"
            FROM $BASE AS Plain
            RUN echo "a <<b"
            FROM scratch AS unused
            COPY --from=never / /
            from --platform=linux/amd64 plain as final
            # A comment
            RUN \\
              # Another comment
              --mount=type=bind,from=tools:1,target=/t true
            COPY --from=nginx /a /b
            RUN python <<EOF
            from os import path
            EOF
            """;

    @Test
    void findsTheImagesThatTheTargetNeeds() {
        assertThat(new Dockerfile(STAGES, "", Map.of()).images())
                .containsExactly("nginx", "python:3.12-slim", "tools:1");
        assertThat(new Dockerfile(STAGES, "plain", Map.of("VERSION", "3.13")).images())
                .containsExactly("python:3.13-slim");
        assertThat(new Dockerfile(STAGES, "", Map.of()).hasUnknownInput()).isFalse();
    }

    @Test
    void findsBuildKitFeaturesOnContinuationLinesUpToTheTarget() {
        assertThat(new Dockerfile(STAGES, "", Map.of()).findBuildKitFeature()).hasValue("9: --mount");
        assertThat(new Dockerfile("FROM a\nRUN <<EOF\ntrue\nEOF", "", Map.of()).findBuildKitFeature())
                .hasValue("2: <<EOF");
        assertThat(new Dockerfile("FROM a AS a\nFROM b\nCOPY --link x y", "a", Map.of()).findBuildKitFeature())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"FROM a\nADD https://example.com/x /", "FROM a\nADD --chmod=644 $URL /", "FROM ${A%%.*}"})
    void reportsInputsThatCannotBeRead(String text) {
        assertThat(new Dockerfile(text, "", Map.of()).hasUnknownInput()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FROM hr\nFROM a",
                "FROM a\nRUN cat << EOF\nFROM a AS hr\nEOF\nFROM hr",
                "FROM a\nCOPY --from=hr / / \\",
                "FROM a\nCOPY\\\n --from=hr / /",
                "FROM a\nCOPY --exclude=\"x y\" --from=hr / /",
                "FROM a\nRUN echo \"a <<EOF\"\nCOPY --from=hr / /\nRUN <<EOF\n# syntax = proto3\nEOF",
                "FROM a\nLABEL x <<EOF\nCOPY --from=hr / /\nRUN <<EOF\n  EOF\nFROM text\nEOF",
                "FROM a\n# escape=`\nCOPY \\\n--from=hr / /",
                "ARG I=\nFROM ${I-x}hr\nFROM ${I+a}",
                "ARG I=hr\nARG D=\"default is I=a\"\nFROM ${I:?required}\nFROM a",
                "FROM a AS b\nONBUILD COPY --from=hr / /\nFROM b",
                "FROM a\nCOPY --from='hr' / /",
                "# syntax=docker/dockerfile:1\nFROM a\nRUN --mount=\"FROM=hr\",target=/x true"
            })
    void findsTheImagesOfAllStagesAndTriggers(String text) {
        assertThat(Dockerfile.allImages(text, Map.of())).hasValue(Set.of("a", "hr"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ARG I=hr.x\nFROM ${I%.x}",
                "FROM h\\r",
                "# syntax=example.test/own\nFROM a",
                "{}",
                "ARG I='$X'\nFROM a${I:+b}"
            })
    void doesNotGuessImages(String text) {
        assertThat(Dockerfile.allImages(text, Map.of())).isEmpty();
    }
}
