package org.skep.runtime.docker.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.TaskFile;

class ResolverOptionsTest {

    @TempDir
    private Path root;

    private final ObjectNode hostConfig = JsonNodeFactory.instance.objectNode();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "etc/resolv.conf | search corp.test;options ndots:2;options rotate",
                "etc/docker/daemon.json | {\"dns-opts\": [\"ndots:2\", \"rotate\"], \"dns-search\": [\"corp.test\"]}",
                "proc/7/cmdline | dockerd~--dns-opt~ndots:2~--dns-opt=rotate~--dns-search~corp.test~"
            })
    void movesDefaultOptionsIntoTheContainer(String file, String content) throws IOException {
        write("run/docker.pid", "7");
        write(file, content.replace(';', '\n').replace('~', '\0'));

        apply(container());

        assertThat(hostConfig.path("DnsOptions")).hasToString("[\"attempts:2\"]");
        assertThat(mountedFile()).hasContent("nameserver 127.0.0.11\nsearch corp.test\noptions ndots:2 rotate");
        assertThat(Files.getPosixFilePermissions(mountedFile())).contains(PosixFilePermission.OTHERS_READ);
    }

    @Test
    void optionsOfTheTaskReplaceTheDefaults() throws IOException {
        write("etc/resolv.conf", "options ndots:2");

        apply(container("timeout:1"));
        assertThat(hostConfig).isEmpty();

        apply(container("ndots:1"));
        assertThat(mountedFile()).hasContent("nameserver 127.0.0.11\noptions ndots:1");
    }

    @Test
    void keepsTheFileOfTheTask() {
        apply(container("ndots:1").files(List.of(new TaskFile(root, "/etc/resolv.conf"))));

        assertThat(hostConfig).hasToString("{\"DnsOptions\":[\"attempts:2\"]}");
    }

    private static ContainerConfig.Builder container(String... options) {
        return ContainerConfig.of("web")
                .names(new NameResolution(List.of(), List.of("10.0.1.1"), List.of(), List.of(options)));
    }

    private void apply(ContainerConfig.Builder container) {
        new ResolverOptions(Optional.of(root), root.resolve("resolver")).apply(container.build(), hostConfig);
    }

    private Path mountedFile() {
        return Path.of(hostConfig.at("/Mounts/0/Source").asText());
    }

    private void write(String file, String content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content);
    }
}
