package org.skep.api.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SwarmImageNameTest {

    private static final String DIGEST = "sha256:" + "a".repeat(64);

    @Test
    void addsTheHostAndTheDefaultTag() {
        assertThat(SwarmImageName.parse("team/app")).hasToString("skep.internal/team/app:latest");
        assertThat(SwarmImageName.parse("app@" + DIGEST)).isEqualTo(new SwarmImageName("app", "", DIGEST));
        assertThat(SwarmImageName.parse("skep.internal/app:1@" + DIGEST).reference())
                .isEqualTo(DIGEST);
    }

    @Test
    void ignoresImagesOfOtherRegistries() {
        assertThat(SwarmImageName.of("app:1")).isEmpty();
        assertThat(SwarmImageName.of("skep.internal.example.com/app")).isEmpty();
        assertThat(SwarmImageName.of("skep.internal/app:1")).contains(new SwarmImageName("app", "1", ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "App", "app:", "a/../b", "app:a b", "app@sha256:12", "app:1?x=y"})
    void rejectsInvalidNames(String name) {
        assertThatThrownBy(() -> SwarmImageName.parse(name)).hasMessageContaining("not a valid name");
    }
}
