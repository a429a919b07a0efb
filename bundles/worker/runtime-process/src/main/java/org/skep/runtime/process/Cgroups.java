package org.skep.runtime.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.TaskDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces memory, CPU and PID limits with cgroup v2. Without cgroup v2, a task that has a limit is rejected instead of
 * running unlimited.
 *
 * <p>The tasks' cgroups are created below the root cgroup, not below skepd's systemd unit. Tasks outlive skepd, and the
 * kernel allows no process in a cgroup that has controllers enabled for its children. If the tasks' cgroups were below
 * the unit, systemd before version 254 could therefore not restart skepd.
 */
final class Cgroups {

    private static final Logger LOG = LoggerFactory.getLogger(Cgroups.class);
    private static final long CPU_PERIOD_MICROS = 100_000;
    private static final long NANOS_PER_CPU = 1_000_000_000;

    private final Path root;
    private final Path parentGroup;

    /** @param root the cgroup v2 mount point, such as {@code /sys/fs/cgroup} */
    Cgroups(Path root) {
        this.root = root;
        this.parentGroup = root.resolve("skep");
    }

    /** The limits of a task. 0 means no limit. */
    record Limits(long nanoCpus, long memoryBytes, long pids) {

        static Limits of(TaskDescription task) {
            return new Limits(
                    task.limits().limitNanoCpus(),
                    task.limits().limitMemoryBytes(),
                    task.container().kernel().pidsLimit());
        }

        boolean isEmpty() {
            return nanoCpus == 0 && memoryBytes == 0 && pids == 0;
        }

        private String flagOfFirstLimit() {
            return memoryBytes > 0 ? "--limit-memory" : nanoCpus > 0 ? "--limit-cpu" : "--limit-pids";
        }
    }

    /** Why limits cannot be enforced on this host, or empty if they can. */
    Optional<String> problem() {
        Path controllers = root.resolve("cgroup.controllers");
        try {
            List<String> names = List.of(Files.readString(controllers).strip().split(" "));
            if (!names.containsAll(List.of("memory", "cpu", "pids"))) {
                return Optional.of("the kernel's cgroup v2 has no memory, cpu and pids controllers");
            }
            if (!Files.isWritable(root)) {
                return Optional.of("cgroup v2 is not writable for skepd");
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("there is no cgroup v2");
        }
    }

    /** Creates the cgroup for a task. Empty if the task has no limits. */
    Optional<Path> create(String taskId, Limits limits) {
        if (limits.isEmpty()) {
            return Optional.empty();
        }
        check(limits);
        Path group = group(taskId);
        try {
            Files.createDirectories(parentGroup);
            String controllers = limits.pids() > 0 ? "+cpu +memory +pids" : "+cpu +memory";
            Files.writeString(root.resolve("cgroup.subtree_control"), controllers);
            Files.writeString(parentGroup.resolve("cgroup.subtree_control"), controllers);
            Files.createDirectories(group);
            if (limits.memoryBytes() > 0) {
                Files.writeString(group.resolve("memory.max"), Long.toString(limits.memoryBytes()));
                // Disable swap for the task. The file is absent if the kernel has no swap accounting.
                if (Files.exists(group.resolve("memory.swap.max"))) {
                    Files.writeString(group.resolve("memory.swap.max"), "0");
                }
            }
            if (limits.nanoCpus() > 0) {
                long quota = Math.max(1000, limits.nanoCpus() * CPU_PERIOD_MICROS / NANOS_PER_CPU);
                Files.writeString(group.resolve("cpu.max"), quota + " " + CPU_PERIOD_MICROS);
            }
            if (limits.pids() > 0) {
                Files.writeString(group.resolve("pids.max"), Long.toString(limits.pids()));
            }
            return Optional.of(group);
        } catch (IOException e) {
            throw SkepException.resource(
                    "CGROUP_FAILED", "cannot set the limits of the task: " + IoReasons.of(e), "", e);
        }
    }

    void check(Limits limits) {
        if (limits.isEmpty()) {
            return;
        }
        problem().ifPresent(problem -> {
            throw SkepException.user(
                    "LIMITS_UNSUPPORTED",
                    "the process runtime cannot enforce " + limits.flagOfFirstLimit() + " on this host: " + problem,
                    "remove the limit, or run the task on a node with a container engine");
        });
    }

    boolean outOfMemory(String taskId) {
        try {
            return Files.readAllLines(group(taskId).resolve("memory.events")).stream()
                    .anyMatch(line -> line.matches("oom_kill [1-9]\\d*"));
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            LOG.debug("no memory events of task {}", taskId, e);
            return false;
        }
    }

    /** The resource usage of a cgroup. */
    record Usage(long cpuNanos, long memoryBytes) {}

    /** Returns the usage of the task's cgroup, or empty if the task has no cgroup. */
    Optional<Usage> measure(String taskId) {
        Path group = group(taskId);
        if (!Files.isDirectory(group)) {
            return Optional.empty();
        }
        try {
            long memory = Long.parseLong(
                    Files.readString(group.resolve("memory.current")).strip());
            long inactiveFile = readCounter(group.resolve("memory.stat"), "inactive_file ");
            return Optional.of(new Usage(
                    TimeUnit.MICROSECONDS.toNanos(readCounter(group.resolve("cpu.stat"), "usage_usec ")),
                    Math.max(0, memory - inactiveFile)));
        } catch (IOException e) {
            LOG.debug("cannot read the cgroup statistics of task {}", taskId, e);
            return Optional.empty();
        }
    }

    private static long readCounter(Path file, String name) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.substring(name.length()).strip()))
                .findFirst()
                .orElse(0);
    }

    void remove(String taskId) {
        try {
            Files.deleteIfExists(group(taskId));
        } catch (IOException e) {
            LOG.warn("cannot remove the cgroup of task {}: {}", taskId, e.toString());
        }
    }

    private Path group(String taskId) {
        return parentGroup.resolve(taskId);
    }
}
