package org.skep.protocol;

/** Builds the display names of tasks. */
public final class TaskNames {

    private TaskNames() {}

    /** Returns {@code SERVICE.SLOT}, or {@code SERVICE.NODE} for a global service. */
    public static String of(Task task) {
        String service = task.getServiceAnnotations().getName();
        return (service.isEmpty() ? task.getServiceId() : service) + "." + place(task);
    }

    /** Returns the task's explicit name if it has one, otherwise {@link #of} followed by the task ID. */
    public static String full(Task task) {
        String explicitName = task.getAnnotations().getName();
        return explicitName.isEmpty() ? of(task) + "." + task.getId() : explicitName;
    }

    /** Returns {@link #slot}, or {@code pre-start-N} for the task of a pre-start step. */
    public static String place(Task task) {
        return PreStartSteps.isStep(task) ? "pre-start-" + task.getPreStartStep() : slot(task);
    }

    /**
     * Returns the slot number or the node ID. The first task of a replicated job has slot 0, and no node while it is
     * pending.
     */
    public static String slot(Task task) {
        boolean pendingJob = task.hasJobIteration() && task.getNodeId().isEmpty();
        return task.getSlot() == 0 && !pendingJob ? task.getNodeId() : Long.toString(task.getSlot());
    }
}
