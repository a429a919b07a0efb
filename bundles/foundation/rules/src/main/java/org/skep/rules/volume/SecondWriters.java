package org.skep.rules.volume;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.HostPaths;
import org.skep.protocol.ImageName;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.NodeStatus;
import org.skep.protocol.Service;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.protocol.value.ShellWords;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * The guarantee that a program does not run twice on one source by accident. Two services are copies of one program if
 * they write to one source, with the same image name and at the same path.
 *
 * @param tx has the state after the change
 * @param before finds a service by its name, as it was before the change
 * @param declaredTogether whether one Compose file declares both services
 * @param mayWait whether the first service waits instead of being refused, because its file may declare both
 */
public record SecondWriters(
        Transaction tx,
        Function<String, Optional<Service>> before,
        BiPredicate<Service, Service> declaredTogether,
        BiPredicate<Service, Service> mayWait) {

    /** Two services that must not run together. */
    public record Conflict(String service, String other, Volume source, String target) {
        /** @param isOtherVisible whether the user may see the other service */
        public SkepException error(boolean isOtherVisible) {
            String name = isOtherVisible ? "service " + other : "a service of another stack";
            return SkepException.state(
                    "SECOND_WRITER",
                    "service " + service + " would run a second copy of the program of " + name + ", which writes to "
                            + VolumeLocations.describe(source) + " at " + target,
                    "use another source, or remove the other service, as \"stack deploy --prune\" does in a rename; if"
                            + " the program permits several writers, run \"volume update "
                            + ShellWords.quote(Names.of(source)) + " --shared-writers\"");
        }
    }

    private record Writing(String image, String sourceId, String subpath, String target) {}

    private record Use(Writing writing, Task task, Mount mount, Volume source) {}

    /** Returns a conflict of a service that the change has written. Records the conflicts that a later start would cause. */
    public Optional<Conflict> check(Service service) {
        for (Use use : uses(tx, service).toList()) {
            for (Service other : new VolumeUse(tx).candidates(use.source())) {
                if (other.getId().equals(service.getId())) {
                    continue;
                }
                if (use.source().getSharedWriters() || declaredTogether.test(service, other)) {
                    setExcluded(service, other, false);
                    setExcluded(other, service, false);
                } else if (shares(tx, use, other)
                        && !ranTogether(service, other, use.writing())
                        && !waitsFor(other, service)) {
                    if (hasTasks(service) && isActive(tx, other) && !mayWait.test(service, other)) {
                        return Optional.of(new Conflict(
                                Names.of(service),
                                Names.of(other),
                                use.source(),
                                use.writing().target()));
                    }
                    setExcluded(service, other, true);
                    setExcluded(other, service, false);
                }
            }
        }
        return Optional.empty();
    }

    private boolean waitsFor(Service waiting, Service service) {
        return waiting.getExcludedWritersList().contains(Names.of(service))
                && before.apply(Names.of(service))
                        .filter(old -> !old.hasJobStatus() && hasTasks(old))
                        .isPresent();
    }

    /** Returns why the service's tasks must wait for a copy of their program. */
    public static Optional<String> describeWait(View view, Service service) {
        return service.getExcludedWritersList().stream()
                .flatMap(name -> view.services().named(name).stream())
                .filter(other -> hasTasks(service)
                        && (isActive(view, other)
                                || view.tasks().allOfService(other.getId()).stream()
                                        .anyMatch(task -> isWriting(view, task))))
                .flatMap(other -> uses(view, service)
                        .filter(use -> !use.source().getSharedWriters() && shares(view, use, other))
                        .map(use -> new Conflict(
                                        Names.of(service),
                                        Names.of(other),
                                        use.source(),
                                        use.writing().target())
                                .error(isInOneStack(service, other))))
                .findFirst()
                .map(error -> "the tasks wait unless one deploy declares both services: " + error.line());
    }

    /** Returns whether two services of a stack differ as an application and its worker do. */
    public static boolean haveDifferentRoles(Service one, Service other) {
        return isInOneStack(one, other) && !role(one).equals(role(other));
    }

    private static boolean isInOneStack(Service one, Service other) {
        Optional<String> stack = Names.stackOf(one.getSpec().getAnnotations());
        return stack.isPresent() && stack.equals(Names.stackOf(other.getSpec().getAnnotations()));
    }

    /** Returns whether the services were accepted only because one of them does not run. */
    public static boolean exclude(Service one, Service other) {
        return one.getExcludedWritersList().contains(Names.of(other))
                || other.getExcludedWritersList().contains(Names.of(one));
    }

    private static List<Object> role(Service service) {
        ContainerSpec container = service.getSpec().getTask().getContainer();
        return List.of(container.getCommandList(), container.getArgsList(), Set.copyOf(container.getEnvList()));
    }

    /** The members of a database cluster have constraints that give each member its own node, and its own data. */
    private static boolean shares(View view, Use use, Service other) {
        return uses(view, other)
                .filter(second -> second.writing().equals(use.writing()))
                .anyMatch(second -> new Sources(view).classify(use.task(), use.mount()) == MountKind.SHARED
                        || !new SourceGroup(view).selectDifferentNodes(List.of(use.task(), second.task())));
    }

    /** Services that have had their own nodes keep their own records, whatever their new constraints are. */
    private boolean ranTogether(Service service, Service other, Writing writing) {
        Optional<Service> first = before.apply(Names.of(service));
        Optional<Service> second = before.apply(Names.of(other));
        return first.isPresent()
                && second.isPresent()
                && !exclude(first.get(), second.get())
                && Stream.of(first.get(), second.get())
                        .allMatch(old -> uses(tx, old).map(Use::writing).anyMatch(writing::equals));
    }

    private void setExcluded(Service holder, Service other, boolean excluded) {
        Service stored = tx.services().get(holder.getId()).orElseThrow();
        if (stored.getExcludedWritersList().contains(Names.of(other)) != excluded) {
            Stream<String> kept = stored.getExcludedWritersList().stream()
                    .filter(name -> !name.equals(Names.of(other))
                            && tx.services().named(name).isPresent());
            tx.update(stored.toBuilder()
                    .clearExcludedWriters()
                    .addAllExcludedWriters(
                            Stream.concat(kept, Stream.of(Names.of(other)).filter(_ -> excluded))
                                    .toList())
                    .build());
        }
    }

    /** Includes the specification to which an unfinished update can return. A one-off command is an explicit request. */
    private static Stream<Use> uses(View view, Service service) {
        return SpecsInUse.required(service)
                .filter(spec -> !spec.getAnnotations().containsLabels(Names.ONE_OFF_LABEL))
                .map(spec -> VolumeUse.sampleTask(service, 1).toBuilder()
                        .setSpec(spec.getTask())
                        .build())
                .flatMap(task -> task.getSpec().getContainer().getMountsList().stream()
                        .filter(mount -> new Sources(view).writesData(task, mount))
                        .flatMap(mount -> new VolumeUse(view)
                                .record(task, mount).stream()
                                        .map(source -> new Use(writing(task, mount, source), task, mount, source))));
    }

    private static Writing writing(Task task, Mount mount, Volume source) {
        return new Writing(
                ImageName.repository(task.getSpec().getContainer().getImage()),
                source.getId(),
                HostPaths.normalize(mount.getVolumeOptions().getSubpath()),
                HostPaths.normalize(mount.getTarget()));
    }

    /** A task writes until it has exited. Skep does not wait for a task on a node that is down. */
    private static boolean isWriting(View view, Task task) {
        return VolumeUse.isLive(task)
                && view.nodes()
                        .get(task.getNodeId())
                        .filter(node -> node.getStatus().getState() != NodeStatus.State.DOWN)
                        .isPresent();
    }

    /** A job that has ended writes nothing. */
    private static boolean isActive(View view, Service service) {
        return service.hasJobStatus()
                ? view.tasks().ofService(service.getId()).stream()
                        .anyMatch(task -> VolumeUse.isActive(task) && Dependents.mayRun(task))
                : hasTasks(service);
    }

    private static boolean hasTasks(Service service) {
        return SpecsInUse.required(service)
                .anyMatch(spec -> spec.hasReplicated()
                        ? spec.getReplicated().getReplicas() > 0
                        : !spec.hasGlobal() || !spec.getStopped());
    }
}
