package org.skep.control.server.authz;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.skep.api.command.StackScope;
import org.skep.api.network.HostRoutes;
import org.skep.control.access.Permission;
import org.skep.control.access.Principal;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Node;
import org.skep.protocol.PreStartStep;
import org.skep.protocol.Privileges;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.VolumeLocations;
import org.skep.rules.Constraint;
import org.skep.rules.PreStartSpecs;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.TableIndex;
import org.skep.store.View;

/**
 * Determines whether a task, volume or network gives access to a host. Privileged mode, devices and host namespaces
 * always count as host access. Bind mounts, host networking, added capabilities and the other settings count only in a
 * swarm that restricts operators. In such a swarm, a volume that a task with host access mounts also counts, because
 * the task may run code from the volume.
 */
public record HostAccessPolicy(View view, StackScope scope) {

    /** File system types of the local volume driver that do not expose files of the host. */
    private static final Set<String> ISOLATED_TYPES = Set.of("tmpfs", "nfs", "nfs4", "cifs");

    /** With one of these options, mount(2) ignores the file system type and can expose any host directory. */
    private static final Set<String> BIND_OPTIONS = Set.of("bind", "rbind", "remount", "move");

    private static final String NFS_DRIVER = "nfs";
    private static final String TEMPLATE_START = "{{";

    private static final TableIndex<Service> SERVICES_BY_VOLUME =
            SpecsInUse.index(service -> volumesOf(service).stream().map(VolumeNamePattern::key));

    private static final TableIndex<Task> LIVE_TASKS_BY_VOLUME = TableIndex.of(
            task -> VolumeUse.isLive(task) ? volumesOf(task).stream().map(VolumeNamePattern::key) : Stream.empty());

    public HostAccessPolicy(View view) {
        this(view, StackScope.ALL);
    }

    /** A user who is limited to stacks is always restricted. */
    public boolean restrictsOperators() {
        return scope.isLimited()
                || view.cluster()
                        .filter(cluster -> cluster.getSpec().getRestrictOperators())
                        .isPresent();
    }

    /**
     * Describes the host access that the tasks of a service get, for an error message; empty if the tasks get no host
     * access.
     */
    Optional<String> findServiceAccess(ServiceSpec service) {
        return findOwnAccess(service.getTask()).or(() -> findSharedVolume(volumesOf(service)));
    }

    private Optional<String> findTaskAccess(Task task) {
        return findOwnAccess(task).or(() -> findSharedVolume(volumesOf(task)));
    }

    private Optional<String> findOwnAccess(TaskSpec spec) {
        return findAccess(spec, () -> {
            List<Constraint> constraints =
                    Constraint.parseAll(spec.getPlacement().getConstraintsList());
            return view.nodes().all().stream().filter(node -> Constraint.allMet(constraints, node));
        });
    }

    private Optional<String> findOwnAccess(Task task) {
        return findAccess(task.getSpec(), () -> view.nodes().get(task.getNodeId()).stream());
    }

    private Optional<String> findSharedVolume(List<VolumeNamePattern> volumes) {
        return findPrivilegedUser(volumes).map(service -> "a volume of the privileged service " + service);
    }

    /** Returns the name of a service with host access that may mount one of the volumes. */
    Optional<String> findPrivilegedUser(List<VolumeNamePattern> volumes) {
        if (volumes.isEmpty() || !restrictsOperators()) {
            return Optional.empty();
        }
        Stream<Service> candidates =
                volumes.stream().flatMap(names -> names.find(view.services().by(SERVICES_BY_VOLUME)));
        return SpecsInUse.required(view, candidates.toList())
                .filter(service -> overlap(volumes, volumesOf(service)))
                .filter(service -> findOwnAccess(service.getTask()).isPresent())
                .map(service -> service.getAnnotations().getName())
                .findFirst()
                // The tasks of a removed or changed service keep their mounts until they have stopped.
                .or(() -> volumes.stream()
                        .flatMap(names -> names.find(view.tasks().by(LIVE_TASKS_BY_VOLUME)))
                        .filter(task -> findOwnAccess(task).isPresent())
                        .map(task -> task.getServiceAnnotations().getName())
                        .findFirst());
    }

    private static List<VolumeNamePattern> volumesOf(ServiceSpec service) {
        return VolumeNamePattern.mountedBy(service.getAnnotations().getName(), service.getTask());
    }

    private static List<VolumeNamePattern> volumesOf(Task task) {
        return VolumeNamePattern.mountedBy(task.getServiceAnnotations().getName(), task.getSpec());
    }

    private static boolean overlap(List<VolumeNamePattern> first, List<VolumeNamePattern> second) {
        return first.stream().anyMatch(pattern -> second.stream().anyMatch(pattern::overlaps));
    }

