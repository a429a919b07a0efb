package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalImageTagsTest {

    @Test
    void listsOnlyImagesWithoutARegistry(@TempDir Path directory) throws IOException {
        JsonNode images = new ObjectMapper().readTree("""
                [{"Id": "sha256:1", "RepoTags": ["built:1"], "RepoDigests": null},
                 {"Id": "sha256:2", "RepoTags": ["pulled:1"], "RepoDigests": ["pulled@sha256:9"]},
                 {"Id": "sha256:3", "RepoTags": ["containerd:1"], "RepoDigests": ["containerd@sha256:3"]},
                 {"Id": "sha256:4", "RepoTags": ["<none>:<none>", "skep.internal/app:1"], "RepoDigests": []}]
                """);

        PulledImages pulled = new PulledImages(directory);
        assertThat(LocalImageTags.of(images, Optional.of(pulled))).containsExactlyInAnyOrder("built:1", "containerd:1");

        pulled.add("sha256:3", "containerd:1");
        assertThat(LocalImageTags.of(images, Optional.of(pulled))).containsExactly("built:1");
    }
}
