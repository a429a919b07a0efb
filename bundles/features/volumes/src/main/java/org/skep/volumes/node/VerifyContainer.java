package org.skep.volumes.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.skep.api.SkepException;
import org.skep.api.network.PredefinedNetworks;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.HealthCheck;
import org.skep.api.runtime.KernelSettings;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.LogFollower;
import org.skep.api.runtime.LogOptions;
import org.skep.api.runtime.LogSink;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.ResourceLimits;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeVolume;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;
import org.skep.api.runtime.TaskExit;
import org.skep.api.runtime.TaskMount;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.GoDuration;

/**
 * The container in which a verify command runs on a restored copy.
 *
 * @param name the name of the container, and of the engine's scratch volume that holds the copy
 */
record VerifyContainer(RuntimeDriver driver, String nodeId, String name) {

    private static final String FAILED = "VERIFY_COMMAND_FAILED";
    private static final int MAX_OUTPUT = 300;
    private static final LogOptions LAST_LINES = new LogOptions(false, 20, Instant.MIN, true, true);
    private static final long OUTPUT_TIMEOUT_SECONDS = 10;

    /** The engine's default driver may send the output elsewhere, or store it without a limit. */
    private static final LogDriver LOG_DRIVER = new LogDriver("json-file", Map.of("max-size", "1m", "max-file", "2"));

    private static final HealthCheck NO_HEALTH_CHECK =
            new HealthCheck(List.of("NONE"), Duration.ZERO, Duration.ZERO, 0, Duration.ZERO, Duration.ZERO);

    /** Throws unless the command succeeds. The caller must {@link #remove} the container in any case. */
    void run(TaskSpec spec, Path copy, Duration timeout) throws IOException, InterruptedException {
        try (TaskController controller =
                driver.controller(describe(config(spec.getContainer(), copy), spec.getResources()))) {
            controller.prepare();
            controller.start();
            try {
                TaskExit exit =
                        controller.exited().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
                if (!exit.successful()) {
                    throw BackupProblems.withOutput(
                            FAILED,
                            "the verify command failed with exit status " + exit.code()
                                    + (exit.reason().isEmpty() ? "" : " (" + exit.reason() + ")"),
                            "\"volume inspect\" shows the output; check the command,"
                                    + " and the volume's backup mode and before command",
                            output(controller));
                }
            } catch (TimeoutException e) {
                throw BackupProblems.withOutput(
                        "BACKUP_TIMEOUT",
                        "the verify command did not finish in " + GoDuration.print(timeout),
                        "raise the limit with \"volume update --backup-timeout\"",
                        output(controller));
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Also finds the container of an earlier daemon run, by its name. */
    void remove() throws InterruptedException {
        ContainerConfig config =
                ContainerConfig.of("unused").stopGracePeriod(Duration.ZERO).build();
        try (TaskController controller =
                driver.controller(describe(config, ResourceRequirements.getDefaultInstance()))) {
            controller.stop();
            controller.remove();
        }
    }

    /** Operators can set the command, and viewers can read its output, so the command gets no host access or secrets. */
    private ContainerConfig config(ContainerSpec spec, Path copy) throws IOException, InterruptedException {
        List<TaskMount> mounts = new ArrayList<>();
        for (Mount mount : spec.getMountsList()) {
            Path source = resolve(copy, mount.getVolumeOptions().getSubpath());
            mounts.add(mount(source, mount.getTarget()));
        }
        List<KernelSettings.Ulimit> ulimits = spec.getUlimitsList().stream()
                .map(limit -> new KernelSettings.Ulimit(limit.getName(), limit.getSoft(), limit.getHard()))
                .toList();
        return ContainerConfig.of(spec.getImage())
                .registryAuth(spec.getPullOptions().getRegistryAuth())
                .command(spec.getCommandList())
                .env(spec.getEnvList())
                .workdir(spec.getDir())
                .user(spec.getUser())
                .groups(spec.getGroupsList())
                .mounts(mounts)
                .kernel(new KernelSettings(Map.of(), ulimits, spec.getPidsLimit(), 0, List.of(), ""))
                .healthCheck(Optional.of(NO_HEALTH_CHECK))
                .log(LOG_DRIVER)
                .build();
    }

    /** Prefers a subpath of the scratch volume, because the engine labels a volume for SELinux, but not a bind mount. */
    private TaskMount mount(Path source, String target) throws IOException, InterruptedException {
        Optional<RuntimeVolumes> engine = driver.volumes();
        Optional<Path> scratch = engine.isPresent() && engine.get().supportsSubpaths()
                ? engine.get().find(name).flatMap(RuntimeVolumes.Stored::directory)
                : Optional.empty();
        if (scratch.isEmpty()) {
            return new TaskMount(
                    TaskMount.Type.BIND, source.toString(), target, false, TaskMount.Propagation.RPRIVATE, 0, 0, false);
        }
        return TaskMount.of(
                new RuntimeVolume(name, VolumeLocations.LOCAL_DRIVER, Map.of(), Map.of()),
                scratch.get().toRealPath().relativize(source).toString(),
                target,
                /* readOnly= */ false,
                /* populate= */ false);
    }

    /** A symbolic link in the snapshot must not lead to the host's files. */
    private static Path resolve(Path copy, String subpath) throws IOException {
        Path path = copy.resolve(subpath);
        if (!Files.exists(path) || !path.toRealPath().startsWith(copy.toRealPath())) {
            throw SkepException.state(
                    FAILED,
                    "cannot run the verify command: the service's volume-subpath " + subpath
                            + " is not in the snapshot",
                    "back up the volume again");
        }
        return path.toRealPath();
    }

    private TaskDescription describe(ContainerConfig config, ResourceRequirements resources) {
        ResourceLimits limits = new ResourceLimits(
                resources.getLimits().getNanoCpus(),
                resources.getLimits().getMemoryBytes(),
                0,
                0,
                resources.hasSwapBytes()
                        ? OptionalLong.of(resources.getSwapBytes().getValue())
                        : OptionalLong.empty(),
                OptionalLong.empty());
        NetworkConnection none = new NetworkConnection(PredefinedNetworks.NONE, List.of(), List.of());
        return new TaskDescription(name, name, "", "", nodeId, config, limits, List.of(), List.of(none), Map.of());
    }

    /** Returns the end of the output. */
    private static String output(TaskController controller) throws InterruptedException {
        StringBuffer tail = new StringBuffer();
        CountDownLatch ended = new CountDownLatch(1);
        LogFollower follower = controller.logs(LAST_LINES, new LogSink() {
            @Override
            public void line(Instant time, LogSink.Stream stream, byte[] data) {
                tail.append(new String(data, StandardCharsets.UTF_8))
                        .delete(0, Math.max(0, tail.length() - MAX_OUTPUT));
            }

            @Override
            public void end(String problem) {
                tail.append(problem);
                ended.countDown();
            }
        });
        try (follower) {
            if (!ended.await(OUTPUT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                tail.append(" (the output is incomplete)");
            }
        }
        return tail.toString().replaceAll("\\p{C}+", " ").strip();
    }
}
