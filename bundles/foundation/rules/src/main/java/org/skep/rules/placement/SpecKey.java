package org.skep.rules.placement;

import org.skep.protocol.Task;

/**
 * Identifies one version of a service's spec. A task without a service or spec version has its own key.
 *
 * @param id the service ID, or the task ID for such a task
 */
public record SpecKey(String id, long version) {

    public static SpecKey of(Task task) {
        return task.getServiceId().isEmpty() || !task.hasSpecVersion()
                ? new SpecKey(task.getId(), -1)
                : new SpecKey(task.getServiceId(), task.getSpecVersion().getIndex());
    }
}
