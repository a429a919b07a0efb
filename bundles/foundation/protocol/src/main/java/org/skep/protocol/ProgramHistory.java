package org.skep.protocol;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.skep.api.util.Sha256;

/**
 * Records which programs of a service have started or completed, because retention deletes their tasks. A program is an
 * image with its command and its environment.
 */
public final class ProgramHistory {
    /** As many as the revisions that a rollback can restore. */
    private static final int MAX_PROGRAMS = 20;

    private ProgramHistory() {}

    public static boolean hasStarted(Service service, TaskSpec task) {
        return service.getStartedProgramsList().contains(digest(task));
    }

    public static boolean hasCompleted(Service service, TaskSpec task) {
        return service.getCompletedProgramsList().contains(digest(task));
    }

    public static Service withStarted(Service service, TaskSpec task) {
        return service.toBuilder()
                .clearStartedPrograms()
                .addAllStartedPrograms(add(service.getStartedProgramsList(), task))
                .build();
    }

    public static void addCompleted(Service.Builder service, TaskSpec task) {
        List<String> programs = add(service.getCompletedProgramsList(), task);
        service.clearCompletedPrograms().addAllCompletedPrograms(programs);
    }

    /** Whether a rollback has restored the job without running the job again. */
    public static boolean isSkipped(Service job) {
        long skipped = job.getJobStatus().getSkippedIteration();
        return skipped != 0 && skipped == job.getJobStatus().getJobIteration().getIndex();
    }

    private static List<String> add(List<String> newestFirst, TaskSpec task) {
        return Stream.concat(Stream.of(digest(task)), newestFirst.stream())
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
