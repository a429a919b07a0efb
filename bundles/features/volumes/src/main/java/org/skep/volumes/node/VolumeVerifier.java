package org.skep.volumes.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.skep.agent.request.VolumeDirectories;
import org.skep.agent.volume.NodeVolumes;
import org.skep.agent.volume.StagingDirectory;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.protocol.Ids;
import org.skep.protocol.Times;
import org.skep.protocol.reach.VolumeVerification;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.volumes.restic.ResticRepository;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs restore tests on this node. Each test has a directory in {@code restore-tests}, which is deleted last, so
 * that {@link #removeLeftovers} finds the test after a crash. With an engine, the copy is in an engine volume of the
 * same name, because the engine's disk is sized for volumes and also receives the container's files.
 */
final class VolumeVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(VolumeVerifier.class);

    private final String program;
    private final Path cache;
    private final Path tests;
    private final RuntimeDriver driver;
    private final String nodeId;
    private final Set<String> running = ConcurrentHashMap.newKeySet();

    VolumeVerifier(String program, Path stateDir, RuntimeDriver driver, String nodeId) {
        this.program = program;
        this.cache = ResticRepository.cache(stateDir);
        this.tests = stateDir.resolve("restore-tests").toAbsolutePath();
        this.driver = driver;
        this.nodeId = nodeId;
    }

    VolumeBackupStepResult handle(VolumeDirectories volumes, VolumeVerification request) {
        String name = "skep-restore-test-" + Ids.random();
        running.add(name);
        boolean interrupted = false;
        try {
            return verify(volumes, request, name);
        } catch (InterruptedException e) {
            interrupted = true;
            return VolumeBackupHandler.problem("BACKUP_INTERRUPTED", "the restore test was interrupted", "try again");
        } catch (SkepException e) {
            return VolumeBackupStepResult.newBuilder()
                    .setProblem(BackupProblems.of(e))
                    .build();
        } catch (IOException e) {
            return VolumeBackupHandler.problem(
                    "RESTORE_FAILED", "cannot restore a copy of the snapshot: " + IoReasons.of(e), "");
        } catch (RuntimeException e) {
            LOG.warn("the restore test of volume {} failed", request.getSourceVolume(), e);
            return VolumeBackupHandler.problem("RESTORE_FAILED", "internal error", "see the skepd log on that node");
        } finally {
            interrupted |= Thread.interrupted();
            // The engine may still complete an interrupted request to create the volume or the container.
            remove(name, interrupted && driver.volumes().isPresent());
            running.remove(name);
        }
    }

    private VolumeBackupStepResult verify(VolumeDirectories volumes, VolumeVerification request, String name)
            throws IOException, InterruptedException {
        if (request.hasCommand() && !driver.joinsNetworks()) {
            throw SkepException.state(
                    "VERIFY_UNSUPPORTED",
                    "cannot run the verify command: the node's runtime cannot isolate the command from the network and the live data",
                    "use a container engine, or remove the command with \"volume update --backup-verify ''\"");
        }
        ResticRepository repository =
                new ResticRepository(program, cache, request.getTarget(), request.getSourceVolume());
        long size = repository.restoredSize(request.getSnapshot());
        Path directory = Files.createDirectories(tests.resolve(name));
        DurableFile.syncDirectory(tests);
        Path scratch = driver.volumes().isPresent() ? volumes.createIfMissing(name) : directory;
        DiskReserve reserve = DiskReserve.of(scratch);
        reserve.requireRoomFor(size);
        StagingDirectory download = new StagingDirectory(scratch, scratch.resolve("copy"));
        download.reset("the snapshot", size);
        // restic's cache grows in the state directory.
        DiskReserve.guard(List.of(reserve, DiskReserve.of(tests)), () -> {
            repository.check();
            repository.restore(request.getSnapshot(), download.path());
            Path copy = download.restored();
            if (request.hasCommand()) {
                new VerifyContainer(driver, nodeId, name)
                        .run(request.getCommand(), copy, Times.duration(request.getCommandTimeout()));
            }
            return null;
        });
        return VolumeBackupStepResult.newBuilder()
                .setSnapshotId(request.getSnapshot())
                .setSizeBytes(size)
                .build();
    }

    /** Removes the containers and data of the tests that are not running. */
    void removeLeftovers() {
        String[] names = tests.toFile().list();
        for (String name : names == null ? new String[0] : names) {
            if (!running.contains(name)) {
                remove(name, false);
            }
        }
    }

    /** Whether a test is running, or has left files behind. */
    boolean hasTests() {
        String[] names = tests.toFile().list();
        return !running.isEmpty() || names != null && names.length > 0;
    }

    @SuppressWarnings("InterruptedInCatchBlock") // the flag is set again after the second attempt
    private void remove(String name, boolean repeatLater) {
        try {
            if (driver.joinsNetworks()) {
                new VerifyContainer(driver, nodeId, name).remove();
            }
            Optional<RuntimeVolumes> engine = driver.volumes();
            if (engine.isPresent()) {
                NodeVolumes.deleteScratch(engine.get(), name);
            }
            if (!repeatLater) {
                DirectoryTree.delete(tests.resolve(name));
            }
        } catch (InterruptedException e) {
            // Scratch data must not outlive a cancellation or a bundle stop that arrives during the removal.
            Thread.interrupted();
            remove(name, repeatLater);
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot remove {} yet: {}", name, e.toString());
        }
    }
}
