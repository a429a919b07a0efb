package org.skep.shell.commands.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Mount;
import org.skep.protocol.Service;
import org.skep.protocol.TaskState;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.UpdateVolumeRequest;
import org.skep.protocol.control.VolumeRemoval;
import org.skep.protocol.volume.RelocatePolicy;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;

class VolumeCommandsTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

    @Test
    void createsListsInspectsAndRemoves() {
        assertThat(CommandRunner.print(CommandRunner.run(
                        new VolumeCreate(control),
                        session,
                        "-d",
                        "nfs",
                        "-o",
                        "server=h",
                        "-o",
                        "path=/x",
                        "--label",
                        "a=b",
                        "data")))
                .isEqualTo("data");
        CommandRunner.run(new VolumeCreate(control), session, "--name", "cache");
        assertThatThrownBy(() -> CommandRunner.run(new VolumeCreate(control), session, "--name", "a", "b"))
                .hasMessage("conflicting volume names a and b: specify only one");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeLs(control), session)))
                .isEqualTo("""
                        DRIVER  VOLUME NAME  NODES  SIZE  LAST BACKUP  STATUS
                        local   cache
                        nfs     data""");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeLs(control), session, "-q", "-f", "driver=nfs")))
                .isEqualTo("data");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeLs(control), session, "-qf", "name=^ca")))
                .isEqualTo("cache");
        Outcome.Objects inspected = (Outcome.Objects) CommandRunner.run(new VolumeInspect(control), session, "data");
        assertThat(inspected.objects().get(0))
                .containsEntry("Driver", "nfs")
                .containsEntry("Options", Map.of("server", "h", "path", "/x"))
                .containsEntry("Labels", Map.of("a", "b"));
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeRm(control), session, "-f", "data")))
                .isEqualTo("data");
    }

    @Test
    void promptsBeforeDeletingData() {
        CommandRunner.run(new VolumeCreate(control), session, "data");
        assertThatThrownBy(() -> CommandRunner.run(new VolumeRm(control), session.typing("n"), "data"))
                .hasMessage("volume rm has been cancelled");
        assertThat(control.volumes).hasSize(1);

        control.volumeLeftovers.add("node beta is down");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeRm(control), session.typing("y"), "data", "gone")))
                .isEqualTo("data\nError: no such volume: gone");
        assertThat(session.stderr())
                .contains(
                        "WARNING! This will delete the data of volume data on all nodes.",
                        "WARNING! Data of volume data may be left on a node: node beta is down");
        assertThat(control.volumes).isEmpty();
    }

    private void givenData(UnaryOperator<Volume.Builder> more) {
        control.volumes.add(more.apply(Volume.newBuilder()
                        .setId("v")
                        .setSpec(VolumeSpec.newBuilder()
                                .setAnnotations(Annotations.newBuilder().setName("data")))
                        .addLocations(VolumeLocation.newBuilder()
                                .setNodeId("n1")
                                .setHostname("alpha")
                                .setData(VolumeData.newBuilder()
                                        .setExists(true)
                                        .setExternal(true)
                                        .setSizeBytes(1_260_000)
                                        .setModifiedAt(
                                                Times.timestamp(Instant.now().minus(Duration.ofHours(3)))))))
                .build());
    }

    @Test
    void deletesEngineVolumesOnlyAfterAsking() {
        givenData(volume -> volume);
        CommandRunner.run(new VolumeRm(control), session, "--force", "data");
        assertThat(control.volumeRemovals.get(0).getExternalNodeIdsList()).isEmpty();
        assertThat(control.volumeRemovals.get(0).hasListed()).isFalse();

        givenData(volume -> volume);
        CommandRunner.run(new VolumeRm(control), session.typing("y"), "data");
        assertThat(session.stderr())
                .contains(
                        "data on alpha: 1.26MB, modified 3 hours ago, a volume of the Docker Engine that Skep did not create");
        assertThat(control.volumeRemovals.get(1).getExternalNodeIdsList()).containsExactly("n1");
        assertThat(control.volumeRemovals.get(1).getListed().getNodeIdsList()).containsExactly("n1");
    }

    @Test
    void listsNodesAndSize() {
        givenData(volume -> volume);

        assertThat(CommandRunner.print(CommandRunner.run(new VolumeLs(control), session)))
                .endsWith("data         alpha  1.26MB");
    }

    @Test
    void updatesPolicyAndRejectsBadFlags() {
        givenData(volume -> volume);

        CommandRunner.run(new VolumeUpdate(control), session, "data", "--relocate", "wait");

        assertThat(control.volumeUpdates)
                .extracting(UpdateVolumeRequest::getRelocate)
                .containsExactly(RelocatePolicy.WAIT);
        assertThatThrownBy(() -> CommandRunner.run(new VolumeUpdate(control), session, "data", "--relocate", "maybe"))
                .hasMessageContaining("maybe is not copy, wait, restore or empty");
        assertThatThrownBy(() -> CommandRunner.run(
                        new VolumeUpdate(control), session, "data", "--start-empty", "--use-node", "a"))
                .hasMessageContaining("conflicts");
    }

    @Test
    void listsDanglingVolumes() {
        for (String name : List.of("free", "ending", "used")) {
            CommandRunner.run(new VolumeCreate(control), session, name);
        }
        control.services.add(mounting("used"));
        control.tasks.add(Fakes.task(mounting("ending"), 1, 1, TaskState.RUNNING));
        control.tasks.add(Fakes.task(mounting("free"), 1, 1, TaskState.FAILED));
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeLs(control), session, "-qf", "dangling=true")))
                .isEqualTo("free");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumeLs(control), session, "-qf", "dangling=0")))
                .isEqualTo("ending\nused");
    }

    private static Service mounting(String volume) {
        Service.Builder service = Fakes.service("web", 1).toBuilder();
        service.getSpecBuilder()
                .getTaskBuilder()
                .getContainerBuilder()
                .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(volume));
        return service.build();
    }

    @Test
    void pruneListsRemovedVolumesDespiteFailure() {
        for (String name : List.of("first", "broken", "last")) {
            CommandRunner.run(new VolumeCreate(control), session, name);
        }
        control.brokenVolumes.add("broken");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumePrune(control), session, "-f", "--filter", "all=1")))
                .isEqualTo("Deleted Volumes:\nfirst\nlast\nError: the disk is broken");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new VolumePrune(control), session, "-f", "--filter", "all=false")))
                .isEmpty();
    }

    @Test
    void pruneStopsWhenLeaderIsLost() {
        for (String name : List.of("one", "two")) {
            CommandRunner.run(new VolumeCreate(control), session, name);
        }
        control.leaderless = true;
        assertThat(CommandRunner.print(CommandRunner.run(new VolumePrune(control), session, "-f", "--filter", "all=1")))
                .isEqualTo("Error: no leader");
    }

    @Test
    void pruneStopsOnInterrupt() {
        for (String name : List.of("first", "last")) {
            CommandRunner.run(new VolumeCreate(control), session, name);
        }
        control.leader.on(ControlGrpc.getRemoveVolumeMethod(), request -> {
            control.volumeRemovals.add(request);
            Thread.currentThread().interrupt();
            return VolumeRemoval.getDefaultInstance();
        });
        Outcome outcome = CommandRunner.run(new VolumePrune(control), session, "-af");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(CommandRunner.print(outcome)).startsWith("Error: interrupted while waiting for the leader");
        assertThat(control.volumeRemovals).hasSize(1);
    }

    @Test
    void prunesUnusedVolumes() {
        for (String name : List.of("kept", "used")) {
            CommandRunner.run(new VolumeCreate(control), session, name);
        }
        CommandRunner.run(new VolumeCreate(control), session, "--label", "com.docker.volume.anonymous=", "nameless");
        control.mountedVolumes.add("used");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumePrune(control), session, "-f")))
                .isEqualTo("Deleted Volumes:\nnameless");
        assertThat(CommandRunner.print(
                        CommandRunner.run(new VolumePrune(control), session, "-af", "--filter", "label=none")))
                .isEmpty();
        assertThatThrownBy(() -> CommandRunner.run(new VolumePrune(control), session.typing("n"), "-a"))
                .hasMessage("volume prune has been cancelled");
        assertThat(CommandRunner.print(CommandRunner.run(new VolumePrune(control), session.typing("y"), "-a")))
                .isEqualTo("Deleted Volumes:\nkept");
        assertThat(session.stderr()).contains("\n  kept: no data").doesNotContain("\n  used");
    }

    @Test
    void rejectsUnsupportedFlags() {
        assertThatThrownBy(() -> CommandRunner.run(new VolumeCreate(control), session, "--sharing", "all", "x"))
                .hasMessage("--sharing isn't supported yet");
    }
}
