package org.skep.sandbox;

import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.RestartPolicy;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Opens the ports of container nodes on localhost. A local engine publishes the ports, because ports below 1024 require
 * root. A remote engine publishes nothing: tunnels carry the connections through its API.
 */
record ContainerPorts(EngineObjects objects, Settings settings) {

    private static final Set<Integer> DAEMON_PORTS = Set.of(2377, 2378, ContainerNodes.SSH_PORT);

    /** Opens the endpoints of the daemons, until this process ends. */
    void openNodeEndpoints() throws IOException {
        Engine engine = objects.engine();
        SandboxDirectory directory = objects.context().directory();
        for (String node : settings.nodes()) {
            String container = objects.name(node);
            if (!engine.endpoint().isLocal()) {
                int dashboard = settings.addresses().dashboardPort(node);
                EngineTunnel.open(engine, settings.addresses().sshPort(node), container, ContainerNodes.SSH_PORT);
                EngineTunnel.open(engine, dashboard, container, dashboard);
            }
            directory.createPrivate(directory.resolve(node));
            Path socket = directory.resolve(node + "/docker.sock");
            Files.deleteIfExists(socket);
            try {
                String target = "UNIX-CONNECT:" + ContainerNodes.STATE_DIRECTORY + "/docker.sock";
                EngineTunnel.open(engine, UnixDomainSocketAddress.of(socket), container, target);
            } catch (IOException e) {
                // Only "env --docker" requires the socket, whose path can be too long.
                System.err.println("cannot listen on " + socket + ": " + SandboxException.describe(e));
            }
        }
    }

    Closeable open(Port port) throws IOException, InterruptedException {
        boolean isDashboard =
                settings.nodes().stream().anyMatch(node -> settings.addresses().dashboardPort(node) == port.number());
        if (port.tcp() && (isDashboard || DAEMON_PORTS.contains(port.number()))) {
            throw new SandboxException("skepd uses this port on each node");
        }
        String container = forwarder(port);
        if (objects.engine().endpoint().isLocal()) {
            String binding = AddressBlock.LOCALHOST + ":" + port.number() + ":" + port;
            startForwarder(container, port, List.of(PortBinding.parse(binding)));
            return () -> remove(container);
        }
        EngineTunnel tunnel = openTunnel(container, port);
        try {
            startForwarder(container, port, List.of());
        } catch (IOException e) {
            tunnel.close();
            throw e;
        }
        return () -> {
            tunnel.close();
            remove(container);
        };
    }

    /** Returns the name of the port's container. */
    String forwarder(Port port) {
        return objects.name(port.protocol() + "-" + port.number());
    }

    private EngineTunnel openTunnel(String container, Port port) throws IOException {
        if (!port.tcp()) {
            throw new SandboxException("UDP ports require an engine on this machine");
        }
        try {
            return EngineTunnel.open(objects.engine(), port.number(), container, port.number());
        } catch (BindException e) {
            throw port.isPrivileged() && objects.context().directory().uid() != 0
                    ? new SandboxException("a port below 1024 requires root, or an engine on this machine", e)
                    : e;
        }
    }

    private void startForwarder(String container, Port port, List<PortBinding> bindings)
            throws IOException, InterruptedException {
        Engine engine = objects.engine();
        HostConfig config = new HostConfig()
                .withInit(true)
                .withRestartPolicy(RestartPolicy.onFailureRestart(0))
                .withNetworkMode(objects.network())
                .withPortBindings(bindings)
                // The privileged nodes write to the volumes, so SELinux could deny the access.
                .withSecurityOpts(List.of("label=disable"))
                .withMounts(List.of(
                        objects.installation().withReadOnly(true),
                        objects.exchange().withReadOnly(true)));
        String[] command = {
            "sh",
            EngineObjects.INSTALLATION + "/share/sandbox/forwarder-init",
            port.toString(),
            EngineObjects.EXCHANGE + "/nodes"
        };
        try {
            engine.call("start the container " + container, docker -> {
                objects.container(docker, settings.image(), config, command)
                        .withName(container)
                        .withExposedPorts(bindings.stream()
                                .map(PortBinding::getExposedPort)
                                .toList())
                        .exec();
                return docker.startContainerCmd(container).exec();
            });
            objects.context().timeout().await("the container " + container + " is ready", () -> {
                int restarts = engine.call(
                        "inspect " + container,
                        docker -> docker.inspectContainerCmd(container).exec().getRestartCount());
                String output = engine.logs(container);
                if (restarts > 0) {
                    throw new SandboxException("the container " + container + " has failed: " + output);
                }
                return output.lines().anyMatch(NodeForwarder.READY::equals);
            });
        } catch (IOException e) {
            remove(container);
            throw e;
        }
    }

    /** Removes the forwarders of an earlier publisher. */
    void closeAll() throws IOException, InterruptedException {
        for (Container container : objects.engine().containers(objects.labelFilter())) {
            if (List.of(container.getNames()).stream().anyMatch(name -> name.matches(".*-(tcp|udp)-\\d+"))) {
                remove(container.getId());
            }
        }
    }

    private void remove(String container) throws IOException {
        try {
            objects.engine().removeContainer(container);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
