package org.skep.control.server;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.UpdateConfig.FailureAction;
import org.skep.protocol.UpdateStatus.UpdateState;
import org.skep.protocol.placement.ConstraintRejection;
import org.skep.store.View;

/** Rejects the removal of an object that is in use. */
public final class InUseCheck {

    private static final int MAX_NAMES_SHOWN = 5;

    private static final Set<UpdateState> MAY_FAIL = Set.of(UpdateState.UPDATING, UpdateState.PAUSED);

    private InUseCheck() {}

    /**
     * @param services the names of the services that use the object
     * @param tasks the names of the tasks that still use the object, although the tasks' service no longer uses the
     *     object
     * @throws SkepException {@code IN_USE}
     */
    public static void check(String noun, String name, List<String> services, List<String> tasks) {
        check(noun, name, "service", services);
        check(noun, name, "task", tasks);
    }

    /**
     * @param dependentKind the kind of the dependent objects, such as {@code service}
     * @param names the names of the dependent objects
     * @throws SkepException {@code IN_USE}
     */
    public static void check(String noun, String name, String dependentKind, List<String> names) {
        if (!names.isEmpty()) {
            throw inUseError(noun, name, names.size() == 1 ? dependentKind : dependentKind + "s", names);
        }
    }

    /**
     * @param tasks the names of the stopping tasks that use the object
     * @throws SkepException {@code IN_USE_BRIEFLY}
     */
    public static void checkStoppingTasks(String noun, String name, List<String> tasks) {
        if (!tasks.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE_BRIEFLY,
                    noun + " " + name + " is in use until " + formatNames(tasks)
                            + (tasks.size() == 1 ? " has ended" : " have ended"),
                    "try again in a moment");
        }
    }

    /**
     * Rejects the removal of an object that an automatic rollback may need.
     *
     * @param uses tests whether a specification uses the object
     * @throws SkepException {@code IN_USE} if a failed update would roll back to a specification that uses the object
     */
    public static void checkRollbackTargets(String noun, String name, View view, Predicate<ServiceSpec> uses) {
        List<String> services = view.services().all().stream()
                .filter(service -> automaticRollbackTarget(service).filter(uses).isPresent())
                .map(Names::of)
                .sorted()
                .toList();
        if (!services.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    noun + " " + name + " may be needed again if the update of " + formatNames(services) + " fails",
                    "remove it after the update, which \"service update NAME\" continues if it is paused");
        }
    }

    /** Whether a task may still have a process that uses its networks, volumes and files. */
    public static boolean mayRun(Task task) {
        return task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE
                || ConstraintRejection.mayStillRun(task);
    }

    /** Whether a task that may run is about to stop. */
    public static boolean isStopping(Task task) {
        return task.getDesiredState().getNumber() > TaskState.RUNNING_VALUE || ConstraintRejection.test(task);
    }

    private static String formatNames(List<String> names) {
        String shownNames = String.join(", ", names.subList(0, Math.min(MAX_NAMES_SHOWN, names.size())));
        return names.size() > MAX_NAMES_SHOWN
                ? shownNames + " and " + (names.size() - MAX_NAMES_SHOWN) + " more"
                : shownNames;
    }

    private static SkepException inUseError(String noun, String name, String dependentKinds, List<String> names) {
        return SkepException.state(
                ErrorCodes.IN_USE,
                noun + " " + name + " is in use by " + dependentKinds + " " + formatNames(names),
                "remove the objects that use it first");
    }

    /** Returns the specification that is restored automatically if the current update fails. */
    public static Optional<ServiceSpec> automaticRollbackTarget(Service service) {
        return Optional.of(service)
                .filter(updated -> updated.hasPreviousSpec()
                        && MAY_FAIL.contains(updated.getUpdateStatus().getState())
                        && updated.getSpec().getUpdate().getFailureAction() == FailureAction.ROLLBACK)
                .map(Service::getPreviousSpec);
    }
}
