package org.skep.agent.task;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.agent.network.NetworkMapper;
import org.skep.agent.secret.SecretVariables;
import org.skep.agent.secret.TaskSecretFiles;
import org.skep.api.SkepException;
import org.skep.api.runtime.ContainerConfig;
import org.skep.api.runtime.ContainerLabels;
import org.skep.api.runtime.HealthCheck;
import org.skep.api.runtime.HostAccess;
import org.skep.api.runtime.LogDriver;
import org.skep.api.runtime.NameResolution;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.PublishedPort;
import org.skep.api.runtime.ResourceLimits;
import org.skep.api.runtime.TaskDescription;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.GenericResource;
import org.skep.protocol.HealthConfig;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkAttachment;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PreStartSteps;
import org.skep.protocol.ResourceRequirements;
import org.skep.protocol.Resources;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.Task;
import org.skep.protocol.TaskNames;
import org.skep.protocol.TaskPorts;
import org.skep.protocol.Times;
import org.skep.protocol.worker.WorkerTask;

/** Converts a task to the {@link TaskDescription} that runtime drivers use. */
final class TaskDescriptionMapper {

    private TaskDescriptionMapper() {}

    /**
     * Omits volumes and networks that are not attached. A terminated task has already released its volumes and
     * networks, and neither reading the log nor removing the task requires them.
     *
     * @throws SkepException if the task is not a container task
     */
    static TaskDescription of(WorkerTask record) {
        Task task = record.getTask();
        if (!task.getSpec().hasContainer()) {
            throw SkepException.user("TASK_KIND_UNKNOWN", "the task has no container", "");
        }
        String name = TaskNames.full(task);
        return new TaskDescription(
                task.getId(),
                name,
                task.getServiceId(),
                task.getServiceAnnotations().getName(),
                task.getNodeId(),
                container(record),
                limits(task),
                ports(record),
                networks(record, name),
                labels(record, name));
    }

    private static ContainerConfig container(WorkerTask record) {
        Task task = record.getTask();
        ContainerSpec spec = task.getSpec().getContainer();
        return ContainerConfig.of(spec.getImage())
                .command(spec.getCommandList())
                .args(spec.getArgsList())
                .env(environment(record))
                .hostname(spec.getHostname())
                .workdir(spec.getDir())
                .user(spec.getUser())
                .groups(spec.getGroupsList())
                .labels(spec.getLabelsMap())
                .init(spec.hasInit() ? Optional.of(spec.getInit().getValue()) : Optional.empty())
                .tty(spec.getTty())
                .openStdin(spec.getOpenStdin())
                .readOnly(spec.getReadOnly())
                .stopSignal(spec.getStopSignal())
                .stopGracePeriod(
                        spec.hasStopGracePeriod()
                                ? Times.duration(spec.getStopGracePeriod())
                                : ContainerConfig.DEFAULT_STOP_GRACE_PERIOD)
                .healthCheck(spec.hasHealthcheck() ? Optional.of(healthCheck(spec.getHealthcheck())) : Optional.empty())
                .mounts(TaskMountMapper.of(record))
                .files(TaskSecretFiles.of(record))
                .capabilityAdd(spec.getCapabilityAddList())
                .capabilityDrop(spec.getCapabilityDropList())
                .names(nameResolution(spec, record.getNameServersList()))
                .kernel(KernelSettingsMapper.of(spec))
                .host(host(spec.getHost()))
                .log(logDriver(task))
                .resumes(task.getResumes())
                .registryAuth(spec.getPullOptions().getRegistryAuth())
                .build();
    }

    private static HostAccess host(org.skep.protocol.HostAccess spec) {
        return new HostAccess(
                spec.getPrivileged(),
                spec.getDevicesList().stream()
                        .map(device ->
                                new HostAccess.Device(device.getSource(), device.getTarget(), device.getPermissions()))
                        .toList(),
                spec.getNamespacesList().stream()
                        .map(namespace -> HostAccess.Namespace.valueOf(namespace.name()))
                        .collect(Collectors.toSet()),
                spec.getDeviceRulesList(),
                spec.getRequestsList().stream()
                        .map(request -> new HostAccess.DeviceRequest(
                                request.getDriver(),
                                (int) request.getCount(),
                                request.getIdsList(),
                                request.getCapabilitiesList(),
                                request.getOptionsMap()))
                        .toList());
    }

    private static HealthCheck healthCheck(HealthConfig config) {
        return new HealthCheck(
                config.getTestList(),
                Times.duration(config.getInterval()),
                Times.duration(config.getTimeout()),
                config.getRetries(),
                Times.duration(config.getStartPeriod()),
                Times.duration(config.getStartInterval()));
    }

    /** Adds the secret variables, and a variable for each kind of generic resource that is assigned to the task. */
    private static List<String> environment(WorkerTask record) {
        Task task = record.getTask();
        List<String> environment = new ArrayList<>(task.getSpec().getContainer().getEnvList());
        environment.addAll(SecretVariables.read(record));
        Map<String, String> valuesByKind = new TreeMap<>();
        for (GenericResource resource : task.getAssignedGenericResourcesList()) {
            if (resource.hasNamedResourceSpec()) {
                valuesByKind.merge(
                        resource.getNamedResourceSpec().getKind(),
                        resource.getNamedResourceSpec().getValue(),
                        (one, other) -> one + "," + other);
            } else {
                valuesByKind.put(
                        resource.getDiscreteResourceSpec().getKind(),
                        Long.toString(resource.getDiscreteResourceSpec().getValue()));
            }
        }
        valuesByKind.forEach(
                (kind, values) -> environment.add("DOCKER_RESOURCE_" + kind.toUpperCase(Locale.ROOT) + "=" + values));
        return environment;
    }

