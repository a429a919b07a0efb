package org.skep.shell.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Node;
import org.skep.protocol.stack.StackSpec;
import org.skep.shell.commands.testing.FakeFeatures;

class DefaultNetworkTest {

    private static final String ONE_SERVICE = "services: {web: {image: any}}\n";

    @TempDir
    Path directory;

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    private StackSpec deploy(String compose, String... runtimes) throws IOException {
        control.nodes.clear();
        for (String runtime : runtimes) {
            Node.Builder node = Node.newBuilder().setId(runtime);
            var engine = node.getDescriptionBuilder().getEngineBuilder();
            engine.addPluginsBuilder().setType("Runtime").setName(runtime);
            control.nodes.add(node.build());
        }
        session.variable("SKEP_PWD", directory.toString());
        Files.writeString(directory.resolve("compose.yaml"), compose);
        CommandRunner.run(
                new StackDeploy(control, List::of, new FakeFeatures(), List.of(), InstantSource.fixed(Fakes.NOW)),
                session,
                "-d --resolve-image never shop".split(" "));
        return control.stacks.deployed;
    }

    @Test
    void processRuntimeLeavesOutTheDefaultNetwork() throws IOException {
        StackSpec stack = deploy(ONE_SERVICE, "process");

        assertThat(stack.getNetworksList()).isEmpty();
        assertThat(stack.getServices(0).getTask().getNetworksList()).isEmpty();
        assertThat(session.stderr()).contains("warning: network shop_default is left out");
    }

    @Test
    void swarmWithContainersKeepsTheDefaultNetwork() throws IOException {
        assertThat(deploy(ONE_SERVICE, "process", "docker").getNetworksList()).hasSize(1);
    }

    @Test
    void defaultNetworkWithSettingsIsKept() throws IOException {
        StackSpec stack = deploy(ONE_SERVICE + "networks: {default: {internal: true}}\n", "process");

        assertThat(stack.getNetworksList()).hasSize(1);
    }
}
