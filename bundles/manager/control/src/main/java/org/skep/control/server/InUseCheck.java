package org.skep.control.server;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.rules.ConstraintRejection;
import org.skep.rules.SpecsInUse;
import org.skep.store.View;

/** Rejects the removal of an object that is in use. */
public final class InUseCheck {

    private static final int MAX_NAMES_SHOWN = 5;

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
            throw inUseError(noun, name, dependentKind + (names.size() == 1 ? " " : "s ") + formatNames(names));
        }
    }

    /** @param users each with its kind, such as {@code route example.com} */
    public static void checkUsers(String noun, String name, List<String> users) {
        if (!users.isEmpty()) {
            throw inUseError(noun, name, formatNames(users));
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
     * Rejects the removal of an object that old tasks, or the rollback of an unfinished or failed change, may need.
     *
     * @param candidates the services that may use the object
     * @param uses tests whether a specification uses the object
     * @throws SkepException {@code IN_USE}
     */
    public static void checkRollbackTargets(
            String noun, String name, View view, Collection<Service> candidates, Predicate<ServiceSpec> uses) {
        List<String> services = SpecsInUse.required(view, candidates)
                .filter(uses)
                .map(spec -> spec.getAnnotations().getName())
                .distinct()
                .sorted()
                .toList();
        if (!services.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.IN_USE,
                    noun + " " + name + " may be needed again if the update of " + formatNames(services) + " fails",
                    "remove it after the update, and the release of its stack, have succeeded");
        }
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

    private static SkepException inUseError(String noun, String name, String users) {
        return SkepException.state(
                ErrorCodes.IN_USE,
                noun + " " + name + " is in use by " + users,
                "remove the objects that use it first");
    }
}
