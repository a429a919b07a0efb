package org.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Eventually.eventually;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.daemon.SwarmBundles;
import org.skep.protocol.AssignmentsMessage;
import org.skep.protocol.file.FileReference;
import org.skep.protocol.plugin.HostPlugin;
import org.skep.protocol.plugin.PluginList;
import org.skep.protocol.plugin.SwarmPlugin;
import org.skep.rpc.Download;

/** Tests the installation of the swarm's plug-ins on a worker. */
class WorkerPluginsTest extends WorkerTestBase {

    private final Bundles bundles = new Bundles();

    private static final class Bundles implements SwarmBundles {

        @Override
        public Map<String, String> disable(Map<String, String> names) {
            return Map.of();
        }

        @Override
        public Map<String, String> enableExcept(Set<String> bundles) {
            return Map.of();
        }

        final Map<String, State> present = new ConcurrentHashMap<>();
        final Semaphore start = new Semaphore(1);
        volatile String refusal = "";

        @Override
        public Description check(String file, byte[] jar) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Map<String, State> present() {
            return present;
        }

        @Override
        public void install(String digest, byte[] jar) throws InterruptedException {
            start.acquire();
            start.release();
            if (!refusal.isEmpty()) {
                throw SkepException.state("REFUSED", refusal, "");
            }
            present.put(new String(jar).replaceAll(" .*", ""), new State(digest, ""));
        }

        @Override
        public Set<String> dependents(String name) {
            return Map.of("lib", Set.of("driver"), "driver", Set.of("tool")).getOrDefault(name, Set.of());
        }

        @Override
        public void remove(String name) {
            present.remove(name);
        }
    }

    /** Creates a plug-in whose jar contains its name and version. */
    private SwarmPlugin plugin(String name, String version) {
        byte[] jar = (name + " " + version).getBytes();
        FileReference file = Download.reference(jar);
        manager.files.put(file.getDigest(), ByteString.copyFrom(jar));
        return SwarmPlugin.newBuilder()
                .setId(name + "-id")
                .setBundle(name)
                .setFile(file)
                .build();
    }

    private void assignPlugins(SwarmPlugin... plugins) {
        eventually("there is a session", manager::connected);
        manager.sendAssignments(AssignmentsMessage.newBuilder()
                .setType(AssignmentsMessage.Type.INCREMENTAL)
                .setPlugins(PluginList.newBuilder().addAllPlugins(List.of(plugins)))
                .build());
    }

    private List<HostPlugin> reportedPlugins() {
        return manager.descriptions.getLast().getPluginsList();
    }

    private static HostPlugin status(SwarmPlugin plugin, String problem) {
        return HostPlugin.newBuilder()
                .setId(plugin.getId())
                .setDigest(plugin.getFile().getDigest())
                .setProblem(problem)
                .build();
    }

    private void registerBundles() {
        loop.execute(() -> plugins.setBundles(Optional.of(bundles)));
    }

    @Test
    void installsExactlyTheAssignedPlugins() {
        SwarmPlugin a = plugin("a", "1");
        assignPlugins(a, plugin("b", "1"));
        registerBundles();
        eventually("both plug-ins are installed", () -> bundles.present.keySet().equals(Set.of("a", "b")));
        eventually(
                "the node reports its status",
                () -> reportedPlugins().size() == 2 && reportedPlugins().contains(status(a, "")));

        SwarmPlugin newer = plugin("a", "2");
        assignPlugins(newer);
        eventually(
                "one plug-in is updated and the other is removed",
                () -> bundles.present.equals(
                        Map.of("a", new SwarmBundles.State(newer.getFile().getDigest(), ""))));
        eventually("the node reports its status", () -> reportedPlugins().equals(List.of(status(newer, ""))));
    }

    @Test
    void previousVersionIsNotReportedWhileACancelledUpdateBlocks() throws InterruptedException {
        registerBundles();
        SwarmPlugin working = plugin("a", "1");
        assignPlugins(working);
        eventually("the plug-in runs", () -> reportedPlugins().equals(List.of(status(working, ""))));

        bundles.start.acquire();
        assignPlugins(plugin("a", "2"));
        eventually("the start blocks", bundles.start::hasQueuedThreads);
        assignPlugins(working);
        eventually(
                "no version is reported",
                () -> reportedPlugins().get(0).getDigest().isEmpty());

        bundles.start.release();
        eventually("the plug-in runs again", () -> reportedPlugins().equals(List.of(status(working, ""))));
    }

    @Test
    void reportsAndRetriesFailedInstall() {
        registerBundles();
        SwarmPlugin lost = plugin("lost", "1");
        manager.files.clear();
        SwarmPlugin damaged = plugin("damaged", "1");
        manager.files.replaceAll((digest, jar) -> ByteString.copyFromUtf8("DAMAGED 1"));
        SwarmPlugin refused = plugin("refused", "1");
        bundles.refusal = "it lacks a package";
        assignPlugins(lost, damaged, refused);

        eventually("the node reports its status", () -> reportedPlugins().size() == 3);
        assertThat(reportedPlugins().get(0)).isEqualTo(status(lost, "the manager has lost it"));
        assertThat(reportedPlugins().get(1).getProblem()).contains("does not match its size or digest");
        assertThat(reportedPlugins().get(2)).isEqualTo(status(refused, "it lacks a package"));

        bundles.refusal = "";
        loop.advance(Duration.ofSeconds(5));
        eventually("the plug-in is installed", () -> reportedPlugins().get(2).equals(status(refused, "")));
    }

    @Test
    void keepsPluginsWhenManagerSendsNoList() throws Exception {
        registerBundles();
        bundles.present.put("a", new SwarmBundles.State("digest", ""));
        manager.breakSession();
        eventually("there is another session", () -> {
            loop.advance(Duration.ofSeconds(10));
            return manager.connected();
        });
        manager.assign(task("t1"));
        await("t1", org.skep.protocol.TaskState.RUNNING);

        assertThat(bundles.present).containsKey("a");
    }

    @Test
    void dependentsAreNotReportedWhileTheirLibraryChanges() throws InterruptedException {
        registerBundles();
        SwarmPlugin driver = plugin("driver", "1");
        SwarmPlugin tool = plugin("tool", "1");
        SwarmPlugin other = plugin("other", "1");
        assignPlugins(driver, tool, other, plugin("lib", "1"));
        eventually("all plug-ins run", () -> runningIds().size() == 4);

        bundles.start.acquire();
        assignPlugins(driver, tool, other, plugin("lib", "2"));
        eventually("only the independent plug-in runs", () -> runningIds().equals(List.of("other-id")));

        bundles.start.release();
        eventually("all plug-ins run again", () -> runningIds().size() == 4);
    }

    private List<String> runningIds() {
        return reportedPlugins().stream()
                .filter(status -> !status.getDigest().isEmpty())
                .map(HostPlugin::getId)
                .toList();
    }
}
