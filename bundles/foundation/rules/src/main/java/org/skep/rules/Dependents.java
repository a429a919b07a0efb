package org.skep.rules;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Annotations;
import org.skep.protocol.AwaitedSteps;
import org.skep.protocol.HostPaths;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.PortConfig;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.TaskState;
import org.skep.protocol.Volume;
import org.skep.protocol.revision.Revision;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/**
 * Finds the services and tasks that may refer to an object, without reading the other services and tasks. The results
 * include services whose previous specification has the reference, so callers still test each result.
 */
public record Dependents(View view) {

    private static final TableIndex<Service> SERVICES =
            TableIndex.of(service -> Stream.of(service.getSpec(), service.getPreviousSpec(), service.getRetainedSpec())
                    .flatMap(Dependents::references));

    private static final TableIndex<Task> TASKS = TableIndex.of(task -> mayRun(task)
            ? Stream.concat(
                    references(task.getServiceAnnotations(), task.getSpec()),
                    task.getNetworksList().stream()
                            .map(attached -> "network/" + attached.getNetwork().getId()))
            : volumes(task.getServiceAnnotations(), task.getSpec()));

    private static final TableIndex<Revision> RELEASES = TableIndex.of(revision ->
            revision.getRecord().getBefore().getServicesList().stream().flatMap(Dependents::references));

    private static final TableIndex<Revision> REVISIONS =
            TableIndex.of(revision -> SpecsInUse.inRevision(revision).flatMap(Dependents::references));

    private static final TableIndex<Service> PORTS = TableIndex.of(service -> Stream.of(
                    service.getSpec().getEndpoint().getPortsList(),
                    service.getPreviousSpec().getEndpoint().getPortsList(),
                    service.getRetainedSpec().getEndpoint().getPortsList(),
                    service.getEndpoint().getPortsList())
            .flatMap(List::stream)
            .map(port -> Integer.toString(port.getPublishedPort())));

    private static final TableIndex<Service> DEPENDENCIES = TableIndex.of(service -> Stream.concat(
            service.getSpec().getDependsOnList().stream().map(ServiceDependency::getService),
            service.getHeldByList().stream().map(AwaitedSteps::getService)));

    private static final TableIndex<Service> STACKS =
            TableIndex.of(service -> Names.stackOf(service.getSpec().getAnnotations()).stream());

    private static final TableIndex<Volume> VOLUME_STACKS =
            TableIndex.of(volume -> Names.stackOf(volume.getSpec().getAnnotations()).stream());

    /** A reference to a volume, a host path, a network, a secret or a config. */
    public record Target(List<String> keys) {

        /** Also matches the templates whose fixed start fits the name. */
        public static Target of(Volume volume) {
            String name = Names.of(volume);
            return new Target(Stream.concat(
                            Stream.of("volume/" + name),
                            IntStream.rangeClosed(0, name.length())
                                    .mapToObj(end -> "template/" + name.substring(0, end)))
                    .toList());
        }

        /** Does not match the services of the ingress network, which do not name that network. */
        public static Target of(Network network) {
            return new Target(List.of("network/" + network.getId(), "network/" + Names.of(network)));
        }

        /** Matches all versions of the secrets and configs with this name. */
        public static Target ofContent(String name) {
            return new Target(List.of("content/" + name));
        }
    }

    private static Stream<String> references(ServiceSpec spec) {
        return references(spec.getAnnotations(), spec.getTask());
    }

    private static Stream<String> references(Annotations service, TaskSpec task) {
        return Stream.of(
                        volumes(service, task),
                        task.getNetworksList().stream().map(network -> "network/" + network.getTarget()),
                        task.getContainer().getSecretsList().stream()
                                .map(secret -> "content/" + secret.getSecretName()),
                        task.getContainer().getConfigsList().stream()
                                .map(config -> "content/" + config.getConfigName()))
                .flatMap(Function.identity());
    }

    private static Stream<String> volumes(Annotations service, TaskSpec task) {
        return task.getContainer().getMountsList().stream()
                .filter(mount -> mount.getType() == Mount.Type.VOLUME || mount.getType() == Mount.Type.BIND)
                .map(mount -> TaskTemplates.fixedStart(service.getName(), mount.getSource()))
                .map(start -> (start.complete() ? "volume/" : "template/") + HostPaths.normalize(start.text()));
    }

    /** Whether a task may still have a process that uses its networks, volumes and files. */
    public static boolean mayRun(Task task) {
        return task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE
                || ConstraintRejection.mayStillRun(task);
    }

    public List<Service> services(Target target) {
        return find(view.services().by(SERVICES), target.keys().stream(), Service::getId);
    }

    /** Except for a volume, returns only tasks that {@linkplain #mayRun may run}. */
    public List<Task> tasks(Target target) {
        return find(view.tasks().by(TASKS), target.keys().stream(), Task::getId);
    }

    /** Returns the revisions of stacks whose rollback may restore a reference. */
    public List<Revision> releases(Target target) {
        return find(view.revisions().by(RELEASES), target.keys().stream(), Revision::getId);
    }

    /** Returns the specifications that may have the reference, now or after a rollback to any revision. */
    public Stream<ServiceSpec> inHistory(Target target) {
        return Stream.concat(
                services(target).stream().flatMap(SpecsInUse::restorable),
                find(view.revisions().by(REVISIONS), target.keys().stream(), Revision::getId).stream()
                        .flatMap(SpecsInUse::inRevision));
    }

    /** Returns the services that request or have one of the port numbers. */
    public List<Service> publishing(List<PortConfig> ports) {
        Stream<String> numbers = ports.stream()
                .map(PortConfig::getPublishedPort)
                .filter(port -> port != 0)
                .map(String::valueOf);
        return find(view.services().by(PORTS), numbers, Service::getId);
    }

    /** Returns the services that depend on the named service, or wait for its pre-start steps. */
    public List<Service> waitingFor(String service) {
        return view.services().by(DEPENDENCIES).get(service).toList();
    }

    /** Returns the names of the stacks that have a service or a volume, possibly twice, without reading these objects. */
    public Stream<String> stacks() {
        return Stream.concat(
                view.services().by(STACKS).keys().stream(), view.volumes().by(VOLUME_STACKS).keys().stream());
    }

    public Stream<Volume> volumesOfStack(String stack) {
        return view.volumes().by(VOLUME_STACKS).get(stack);
    }

    public Stream<Service> ofStack(String stack) {
        return view.services().by(STACKS).get(stack);
    }

    private static <T> List<T> find(Indexed<T> index, Stream<String> keys, Function<T, String> id) {
        Map<String, T> found = new TreeMap<>();
        keys.flatMap(index::get).forEach(object -> found.put(id.apply(object), object));
        return List.copyOf(found.values());
    }
}