    /**
     * @param swarmDnsServers the DNS servers for service discovery, which replace the task's own DNS servers and
     *     forward all other queries to those servers
     */
    private static NameResolution nameResolution(ContainerSpec spec, List<String> swarmDnsServers) {
        List<String> hosts = new ArrayList<>();
        for (String host : spec.getHostsList()) {
            // The format is that of /etc/hosts: an address, then its names.
            String[] fields = host.strip().split("\\s+");
            Arrays.stream(fields).skip(1).forEach(name -> hosts.add(name + ":" + fields[0]));
        }
        return new NameResolution(
                hosts,
                swarmDnsServers.isEmpty() ? spec.getDnsConfig().getNameserversList() : swarmDnsServers,
                spec.getDnsConfig().getSearchList(),
                spec.getDnsConfig().getOptionsList());
    }

    private static LogDriver logDriver(Task task) {
        Driver driver =
                task.hasLogDriver() ? task.getLogDriver() : task.getSpec().getLogDriver();
        return new LogDriver(driver.getName(), driver.getOptionsMap());
    }

    private static ResourceLimits limits(Task task) {
        ResourceRequirements resources = task.getSpec().getResources();
        Resources limits = resources.getLimits();
        Resources reservations = resources.getReservations();
        return new ResourceLimits(
                limits.getNanoCpus(),
                limits.getMemoryBytes(),
                reservations.getNanoCpus(),
                reservations.getMemoryBytes(),
                resources.hasSwapBytes()
                        ? OptionalLong.of(resources.getSwapBytes().getValue())
                        : OptionalLong.empty(),
                resources.hasMemorySwappiness()
                        ? OptionalLong.of(resources.getMemorySwappiness().getValue())
                        : OptionalLong.empty());
    }

    private static List<PublishedPort> ports(WorkerTask record) {
        List<PublishedPort> ports = new ArrayList<>();
        for (PortConfig port : record.getTask().getEndpoint().getPortsList()) {
            PublishedPort hostPort = NetworkMapper.port(port);
            if (port.getPublishMode() == PortConfig.PublishMode.HOST) {
                ports.add(hostPort);
            } else if (record.getHostPorts()) {
                // The task cannot join the ingress network, so a host port stands in for the ingress port. Use any free
                // port, because the published port is shared by all tasks of the service.
                ports.add(new PublishedPort(hostPort.protocol(), hostPort.target(), 0));
            }
        }
        if (record.getHostPorts()) {
            // HTTP routes also reach the task through host ports.
            for (int target : TaskPorts.of(record.getTask())) {
                if (ports.stream()
                        .noneMatch(port -> port.protocol() == PublishedPort.Protocol.TCP && port.target() == target)) {
                    ports.add(new PublishedPort(PublishedPort.Protocol.TCP, target, 0));
                }
            }
        }
        return ports;
    }

    private static List<NetworkConnection> networks(WorkerTask record, String taskName) {
        List<NetworkConnection> connections = new ArrayList<>();
        for (NetworkAttachment attachment : record.getTask().getNetworksList()) {
            Network network = attachment.getNetwork();
            if (TaskNetworks.hasNetwork(record, network.getId())) {
                connections.add(new NetworkConnection(
                        record.getNetworkNamesOrThrow(network.getId()),
                        network.getSpansSwarm() ? List.of() : aliases(attachment, record.getTask(), taskName),
                        attachment.getAddressesList(),
                        network.getSpec().getIngress(),
                        attachment.getDriverAttachmentOptsMap()));
            }
        }
        return connections;
    }

    /**
     * Returns the task's aliases for the runtime's own DNS. The caller omits the aliases on overlay networks, where the
     * runtime would resolve an alias only to the tasks on this host.
     */
    private static List<String> aliases(NetworkAttachment attachment, Task task, String taskName) {
        List<String> aliases = new ArrayList<>(attachment.getAliasesList());
        // The service's name must not resolve to the task of a pre-start step.
        String serviceName = task.getServiceAnnotations().getName();
        for (String alias : PreStartSteps.isStep(task) ? List.of(taskName) : List.of(serviceName, taskName)) {
            if (!alias.isEmpty() && !aliases.contains(alias)) {
                aliases.add(alias);
            }
        }
        return aliases;
    }

    private static Map<String, String> labels(WorkerTask record, String name) {
        Task task = record.getTask();
        Map<String, String> labels = new HashMap<>(task.getAnnotations().getLabelsMap());
        labels.put("com.docker.swarm.task", "");
        labels.put("com.docker.swarm.task.id", task.getId());
        labels.put("com.docker.swarm.task.name", name);
        labels.put("com.docker.swarm.node.id", task.getNodeId());
        labels.put("com.docker.swarm.service.id", task.getServiceId());
        labels.put("com.docker.swarm.service.name", task.getServiceAnnotations().getName());
        if (task.getSpec().hasRestart() && task.getSpec().getRestart().getCondition() == RestartCondition.NONE) {
            labels.put(ContainerLabels.ONCE, "");
        }
        String ingressPorts = Stream.concat(
                        task.getEndpoint().getPortsList().stream()
                                .filter(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS)
                                .map(PortConfig::getTargetPort),
                        TaskPorts.of(task).stream())
                .distinct()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        if (!ingressPorts.isEmpty() && task.getNetworksCount() > 1) {
            labels.put(ContainerLabels.INGRESS_PORTS, ingressPorts);
        }
        SecretVariables.files(record)
                .forEach((variable, file) -> labels.put(ContainerLabels.SECRET_VARIABLE + variable, file.toString()));
        return labels;
    }
}
