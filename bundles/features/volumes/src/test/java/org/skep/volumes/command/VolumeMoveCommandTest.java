package org.skep.volumes.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.protocol.Annotations;
import org.skep.protocol.Times;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeSpec;
import org.skep.protocol.volume.VolumeData;
import org.skep.protocol.volume.VolumeLocation;
import org.skep.protocol.volume.VolumeMove;

class VolumeMoveCommandTest {

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();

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
    void reportsFailedMove() {
        givenData(volume -> volume.setMove(VolumeMove.newBuilder()
                .setPhase(VolumeMove.Phase.FAILED)
                .setError("node beta: rsync is not installed")));

        assertThatThrownBy(() -> CommandRunner.run(new VolumeMoveCommand(control), session, "data", "--to", "beta"))
                .hasMessage("cannot move volume data to beta: node beta: rsync is not installed");
    }

    @Test
    void namesTheDataThatDoesNotMove() {
        givenData(volume -> volume);
        control.movePlan.add("db leaves the data of the anonymous volume at /cache on the node");

        CommandRunner.run(new VolumeMoveCommand(control), session, "-d", "data", "--to", "beta");

        assertThat(session.stderr()).contains("the anonymous volume at /cache");
    }
}
