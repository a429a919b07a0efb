package org.skep.control.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.control.server.ManagerFixture;
import org.skep.protocol.Cluster;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.SwarmPlugin;

class PluginOperationsTest {

    private final ManagerFixture manager = ManagerFixture.leading();
    private final PluginOperations plugins = new PluginOperations(manager.access);

    @BeforeEach
    void initSwarm() {
        manager.store.write(tx -> tx.create(
                Cluster.newBuilder().setId("cluster").setIngressGiven(true).build()));
    }

    private static SwarmPlugin jar(String name, String bundle, String version) {
        return SwarmPlugin.newBuilder()
                .setName(name)
                .setBundle(bundle)
                .setVersion(version)
                .setDescription("does\u001b[2J it")
                .setFile(FileReference.newBuilder().setDigest(bundle + version))
                .build();
    }

    private Cluster cluster() {
        return manager.store.view().cluster().orElseThrow();
    }

    @Test
    void aPluginIsInstalledUpdatedAndRemoved() {
        SwarmPlugin first = plugins.create(jar("scratch", "org.example.scratch", "1.0.0"));
        plugins.create(jar("other", "org.example.other", "1.0.0"));
        assertThat(first.getDescription()).isEqualTo("does [2J it");

        SwarmPlugin second = plugins.update(jar("", "org.example.scratch", "2.0.0").toBuilder()
                .setId(first.getId())
                .build());
        assertThat(second.getName()).isEqualTo("scratch");
        assertThat(second.getCreatedAt()).isEqualTo(first.getCreatedAt());
        assertThat(cluster().getPluginsList())
                .extracting(plugin -> plugin.getUpdate().getTarget().getVersion())
                .containsExactly("2.0.0", "");

        plugins.remove("scratch");
        plugins.remove(cluster().getPlugins(0).getId().substring(0, 5));
        assertThat(cluster().getPluginsList()).isEqualTo(List.of());
        assertThat(cluster().getIngressGiven()).isTrue();
    }

    @Test
    void rejectsInvalidPluginWithoutChanges() {
        String id =
                plugins.create(jar("scratch", "org.example.scratch", "1.0.0")).getId();
        Cluster before = cluster();

        assertRefused(
                "NAME_CONFLICT",
                "plugin scratch already exists",
                () -> plugins.create(jar("scratch", "org.example.other", "1.0.0")));
        assertRefused(
                "NAME_CONFLICT",
                "plugin scratch already provides the bundle org.example.scratch",
                () -> plugins.create(jar("mine", "org.example.scratch", "2.0.0")));
        assertRefused("INVALID_NAME", "a/b", () -> plugins.create(jar("a/b", "org.example.other", "1.0.0")));
        assertRefused(
                "BUNDLE_OTHER",
                "not org.example.other",
                () -> plugins.update(jar("", "org.example.other", "1.0.0").toBuilder()
                        .setId(id)
                        .build()));
        assertRefused("NOT_FOUND", "no such plugin: gone", () -> plugins.remove("gone"));
        assertRefused("NOT_FOUND", "no such plugin", () -> plugins.remove(""));

        assertThat(cluster()).isEqualTo(before);
    }
}