    private Optional<String> findAccess(TaskSpec spec, Supplier<Stream<Node>> nodes) {
        ContainerSpec container = spec.getContainer();
        if (container.hasHost()) {
            return Optional.of("privileges, devices or namespaces of its hosts");
        }
        if (spec.getPreStartList().stream().anyMatch(PreStartStep::getPrivileged)) {
            return Optional.of("a privileged pre-start step");
        }
        Optional<String> ofStep = spec.getPreStartList().stream()
                .filter(PreStartStep::hasOverrides)
                .flatMap(step -> findAccess(PreStartSpecs.of(spec, step), nodes).stream())
                .findFirst();
        if (ofStep.isPresent()) {
            return ofStep;
        }
        if (!restrictsOperators()) {
            return Optional.empty();
        }
        if (container.getCapabilityAddCount() > 0) {
            return Optional.of("added capabilities");
        }
        if (changesSecurityProfile(container.getPrivileges())) {
            return Optional.of("a changed seccomp, AppArmor or SELinux profile");
        }
        return container.getMountsList().stream()
                .flatMap(mount -> findAccess(mount).stream())
                .findFirst()
                .or(() -> spec.getNetworksList().stream()
                        .flatMap(attachment -> view
                                .networks()
                                .get(attachment.getTarget())
                                .or(() -> view.networks().named(attachment.getTarget()))
                                .stream())
                        .filter(network -> network.getIsolation() != Network.Isolation.ISOLATED
                                && network.getIsolation() != Network.Isolation.UNDECLARED)
                        .map(network -> "host networking (network " + Names.of(network) + ")")
                        .findFirst())
                .or(() -> nodes.get()
                        .filter(HostAccessPolicy::hasProcessRuntime)
                        .map(node -> "a host process on node " + Names.of(node))
                        .findFirst());
    }

    private Optional<String> findAccess(Mount mount) {
        String source = mount.getSource();
        if (mount.getType() == Mount.Type.BIND) {
            return Optional.of("a bind mount of " + ErrorValues.sanitize(source));
        }
        if (mount.getType() != Mount.Type.VOLUME) {
            return Optional.empty();
        }
        // Only the task's node can expand a template, so check every volume whose name starts with the text before the
        // template.
        int templateIndex = source.indexOf(TEMPLATE_START);
        Stream<Volume> matchingVolumes = templateIndex < 0
                ? view.volumes().named(source).stream()
                : view.volumes().all().stream()
                        .filter(volume -> Names.of(volume).startsWith(source.substring(0, templateIndex)));
        boolean exposesHost = isHostVolume(mount.getVolumeOptions().getDriverConfig())
                || matchingVolumes.anyMatch(
                        volume -> isHostVolume(volume.getSpec().getDriver()));
        return exposesHost
                ? Optional.of("a directory or device of its hosts as the volume at "
                        + ErrorValues.sanitize(mount.getTarget()))
                : Optional.empty();
    }

    static boolean isHostVolume(Driver driver) {
        if (!driver.getName().isEmpty() && !driver.getName().equals(VolumeLocations.LOCAL_DRIVER)) {
            // The options of a plug-in can name a host directory or a command, and Skep cannot check them.
            return !driver.getName().equals(NFS_DRIVER) && driver.getOptionsCount() > 0;
        }
        Map<String, String> options = driver.getOptionsMap();
        boolean binds = Stream.of(options.getOrDefault("o", "").split(","))
                .map(String::strip)
                .anyMatch(BIND_OPTIONS::contains);
        return binds
                || options.entrySet().stream()
                        .anyMatch(option -> option.toString().contains(TEMPLATE_START))
                || (options.containsKey("device") && !ISOLATED_TYPES.contains(options.getOrDefault("type", "")));
    }

    private static boolean changesSecurityProfile(Privileges privileges) {
        return privileges.getSeccomp().getMode() != Privileges.SeccompOpts.SeccompMode.DEFAULT
                || privileges.getApparmor().getMode() != Privileges.AppArmorOpts.AppArmorMode.DEFAULT
                || !privileges.getSelinuxContext().equals(Privileges.SELinuxContext.getDefaultInstance());
    }

    private static boolean hasProcessRuntime(Node node) {
        return node.getDescription().getEngine().getPluginsList().stream()
                .anyMatch(plugin ->
                        plugin.getType().equals("Runtime") && plugin.getName().equals("process"));
    }

