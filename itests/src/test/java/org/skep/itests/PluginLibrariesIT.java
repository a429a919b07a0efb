package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that plug-ins can use ordinary libraries, and that their libraries do not affect Skep. */
class PluginLibrariesIT {

    private static SkepNode node;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        node = SkepNode.started("plugin-libraries");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /** The component waits for the leadership, so another bundle's thread activates the component. */
    @Test
    void pluginRunsWithItsOwnContextClassLoader() {
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Probe" init="1" immediate="true">
                  <property name="osgi.ds.satisfying.condition.target" value="(osgi.condition.id=skep.leader)"/>
                  <service><provide interface="org.skep.api.swarm.Controller"/></service>
                  <reference name="node" interface="org.skep.api.node.NodeConfig" parameter="0"/>
                  <implementation class="%s"/>
                </scr:component>
                """.formatted(ContextProbe.class.getName());
        String jar = new ComponentJar("probe", 1, "org.skep.api.node,org.skep.api.swarm", ContextProbe.class, component)
                .write(directory.resolve("probe.jar"));
        node.skep("bundle", "install", jar).expectSuccess();
        Path calls = node.stateDir().resolve("context");
        assertThat(calls).doesNotExist();

        node.init();

        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(calls.toFile().list())
                        .containsExactlyInAnyOrder("constructor", "controller", "callback"));
    }

    /** dnsjava imports these packages optionally. */
    @Test
    void bundlesOfSkepDoNotWireToAPlugin() throws IOException {
        String library = writeBundle(
                "jna", "Export-Package", "com.sun.jna;version=5.14,com.sun.jna.platform.win32;version=5.14");
        node.skep("bundle", "install", library).expectSuccess();
        node.stop();
        node.start();

        assertThat(node.skep("bundle", "update", "--dry-run", "jna", library).expectSuccess())
                .contains("nothing else restarts");
        assertThat(node.skep("bundle", "install", writeBundle("patch", "Fragment-Host", "org.skep.shell"))
                        .expect(1)
                        .err())
                .contains("patch");
    }

    private String writeBundle(String name, String header, String value) throws IOException {
        Manifest manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Bundle-ManifestVersion", "2", "Bundle-SymbolicName", name, header, value)
                .forEach(manifest.getMainAttributes()::putValue);
        Path jar = directory.resolve(name + ".jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar.toString();
    }
}
