package org.skep.agent.task;

import java.nio.file.Path;
import java.util.Optional;
import org.skep.agent.state.TaskRecord;
import org.skep.agent.support.DriverRegistry;
import org.skep.agent.volume.NodeVolumes;
import org.skep.api.SkepException;
import org.skep.api.runtime.PathIdentity;
import org.skep.api.runtime.PathStatus;
import org.skep.protocol.BindMounts;
import org.skep.protocol.Driver;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.ShellWords;
import org.skep.protocol.volume.ExpectedDirectory;
import org.skep.protocol.volume.HostPathState;
import org.skep.protocol.volume.SourceDirectory;
import org.skep.protocol.volume.VolumeData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a task's sources have not disappeared, and adds their directories to the task's status. */
record SourceInspector(DriverRegistry drivers, NodeVolumes volumes) {
    private static final Logger LOG = LoggerFactory.getLogger(SourceInspector.class);

    private record Found(String name, HostPathState state, SourceDirectory directory) {}

    /**
     * Call this after the task's volumes are mounted, and before the runtime can create a missing source.
     *
     * @throws SkepException {@code SOURCE_MISSING} if the task would start without its data
     */
    void check(TaskRecord record) throws InterruptedException {
        for (ExpectedDirectory expected : record.task().getExpectedDirectoriesList()) {
            if (!expected.getNestedPath().isEmpty()) {
                Found nested = inspectPath(expected.getNestedPath());
                if (HostPaths.isUnmounted(expected.getDirectory(), nested.directory())) {
                    requirePresent(nested, expected.getDirectory());
                }
            }
        }
        for (Mount mount : record.task().getSpec().getContainer().getMountsList()) {
            Optional<Found> found = inspect(record, mount);
            for (ExpectedDirectory expected : record.task().getExpectedDirectoriesList()) {
                if (found.isPresent() && expected.getTarget().equals(mount.getTarget())) {
                    requirePresent(found.get(), expected.getDirectory());
                }
            }
            found.ifPresent(source -> store(record, mount, source));
        }
    }

    /** Adds the directories that the start has created, or that an earlier version has not reported. */
    void addMissing(TaskRecord record) throws InterruptedException {
        for (Mount mount : record.task().getSpec().getContainer().getMountsList()) {
            try {
                // The engine sets the time of an empty volume when it copies the image's directory.
                SourceDirectory known = record.status().getDirectoriesMap().get(mount.getTarget());
                if (known == null || known.hasEmptySince()) {
                    inspect(record, mount).ifPresent(source -> store(record, mount, source));
                }
            } catch (SkepException e) {
                // The error must not end a task that runs. The next task reports the directory.
                LOG.debug("cannot inspect the source of {}", mount.getTarget(), e);
            }
        }
    }

    private static void requirePresent(Found found, SourceDirectory expected) {
        boolean lacksNetwork = expected.getNetwork() && !found.directory().getNetwork();
        if (lacksNetwork || HostPaths.hasDisappeared(expected, found.state(), found.directory())) {
            throw SkepException.state(
                    "SOURCE_MISSING",
                    "the data of " + (found.name().startsWith("/") ? "bind mount " : "volume ") + found.name()
                            + (lacksNetwork ? " is not on a network file system" : " has disappeared")
                            + " on this node",
                    HostPaths.disappearanceAdvice(ShellWords.quote(found.name()), expected, found.directory()));
        }
    }

    private static void store(TaskRecord record, Mount mount, Found source) {
        if (source.state() != HostPathState.PATH_MISSING) {
            record.update(builder -> {
                builder.getTaskBuilder().getStatusBuilder().putDirectories(mount.getTarget(), source.directory());
                return builder;
            });
        }
    }

    private Found inspectPath(String path) throws InterruptedException {
        return new Found(path, volumes.describe(Path.of(path)), volumes.directoryOfPath(Path.of(path)));
    }

    /** Returns empty for a mount that is not a source. */
    private Optional<Found> inspect(TaskRecord record, Mount mount) throws InterruptedException {
        Driver driver = mount.getVolumeOptions().getDriverConfig();
        String name = mount.getSource();
        Optional<String> hostPath = (mount.getType() == Mount.Type.BIND ? Optional.of(name) : HostPaths.device(driver))
                .filter(path -> path.startsWith("/") && !BindMounts.isSystemPath(path));
        if (hostPath.isPresent()) {
            return Optional.of(inspectPath(hostPath.get()));
        }
        if (mount.getType() != Mount.Type.VOLUME || name.isEmpty()) {
            return Optional.empty();
        }
        if (VolumeLocations.isTracked(driver)) {
            VolumeData data = volumes.describe(name);
            return Optional.of(new Found(name, VolumeLocations.state(data), NodeVolumes.directoryOf(data)));
        }
        return Optional.ofNullable(record.content().getVolumePathsMap().get(mount.getTarget()))
                .filter(path ->
                        path.startsWith("/") && drivers.localDataDriverNames().contains(driver.getName()))
                .map(Path::of)
                .map(path -> new Found(
                        name, NodeVolumes.state(PathStatus.of(path)), NodeVolumes.directory(PathIdentity.of(path))));
    }
}