    /**
     * Checks a change of a service. Operators may make the changes that this method does not name, such as scaling,
     * because the tasks keep the template that an admin defined.
     */
    void checkService(Principal caller, Service before, Service after) {
        ServiceSpec spec = after.getSpec();
        String name = spec.getAnnotations().getName();
        if (!spec.getTask().equals(before.getSpec().getTask())) {
            // Principal.require completes the message with "needs the role ...".
            findServiceAccess(spec)
                    .ifPresent(access -> caller.require(
                            Permission.HOST_ACCESS, () -> "service " + name + " gets " + access + ", which"));
        } else if (restrictsOperators()) {
            findRestrictedChange(before, after)
                    .ifPresent(change -> findServiceAccess(spec)
                            .ifPresent(access -> caller.require(
                                    Permission.HOST_ACCESS,
                                    () -> change + " service " + name + ", which has " + access + ",")));
        }
    }

    /** The orchestrator starts the old revision of an unfinished update without a user, so its changes count too. */
    void checkRollbackTarget(Principal caller, Service before, Service after) {
        Service target = SpecsInUse.stable(after);
        if (!target.getSpec().equals(before.getSpec()) && !target.getSpec().equals(after.getSpec())) {
            checkService(caller, SpecsInUse.stable(before), target);
        }
    }

    /** Whether some users may not change the tasks of the specification. */
    static boolean hasAnyAccess(View view, ServiceSpec spec) {
        return new HostAccessPolicy(view, new StackScope(List.of("*")))
                .findServiceAccess(spec)
                .isPresent();
    }

    /** Whether some users may change the tasks of the second specification, but not those of the first. */
    public static boolean hasMoreAccess(View view, ServiceSpec first, ServiceSpec second) {
        return Stream.of(StackScope.ALL, new StackScope(List.of("*")))
                .map(scope -> new HostAccessPolicy(view, scope))
                .anyMatch(policy -> policy.findServiceAccess(first).isPresent()
                        && policy.findServiceAccess(second).isEmpty());
    }

    /** All labels count, because plug-ins, proxies and the templates of tasks read them. */
    private static Optional<String> findRestrictedChange(Service before, Service after) {
        ServiceSpec from = before.getSpec();
        ServiceSpec to = after.getSpec();
        if (!to.getAnnotations().equals(from.getAnnotations())) {
            return Optional.of("changing the labels, routes or schedule of");
        }
        if (!to.getEndpoint().equals(from.getEndpoint())) {
            return Optional.of("changing the ports of");
        }
        boolean startsTasksOfJob = !to.getReplicatedJob().equals(from.getReplicatedJob())
                || after.getJobStatus().getJobIteration().getIndex()
                        != before.getJobStatus().getJobIteration().getIndex();
        return startsTasksOfJob ? Optional.of("running or scaling") : Optional.empty();
    }

    /** Returns whether {@link #checkVolumeUse} requires host access. */
    public boolean isPrivilegedVolume(String name) {
        return findPrivilegedUser(List.of(VolumeNamePattern.exactly(name))).isPresent();
    }

    /** Checks that the caller may read or change the volume's data and settings. The volume need not exist. */
    public void checkVolumeUse(Principal caller, String name) {
        findPrivilegedUser(List.of(VolumeNamePattern.exactly(name)))
                .ifPresent(service -> caller.require(
                        Permission.HOST_ACCESS,
                        () -> "access to volume " + ErrorValues.sanitize(name) + ", which the privileged service "
                                + service + " may mount,"));
    }

    /** Checks that the caller may run commands in the task and copy its files. */
    public void checkTask(Principal caller, Task task) {
        findTaskAccess(task)
                .ifPresent(access -> caller.require(
                        Permission.HOST_ACCESS,
                        () -> "access to task " + TaskNames.of(task) + ", which has " + access + ","));
    }

    /**
     * Checks that the caller may create the volume. Call this method and {@link #checkNetwork} only if the swarm
     * restricts operators.
     */
    public static void checkVolume(Principal caller, String name, Driver driver) {
        if (isHostVolume(driver)) {
            caller.require(
                    Permission.HOST_ACCESS,
                    () -> "volume " + ErrorValues.sanitize(name) + " is a directory or device of the host, which");
        }
    }

    /** A network with addresses of a host's own networks takes over the routes to those addresses. */
    boolean isIsolated(Network network) {
        return network.getIsolation() == Network.Isolation.ISOLATED
                && network.getSpec().getIpam().getConfigsList().stream()
                        .noneMatch(config -> view.nodes().all().stream()
                                .anyMatch(node -> HostRoutes.overlap(
                                        node.getDescription().getNetworking().getSubnetsList(), config.getSubnet())));
    }

    /** Checks that the caller may create a network that is not known to isolate its tasks. */
    public static void checkNetwork(Principal caller, String name) {
        caller.require(
                Permission.HOST_ACCESS,
                () -> "network " + ErrorValues.sanitize(name)
                        + " may use an interface or the addresses of a host, which");
    }
}
