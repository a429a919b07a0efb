package org.skep.runtime.docker.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.ResourceLimits;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskFile;
import org.skep.runtime.docker.client.EngineSettingsReader;

class ResolverFilesTest {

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

    @Test
    void hostNameResolvesOnlyToAddressesThatPeersReach() {
        NetworkConnection ingress = new NetworkConnection("0-ingress", List.of(), List.of("10.60.0.5/16"), true);
        files().beforeCreation(task(container(), List.of(ingress)), hostConfig);
        assertThat(hostConfig).isEmpty();

        TaskDescription task =
                task(container(), List.of(ingress, new NetworkConnection("front", List.of(), List.of("10.0.1.7/24"))));
        files().beforeCreation(task, hostConfig);
        files().beforeStart(task, task.id(), "0123456789abcdef");

        assertThat(mountedFile()).content().endsWith("ip6-allrouters\n10.0.1.7\t0123456789ab\n");
        files().delete(task.id());
        assertThat(mountedFile()).doesNotExist();
    }

    private static ContainerConfig.Builder container(String... options) {
        return ContainerConfig.of("web")
                .names(new NameResolution(List.of(), List.of("10.0.1.1"), List.of(), List.of(options)));
    }

    private void apply(ContainerConfig.Builder container) {
        files().beforeCreation(task(container, List.of()), hostConfig);
    }

    private ResolverFiles files() {
        return new ResolverFiles(
                Optional.of(root), new EngineSettingsReader(root), root.resolve("containers"), owner -> owner);
    }

    private static TaskDescription task(ContainerConfig.Builder container, List<NetworkConnection> networks) {
        return new TaskDescription(
                "task",
                "web.1",
                "service",
                "web",
                "node",
                container.build(),
                ResourceLimits.NONE,
                List.of(),
                networks,
                Map.of());
    }

    private Path mountedFile() {
        return Path.of(hostConfig.at("/Mounts/0/Source").asText());
    }

    private void write(String file, String content) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), content);
    }

    @Test
    void engineSplitsOnlyItsDnsFlagAtCommas() throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("run")).resolve("docker.pid"), "7");
        Files.writeString(
                Files.createDirectories(root.resolve("proc/7")).resolve("cmdline"),
                String.join("\0", "dockerd", "--dns=192.0.2.1, 192.0.2.2", "--dns", "192.0.2.3", "--label=a=b,c"));

        EngineSettingsReader settings = new EngineSettingsReader(root);

        assertThat(settings.values("dns")).containsExactly("192.0.2.1", "192.0.2.2", "192.0.2.3");
        assertThat(settings.values("label")).containsExactly("a=b,c");
    }
}
