package org.skep.compose.projects;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.skep.api.command.Session;
import org.skep.api.runtime.ContainerLabels;
import org.skep.command.support.value.PortParser;
import org.skep.command.support.value.ValueErrors;
import org.skep.compose.Project;
import org.skep.compose.SwarmNames;
import org.skep.control.Stacks;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.EndpointSpec;
import org.skep.protocol.HealthConfig;
import org.skep.protocol.Mount;
import org.skep.protocol.PortConfig;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.value.ShellWords;
import org.skep.shell.remote.RemoteClient;
import org.skep.template.task.TaskTemplates;

/**
 * The settings in which a one-off container differs from its service. An empty string or list keeps the service's
 * value.
 *
 * @param name the container name, or empty to generate a name
 * @param env additional variables, as {@code KEY=VALUE}
 * @param volumes additional mounts, as {@code SOURCE:TARGET[:ro]}
 * @param ports additional published ports, as {@code [ADDRESS:]PORT:PORT}
 * @param servicePorts whether to also publish the service's ports
 * @param autoRemove whether to remove a detached container after the container exits
 */
public record OneOffSpec(
        String name,
        List<String> command,
        Optional<String> entrypoint,
        List<String> env,
        String user,
        String workdir,
        List<String> volumes,
        List<String> ports,
        boolean servicePorts,
        boolean tty,
        boolean detach,
        boolean autoRemove) {

    /**
     * Disables the health check. The service's health check tests the service's usual program, so the check could fail
     * and stop the one-off command.
     */
    private static final HealthConfig NO_HEALTH_CHECK =
            HealthConfig.newBuilder().addTest("NONE").build();

    private static final String OPTION_LABEL_PREFIX = "skep.";

    /** Derives the spec of the one-off service from the spec of a project's service. */
    ServiceSpec toServiceSpec(ServiceSpec base, Project project, Session session) {
        ServiceSpec.Builder spec = base.toBuilder();
        String generatedName = base.getAnnotations().getName() + "_run_"
                + UUID.randomUUID().toString().substring(0, 8);
        spec.getAnnotationsBuilder()
                .setName(name.isEmpty() ? SwarmNames.shortened(generatedName, SwarmNames.MAX_DNS_LABEL) : name)
                .putLabels(Stacks.ONE_OFF_LABEL, "True");
        // Options such as a schedule or autoscaling apply to the service, and not to a single container.
        base.getAnnotations().getLabelsMap().keySet().stream()
                .filter(label -> label.startsWith(OPTION_LABEL_PREFIX))
                .forEach(label -> spec.getAnnotationsBuilder().removeLabels(label));
        if (autoRemove && detach) {
            spec.getAnnotationsBuilder().putLabels(OneOffRemover.LABEL, "");
        }
        spec.getReplicatedBuilder().setReplicas(1);
        if (!servicePorts) {
            spec.clearEndpoint();
        }
        EndpointSpec.Builder endpoint = spec.getEndpointBuilder();
        volumes.forEach(
                volume -> putMount(spec.getTaskBuilder().getContainerBuilder(), parseMount(volume, project, session)));
        ports.forEach(port -> endpoint.addAllPorts(parsePorts(port)));
        spec.getTaskBuilder().clearPreStart();
        spec.getTaskBuilder().getRestartBuilder().setCondition(RestartPolicy.RestartCondition.NONE);
        // Remove the aliases, so that the service's DNS name does not resolve to the one-off container.
        spec.getTaskBuilder().getNetworksBuilderList().forEach(network -> network.clearAliases());
        ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
        container.setHealthcheck(NO_HEALTH_CHECK);
        container.setTty(tty).setOpenStdin(!detach);
        if (!detach) {
            // Start the container only after the client has attached, so that no output is lost.
            container.putLabels(ContainerLabels.ATTENDED, "");
        }
        env.forEach(variable -> container.addEnv(TaskTemplates.escapeVariable(variable)));
        if (!command.isEmpty() || entrypoint.isPresent()) {
            container.clearArgs().addAllArgs(command);
        }
        entrypoint
                .map(text -> ValueErrors.parse(ShellWords::split, text))
                .ifPresent(words -> container.clearCommand().addAllCommand(words.isEmpty() ? List.of("") : words));
        if (!user.isEmpty()) {
            container.setUser(user);
        }
        if (!workdir.isEmpty()) {
            container.setDir(workdir);
        }
        return spec.build();
    }

    /** Adds a mount, and removes any other mount with the same target. */
    private static void putMount(ContainerSpec.Builder container, Mount mount) {
        List<Mount> others = container.getMountsList().stream()
                .filter(other ->
                        !stripTrailingSlashes(other.getTarget()).equals(stripTrailingSlashes(mount.getTarget())))
                .toList();
        container.clearMounts().addAllMounts(others).addMounts(mount);
    }

    static String stripTrailingSlashes(String path) {
        return path.replaceFirst("/+$", "");
    }

    private static Mount parseMount(String text, Project project, Session session) {
        String[] parts = text.split(":");
        boolean readOnly = parts.length == 3 && parts[2].equals("ro");
        if (parts.length < 2
                || parts.length > 3
                || !parts[1].startsWith("/")
                || parts.length == 3 && !readOnly && !parts[2].equals("rw")) {
            throw ValueErrors.invalid(text, "a mount", "use ./data:/data, or ./data:/data:ro");
        }
        Mount.Builder mount = Mount.newBuilder().setTarget(parts[1]).setReadonly(readOnly);
        String source = RemoteClient.posixName(session, parts[0]);
        if (source.startsWith("/") || source.startsWith(".")) {
            Optional<String> workingDirectory = session.environment("SKEP_PWD");
            if (workingDirectory.isEmpty() && !source.startsWith("/")) {
                throw ValueErrors.invalid(
                        text, "a mount", "use an absolute path, because this session has no working directory");
            }
            mount.setType(Mount.Type.BIND)
                    .setSource(Path.of(workingDirectory.orElse("/"))
                            .resolve(source)
                            .normalize()
                            .toString())
                    .getBindOptionsBuilder()
                    .setCreatemountpoint(true);
        } else {
            mount.setType(Mount.Type.VOLUME)
                    .setSource(Optional.ofNullable(project.volumes().get(source))
                            .map(volume -> volume.spec().getAnnotations().getName())
                            .orElse(source));
        }
        return mount.build();
    }

    /** Parses a port mapping with an optional host address in front. */
    private static List<PortConfig> parsePorts(String text) {
        int addressEnd = text.lastIndexOf(':', text.lastIndexOf(':') - 1);
        String address = text.contains("=") || addressEnd < 0 ? "" : text.substring(0, addressEnd);
        return PortParser.parse(text.substring(address.isEmpty() ? 0 : addressEnd + 1)).stream()
                .map(port -> port.toBuilder().setPublishMode(PortConfig.PublishMode.HOST))
                .map(port -> address.isEmpty() ? port : port.setHostIp(address))
                .map(PortConfig.Builder::build)
                .toList();
    }
}
