package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageDirectoryTest {

    private static final String CONTAINERD_STORE = "io.containerd.snapshotter.v1";
    private static final String SYSTEM_SOCKET = "/run/containerd/containerd.sock";

    @TempDir
    Path directory;

    private Optional<String> configured = Optional.empty();

    private String find(String driver, String socket) throws IOException {
        String info = """
                {"DockerRootDir": "/data", "DriverStatus": [["driver-type", "%s"]], "Containerd": {"Address": "%s"}}
                """.formatted(driver, socket);
        return new ImageDirectory(configured, directory.resolve("config.toml")).find(new ObjectMapper().readTree(info));
    }

    @Test
    void usesTheDataDirectoryUnlessTheSystemContainerdHasTheImages() throws IOException {
        assertThat(find("overlay2", SYSTEM_SOCKET)).isEqualTo("/data");
        assertThat(find(CONTAINERD_STORE, "/var/run/docker/containerd/containerd.sock"))
                .isEqualTo("/data");
    }

    @Test
    void readsTheRootOfContainerd() throws IOException {
        Files.writeString(directory.resolve("config.toml"), "#root = \"/a\"\n[plugins.x]\n  root = \"/b\"\n");
        assertThat(find(CONTAINERD_STORE, SYSTEM_SOCKET)).isEqualTo("/var/lib/containerd");

        Files.writeString(directory.resolve("config.toml"), "version = 2\nroot = '/mnt/images' # moved\n");
        assertThat(find(CONTAINERD_STORE, SYSTEM_SOCKET)).isEqualTo("/mnt/images");
    }

    @Test
    void configuredDirectoryTakesPrecedence() throws IOException {
        configured = Optional.of("/srv/containerd");

        assertThat(find(CONTAINERD_STORE, SYSTEM_SOCKET)).isEqualTo("/srv/containerd");
    }
}
