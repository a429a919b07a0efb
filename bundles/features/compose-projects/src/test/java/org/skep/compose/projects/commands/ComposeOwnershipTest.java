package org.skep.compose.projects.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.SkepException;
import org.skep.api.command.ShellCommand;
import org.skep.api.runtime.ContainerLabels;
import org.skep.control.Stacks;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.VolumeSpec;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.shell.commands.testing.FakeImages;

/** Tests that a {@code compose} command acts only on the project of its node, and on what its file names. */
class ComposeOwnershipTest {

    private static final InstantSource CLOCK = InstantSource.fixed(Fakes.NOW);
    private static final String HERE = "node.id==" + Fakes.NODE;
    private static final String ELSEWHERE = "node.id==other";
    private static final String STACK = "";

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    @BeforeEach
    void writeProject(@TempDir Path parent) throws IOException {
        control.nodes.add(Fakes.node());
        control.nodes.add(Fakes.node("other", "host2", false));
        Path directory = Files.createDirectory(parent.resolve("shop"));
        session.variable("SKEP_PWD", directory.toString());
        Files.writeString(directory.resolve("compose.yaml"), """
                services:
                  db: {image: db, volumes: ["data:/data"]}
                  tool: {image: db, profiles: [tools], volumes: ["backups:/backups"]}
                volumes: {data: {}, backups: {}, unused: {}}
                """);
    }

