package org.skep.shell.commands.completion;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.command.support.completion.NetworkNames;
import org.skep.control.Control;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.Fakes;
import org.skep.protocol.TaskState;
import org.skep.protocol.extension.ExtensionStatus;
import org.skep.protocol.extension.SettingStatus;
import org.skep.shell.commands.plugin.PluginSet;
import org.skep.shell.commands.service.ServiceCreate;

class CompletionTest {

    private final FakeControl control = new FakeControl();

    @Test
    void completesObjectNames() {
        var web = Fakes.service("web", 1);
        control.services.add(web);
        control.services.add(Fakes.service("api", 1));
        control.nodes.add(Fakes.node());
        control.tasks.add(Fakes.task(web, 1, 1, TaskState.RUNNING));
        assertThat(new ServiceNames(control)).containsExactly("api", "web");
        assertThat(new NetworkDrivers(control)).containsExactly("bridge", "host");
        assertThat(new VolumeDrivers(control)).containsExactly("local");
        assertThat(new TaskCandidates(control)).containsExactly("web.1.task1x1aaaaaaaaaaaaaaaaaa");
        assertThat(new LogSources(control)).contains("web", "task1x1aaaaaaaaaaaaaaaaaa");
    }

    @Test
    void completesOnlyWhatFits() {
        control.nodes.add(Fakes.node());
        control.nodes.add(Fakes.node("node2aaaaaaaaaaaaaaaaaaaa", "host2", false));

        assertThat(new WorkerNames(control)).containsExactly("host2");
        assertThat(new ManagerNames(control)).containsExactly("host1");
    }

    @Test
    void completesNothingOutsideSwarm() {
        Control outside = (Control)
                Proxy.newProxyInstance(Control.class.getClassLoader(), new Class<?>[] {Control.class}, (p, m, a) -> {
                    throw SkepException.state("NOT_A_MANAGER", "this node is not a swarm manager", "");
                });
        assertThat(new ServiceNames(outside)).isEmpty();
        assertThat(new NetworkNames(outside)).isEmpty();
    }

    @Test
    void completesFlagValues() {
        var create = CommandRunner.commandLine(new ServiceCreate(control, List::of, new StrategyNames()))
                .getCommandSpec();
        assertThat(create.findOption("--restart-condition").completionCandidates())
                .containsExactly("none", "on-failure", "any");
        assertThat(create.findOption("--mode").completionCandidates())
                .containsExactly("replicated", "global", "replicated-job", "global-job");
        assertThat(create.findOption("--network").completionCandidates()).isEmpty();
    }

    @Test
    void completesSettingsOfTheTypedPlugin() {
        control.plugins.statuses.put(
                "alerts",
                ExtensionStatus.newBuilder()
                        .addSettings(SettingStatus.newBuilder().setName("disk"))
                        .build());
        PluginSet command = new PluginSet(control);
        var spec = CommandRunner.commandLine(command).getCommandSpec();

        assertThat(command.valuesOf(spec.positionalParameters().get(1), List.of("alerts")))
                .containsExactly("disk=");
        assertThat(command.valuesOf(spec.findOption("--reset"), List.of("alerts")))
                .containsExactly("disk");
        assertThat(command.valuesOf(spec.findOption("--reset"), List.of("other")))
                .isEmpty();
    }
}
