package org.skep.backups.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.backups.SampleServices.service;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.SkepException;
import org.skep.backups.SampleServices;
import org.skep.backups.SimulatedSwarm;
import org.skep.backups.repository.BackupContent;
import org.skep.backups.repository.Target;
import org.skep.command.support.progress.WaitLoop;
import org.skep.control.Backups;
import org.skep.control.Control;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeLeader;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.StubControl;
import org.skep.images.ImageBackups;
import org.skep.protocol.NodeSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.StackChangeList;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.shell.commands.testing.FakeFeatures;
import org.skep.store.View;

@Timeout(120)
class StackRestoreTest {

    private final SimulatedSwarm swarm = SimulatedSwarm.create();
    private final FakeSession session = new FakeSession();
    private WaitLoop.Pause<Duration> whileWaiting = swarm::advance;
    private String node;
    private BackupContent backup;
    private boolean damagedSnapshot;

    @BeforeEach
    void join() throws InterruptedException {
        node = swarm.join("host1");
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private void backUpAndChangeTheStack() throws InterruptedException {
        swarm.deploy(service("db", "app:1", "rows"));
        swarm.agents.write(node, "rows", "saved");
        backup = swarm.backUp();
        swarm.agents.write(node, "rows", "newer");
        swarm.deploy(service("db", "app:2", "rows"), service("added", "app:2"));
    }

    private String restore(String... arguments) {
        FakeLeader leader = new FakeLeader()
                .on(
                        ControlGrpc.getRestoreObjectsMethod(),
                        request -> StackChangeList.newBuilder()
                                .addAllChanges(swarm.backups.restore(request))
                                .build());
        Control control = new StubControl(leader) {
            @Override
            public Backups backups() {
                return new Backups(leader(), swarm::now);
            }
        };
        StackRestore command = new StackRestore(
                swarm.plugin,
                swarm.manager,
                control,
                FakeTarget::new,
                swarm.agents.queries(),
                new FakeFeatures(new NoStoredImages()),
                new Poller(swarm::now, whileWaiting));
        return CommandRunner.print(CommandRunner.run(command, session, arguments));
    }

    private void assertRefusedWithoutChange(String code, String message, String... arguments) {
        long index = swarm.view().index();
        assertRefused(code, message, () -> restore(arguments));
        assertThat(swarm.view().index()).isEqualTo(index);
    }

    @Test
    void returnsServicesAndDataToTheBackup() throws InterruptedException {
        backUpAndChangeTheStack();
        session.typing("y");

        assertThat(restore("app")).startsWith("Stack app is restored to backup 0123abcd");
        assertThat(session.stderr()).contains("volume rows: restored", "service db: running");
        assertThat(swarm.runningImages("db")).containsExactly("app:1");
        assertThat(swarm.runningData("db")).containsExactly("saved");
        assertThat(swarm.view().services().named("added")).isEmpty();
    }

    @Test
    void servicesReturnToTheRevisionOfTheirOldTasks() throws InterruptedException {
        SampleServices.deployUnfinishedUpdates(swarm);
        backup = swarm.backUp();
        assertThat(restore("--dry-run", "app")).contains("service crash: rolled back");

        restore("-f", "app");
        assertThat(SampleServices.UNFINISHED)
                .allSatisfy(name -> assertThat(swarm.runningImages(name)).containsExactly("app:1"));
        assertThat(swarm.stacks.history("app").get(0).getRollbackTo()).isEqualTo(1);
    }

    @Test
    void detachedRestoreContinuesWithoutTheCommand() throws InterruptedException {
        backUpAndChangeTheStack();
        restore("-f", "-d", "app");
        assertThat(swarm.agents.downloads).hasValue(0);

        swarm.settle();
        assertThat(swarm.runningData("db")).containsExactly("saved");
    }

    @Test
    void dryRunOnlyShowsThePlan() throws InterruptedException {
        backUpAndChangeTheStack();
        long index = swarm.view().index();

        assertThat(restore("--dry-run", "app"))
                .contains("added", "volume rows: 100B", "OVERWRITES the data on node host1");
        assertThat(swarm.view().index()).isEqualTo(index);
    }

    @Test
    void refusedRestoreChangesNothing() throws InterruptedException {
        backUpAndChangeTheStack();
        assertRefusedWithoutChange("CANCELLED", "cancelled", "app");
        assertRefusedWithoutChange("NOT_FOUND", "has no stack other", "-f", "other");
        assertRefusedWithoutChange("NOT_FOUND", "no such backup target", "-f", "--target=other", "app");

        damagedSnapshot = true;
        assertRefusedWithoutChange("BACKUP_FAILED", "cannot read the snapshot of volume rows", "-f", "app");

        swarm.agents.freeBytes = 99;
        assertRefusedWithoutChange("NO_SPACE", "too little free space", "-f", "app");

        swarm.changeNode(node, changed -> changed.getSpecBuilder().setAvailability(NodeSpec.Availability.PAUSE));
        assertRefusedWithoutChange("VOLUME_UNCHANGED", "no active node", "-f", "app");
    }

    @Test
    void failsAndKeepsTheDataIfDownloadsFail() throws InterruptedException {
        backUpAndChangeTheStack();
        swarm.agents.failDownloads = true;
        assertRefused("RESTORE_INCOMPLETE", "the download failed", () -> restore("-f", "app"));
        assertThat(swarm.agents.read(node, "rows")).isEqualTo("newer");
        assertThat(swarm.runningImages("db")).doesNotContain("app:1");

        swarm.agents.failDownloads = false;
        restore("-f", "app");
        assertThat(swarm.runningData("db")).containsExactly("saved");
    }

    @Test
    void failsIfAServiceChangesDuringTheRestore() throws InterruptedException {
        backUpAndChangeTheStack();
        whileWaiting = interval -> swarm.deploy(service("db", "app:3", "rows"));

        assertRefused("RESTORE_INCOMPLETE", "service db was changed", () -> restore("-f", "app"));
    }

    /** A target that has only the test's backup, and does not run restic. */
    private final class FakeTarget extends Target {

        FakeTarget(StoredBackupTarget stored) {
            super(Path.of("unused"), stored);
        }

        @Override
        public List<VolumeSnapshot> backups() {
            return List.of();
        }

        @Override
        public BackupContent open(List<VolumeSnapshot> backups, String prefix) {
            return backup;
        }

        @Override
        public void checkSnapshot(String volume, String snapshot) {
            if (damagedSnapshot) {
                throw SkepException.state("BACKUP_FAILED", "a file is missing", "");
            }
        }
    }

    private static final class NoStoredImages implements ImageBackups {

        @Override
        public Set<String> missingBlobs(View state, List<ServiceSpec> services) {
            return Set.of();
        }

        @Override
        public ImageBackups.Selection select(View state) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(View state, List<ServiceSpec> services, Path blobs) {
            throw new UnsupportedOperationException();
        }
    }
}