    @ParameterizedTest
    @CsvSource({"'', stack rm shop", "node.id==other, on node host2", "node.hostname==host2, on node host2"})
    void commandsRefuseAStackAndTheProjectOfAnotherNode(String constraint, String advice) {
        Service db = service("db", constraint, "shop_data");
        control.tasks.add(Fakes.task(db, 1, 1, TaskState.RUNNING));
        volume("shop_data", true);
        ComposeRun oneOff = new ComposeRun(control, List::of, List.of(new FakeImages()), new FakeFeatures(), CLOCK);

        for (Runnable command : List.<Runnable>of(
                () -> run(down(), "-v"),
                () -> run(down(), "--project-name", "shop", "--remove-orphans"),
                () -> run(up(), "-d"),
                () -> run(up(), "--dry-run"),
                () -> run(oneOff, "db"),
                () -> run(new ComposeStop(control, List.of(), CLOCK)),
                () -> run(new ComposeRm(control, CLOCK), "-f", "-s"),
                () -> run(new ComposePs(control, List.of(), CLOCK)))) {
            assertThatThrownBy(command::run)
                    .satisfies(e -> assertThat(((SkepException) e).line()).contains(advice));
        }

        assertThat(run(new ComposeLs(control), "-a")).doesNotContain("shop");
        assertThat(control.stacks.calls).isEmpty();
        assertThat(control.services).containsExactly(db);
        assertThat(control.volumes).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({HERE, "node.hostname==host1"})
    void downRemovesAProjectWhoseVolumesAnEarlierVersionCreated(String constraint) {
        service("db", constraint, "shop_data", "shop_db_shop");
        service("tool", constraint);
        volume("shop_data", false);
        volume("shop_db_shop", false);

        run(down(), "-v", "--profile", "tools");

        assertThat(control.stacks.calls).containsExactly("remove shop");
        assertThat(control.volumes).isEmpty();
    }

    @Test
    void downKeepsTheServicesAndVolumesThatTheFileDoesNotName() {
        service("db", HERE, "shop_data");
        service("wiki", HERE, "shop_pages");
        volume("shop_data", true);
        volume("shop_pages", true);

        run(down(), "-v");

        assertThat(control.stacks.calls).isEmpty();
        assertThat(control.services).extracting(Names::of).containsExactly("shop_wiki");
        assertThat(control.volumes).extracting(Names::of).containsExactly("shop_pages");
        assertThat(session.stderr()).contains("wiki", "--remove-orphans", "shop_pages");

        run(down(), "-v", "--remove-orphans");

        assertThat(control.stacks.calls).containsExactly("remove shop");
        assertThat(control.volumes).hasSize(1);
    }

    @Test
    void commandsWithoutServiceNamesChangeOnlyTheServicesOfTheFile() {
        service("db", HERE);
        Service wiki = service("wiki", HERE);

        run(new ComposeStop(control, List.of(), CLOCK));
        run(new ComposeKill(control, List.of(), CLOCK));
        run(new ComposeRm(control, CLOCK), "-f", "-s");

        assertThat(control.services).containsExactly(wiki);

        run(new ComposeRm(control, CLOCK), "-f", "-s", "--project-name", "shop");

        assertThat(control.services).isEmpty();
    }

    @Test
    void commandsLeaveTheServicesOfInactiveProfiles() {
        service("db", HERE);
        Service tool = service("tool", HERE);

        run(new ComposeRm(control, CLOCK), "-f", "-s");
        run(down(), "--remove-orphans");

        assertThat(control.services).containsExactly(tool);
        assertThat(control.stacks.calls).isEmpty();
        assertThat(session.stderr()).contains("shop_tool, whose profile is not active");

        run(new ComposeRm(control, CLOCK), "-f", "-s", "--profile", "tools");

        assertThat(control.services).isEmpty();
    }

    @Test
    void downDeletesOnlyTheVolumesThatTheSelectedServicesOfTheFileMount() {
        service("db", HERE, "shop_data");
        List.of("shop_data", "shop_backups", "shop_unused").forEach(name -> volume(name, true));

        run(down(), "-v");

        assertThat(control.volumes).extracting(Names::of).containsExactly("shop_backups", "shop_unused");

        run(down(), "-v", "--profile", "tools");

        assertThat(control.volumes).extracting(Names::of).containsExactly("shop_unused");
    }

    @Test
    void downKeepsAVolumeThatAnotherServiceMounts() {
        service("db", HERE, "shop_data");
        service("wiki", HERE, "shop_data");
        volume("shop_data", true);

        run(down(), "-v");

        assertThat(control.volumes).hasSize(1);
    }

    @Test
    void downKeepsTheVolumeOfARemovedStack() {
        volume("shop_data", false);

        assertThat(run(down(), "-v")).contains("volume rm shop_data");

        assertThat(control.volumes).hasSize(1);
    }

    @Test
    void servicesOfOthersInTheSameStackAreNoOrphans() {
        service("db", HERE);
        service("proxy", ELSEWHERE);
        service("agent", STACK);

        run(up(), "-d", "--remove-orphans");
        assertThat(control.stacks.deployed.getKeptServicesList()).contains("shop_proxy", "shop_agent");

        run(down(), "--project-name", "shop");
        assertThat(control.stacks.calls).doesNotContain("remove shop");
        assertThat(control.services).extracting(Names::of).containsExactly("shop_proxy", "shop_agent");
    }

    @Test
    void upDoesNotReplaceTheServiceOfAnotherNode() {
        service("wiki", HERE);
        service("db", ELSEWHERE);

        assertThatThrownBy(() -> run(up(), "-d")).hasMessageContaining("shop_db");
        assertThat(control.stacks.calls).isEmpty();
    }

    @Test
    void upWarnsAboutOrphansAndLabelsItsVolumes() {
        service("wiki", HERE);
        service("tool", HERE);

        run(up(), "-d");

        assertThat(session.stderr()).contains("wiki", "--remove-orphans").doesNotContain("tool");
        assertThat(control.stacks.deployed.getVolumes(0).getAnnotations().getLabelsMap())
                .containsEntry(ContainerLabels.PROJECT, "shop");
    }

    private String run(ShellCommand command, String... words) {
        return CommandRunner.print(CommandRunner.run(command, session, words));
    }

    private ComposeDown down() {
        return new ComposeDown(control, List.of(), CLOCK);
    }

    private ComposeUp up() {
        return new ComposeUp(control, List::of, List.of(new FakeImages()), new FakeFeatures(), List.of(), CLOCK);
    }

    private Service service(String key, String constraint, String... volumes) {
        Service.Builder service = Fakes.service("shop_" + key, 1).toBuilder();
        service.getSpecBuilder().getAnnotationsBuilder().putLabels(Stacks.LABEL, "shop");
        TaskSpec.Builder task = service.getSpecBuilder().getTaskBuilder();
        if (constraint.isEmpty()) {
            task.getPlacementBuilder().addConstraints(HERE);
        } else {
            task.getPlacementBuilder().addConstraints(constraint);
            task.getContainerBuilder()
                    .putLabels(ContainerLabels.PROJECT, "shop")
                    .putLabels("com.docker.compose.service", key);
        }
        for (String volume : volumes) {
            task.getContainerBuilder()
                    .addMountsBuilder()
                    .setType(Mount.Type.VOLUME)
                    .setSource(volume)
                    .setTarget("/" + volume.substring(volume.lastIndexOf('_') + 1));
        }
        control.services.add(service.build());
        return service.build();
    }

    private void volume(String name, boolean ofProject) {
        Annotations.Builder annotations = Annotations.newBuilder().setName(name).putLabels(Stacks.LABEL, "shop");
        if (ofProject) {
            annotations.putLabels(ContainerLabels.PROJECT, "shop");
        }
        control.leader()
                .call(leader -> leader.createVolume(
                        VolumeSpec.newBuilder().setAnnotations(annotations).build()));
    }
}
