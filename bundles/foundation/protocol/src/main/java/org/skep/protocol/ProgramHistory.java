package org.skep.protocol;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.util.Sha256;

/**
 * Records which programs of a service have started or completed, because retention deletes their tasks. A program is an
 * image with its command and its environment. A version is a program with the content of its configs.
 */
public final class ProgramHistory {
    /** As many as the revisions that a rollback can restore. */
    private static final int MAX_PROGRAMS = 20;

    private static final char SEPARATOR = '/';

    private ProgramHistory() {}

    public static boolean hasStarted(Service service, TaskSpec task) {
        return service.getStartedProgramsList().contains(digest(task));
    }

    /** @param configs the digest of the task's configs */
    public static String version(TaskSpec task, String configs) {
        return digest(task) + SEPARATOR + configs;
    }

    /** A program that is stored without a version stands for all its versions. */
    public static boolean hasCompleted(Service service, String version) {
        List<String> completed = service.getCompletedProgramsList();
        String program = programOf(version);
        return completed.contains(version) || completed.contains(program) && !hasVersion(completed, program);
    }

    public static boolean hasVersion(List<String> entries, String program) {
        return entries.stream().anyMatch(entry -> entry.startsWith(program + SEPARATOR));
    }

    public static Service withStarted(Service service, TaskSpec task) {
        return service.toBuilder()
                .clearStartedPrograms()
                .addAllStartedPrograms(add(service.getStartedProgramsList(), digest(task)))
                .build();
    }

    public static void addCompleted(Service.Builder service, String version) {
        List<String> programs = add(service.getCompletedProgramsList(), version);
        service.clearCompletedPrograms().addAllCompletedPrograms(programs);
    }

    /** Whether a rollback has restored the job without running the job again. */
    public static boolean isSkipped(Service job) {
        long skipped = job.getJobStatus().getSkippedIteration();
        return skipped != 0 && skipped == job.getJobStatus().getJobIteration().getIndex();
    }

    /** Whether the job's latest execution belongs to an earlier version, so that the current version has not run. */
    public static boolean isOutdated(Service job) {
        JobStatus status = job.getJobStatus();
        return status.hasOutdated()
                && status.getOutdated().getIteration()
                        == status.getJobIteration().getIndex();
    }

    private static String programOf(String version) {
        return version.substring(0, version.indexOf(SEPARATOR));
    }

    private static List<String> add(List<String> newestFirst, String entry) {
        return Stream.concat(Stream.of(entry), newestFirst.stream())
                .distinct()
                .limit(MAX_PROGRAMS)
                .toList();
    }

    private static String digest(TaskSpec task) {
        ContainerSpec container = task.getContainer();
        ContainerSpec program = ContainerSpec.newBuilder()
                .setImage(ImageName.tagged(container.getImage()))
                .addAllCommand(container.getCommandList())
                .addAllArgs(container.getArgsList())
                .addAllEnv(container.getEnvList())
                .build();
        return HexFormat.of().formatHex(Sha256.of(program.toByteArray()));
    }
}
