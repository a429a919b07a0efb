package org.skep.sandbox;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateNetworkCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import com.github.dockerjava.api.model.RestartPolicy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Creates the network, volumes and containers of container nodes, only through the engine's API. */
final class ContainerCreator {

    /** A mount at one of these paths would hide files of the node. */
    private static final Pattern SYSTEM_PATH = Pattern.compile("(?s)/(|tmp|run|usr|var(/lib|/log|/tmp)?|usr/share"
            + "|(bin|dev|etc|lib|lib64|proc|sandbox|sbin|sys|usr/(s?bin|lib|libexec)|var/lib/(docker|skep))(/.*)?)");

    private static final Pattern NAME_SERVER = Pattern.compile("(?m)^nameserver\\s+(\\S+)");
    private static final String MTU_OPTION = "com.docker.network.driver.mtu";
    private static final long SHM_BYTES = 1L << 30;

    private final Context context;
    private final Engine engine;
    private final EngineObjects objects;
    private final String image;

    ContainerCreator(EngineObjects objects, String image) {
        this.context = objects.context();
        this.engine = objects.engine();
        this.objects = objects;
        this.image = image;
    }

    /** Returns the real paths of the values of {@code --share}. */
    static List<Path> resolveShares(List<String> requested) throws IOException {
        Set<Path> shares = new TreeSet<>();
        for (String name : requested) {
            if (!Files.isDirectory(Path.of(name))) {
                throw new SandboxException("cannot share '" + name + "': there is no such directory");
            }
            Path path = Path.of(name).toRealPath();
            if (SYSTEM_PATH.matcher(path.toString()).matches()
                    || path.toString().contains("\n")) {
                throw new SandboxException("cannot share '" + name
                        + "': the nodes need their own directory there; share another directory");
            }
            shares.add(path);
        }
        return shares.stream()
                .filter(path -> shares.stream().noneMatch(other -> !other.equals(path) && path.startsWith(other)))
                .toList();
    }

    /** Returns the settings with the address of the network. */
    Settings create(Settings initial, List<Path> shares) throws IOException, InterruptedException {
        List<Mount> binds = new ArrayList<>();
        // A node's own DNS server is on its loopback interface, which builds and containers without networks cannot
        // reach. The nodes load kernel modules from the engine's machine, if that machine has the directory.
        Mount modules = bind("/lib/modules").withReadOnly(true);
        Optional<String> withModules = runProbe(List.of(modules), "cat", "/etc/resolv.conf");
        withModules.ifPresent(_ -> binds.add(modules));
        String resolver = withModules.isPresent()
                ? withModules.get()
                : runProbe(List.of(), "cat", "/etc/resolv.conf").orElse("");
        String servers = NAME_SERVER
                .matcher(resolver)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.joining(" "));
        for (Path share : shares) {
            requireVisible(share);
            binds.add(bind(share.toString()));
        }
        if (!shares.isEmpty()) {
            System.err.println(
                    "The nodes share " + shares.stream().map(Path::toString).collect(Collectors.joining(", ")) + ".");
        }

        Settings settings = initial.withNetwork(engine.call("create the network", this::createNetwork));
        context.directory().save(settings);
        copyFiles(shares);
        for (String node : settings.nodes()) {
            createNode(settings, node, servers, binds);
        }
        return settings;
    }

    /** The engine's machine can have another directory under the same path. */
    private void requireVisible(Path share) throws IOException, InterruptedException {
        if (!Files.isWritable(share)) {
            requireSameFile(share, share);
            return;
        }
        Path marker = Files.createTempFile(share, ".skep-sandbox", "");
        try {
            requireSameFile(share, marker);
        } finally {
            Files.delete(marker);
        }
    }

    /** Compares the modification time, because a virtual machine's file sharing changes other attributes. */
    private void requireSameFile(Path share, Path file) throws IOException, InterruptedException {
        String seen = runProbe(List.of(bind(share.toString())), "stat", "-c", "%Y", file.toString())
                .orElse("");
        if (!seen.strip().equals(Long.toString(Files.getLastModifiedTime(file).to(TimeUnit.SECONDS)))) {
            throw new SandboxException("cannot share '" + share + "': the engine at "
                    + engine.endpoint().host()
                    + " cannot see this directory; add the directory to the engine's file sharing, or omit --share");
        }
    }

    /** Returns the output of a program in a temporary container, or nothing if the engine rejects the mounts. */
    private Optional<String> runProbe(List<Mount> mounts, String... command) throws IOException, InterruptedException {
        // SELinux restricts ordinary containers, but not the privileged nodes.
        HostConfig config = new HostConfig().withMounts(mounts).withSecurityOpts(List.of("label=disable"));
        String name = objects.name("probe");
        try {
            boolean accepted = engine.call("run a container of the nodes' image", docker -> {
                try {
                    objects.container(docker, image, config, command)
                            .withName(name)
                            .exec();
                    docker.startContainerCmd(name).exec();
                } catch (DockerException e) {
                    // Engines differ in the request and the status with which they reject a mount.
                    if (mounts.isEmpty()) {
                        throw e;
                    }
                    return false;
                }
                docker.waitContainerCmd(name).start().awaitCompletion();
                return true;
            });
            return accepted ? Optional.of(engine.logs(name)) : Optional.empty();
        } finally {
            engine.removeContainer(name);
        }
    }

    /** Nodes need fixed addresses, which the engine allows only in an explicit subnet. The first network finds one. */
    private String createNetwork(DockerClient docker) {
        Map<String, String> options = new HashMap<>();
        Optional.ofNullable(docker.inspectNetworkCmd()
                        .withNetworkId("bridge")
                        .exec()
                        .getOptions())
                .map(bridge -> bridge.get(MTU_OPTION))
                .ifPresent(mtu -> options.put(MTU_OPTION, mtu));
        CreateNetworkCmd create = docker.createNetworkCmd()
                .withName(objects.network())
                .withLabels(objects.labels())
                .withOptions(options);
        String id = create.exec().getId();
        String subnet = docker.inspectNetworkCmd().withNetworkId(id).exec().getIpam().getConfig().stream()
                .map(Network.Ipam.Config::getSubnet)
                .filter(candidate -> !candidate.contains(":"))
                .findFirst()
                .orElseThrow();
        docker.removeNetworkCmd(id).exec();
        create.withIpam(new Network.Ipam().withConfig(new Network.Ipam.Config().withSubnet(subnet)))
                .exec();
        return subnet.substring(0, subnet.indexOf('/'));
    }

    /** Fills the volumes through a container that never starts, because the nodes mount the installation read-only. */
    private void copyFiles(List<Path> shares) throws IOException, InterruptedException {
        SandboxDirectory directory = context.directory();
        directory.write(
                "exchange/shares", shares.stream().map(path -> path + "\n").collect(Collectors.joining()));
        String name = objects.name("files");
        engine.call("copy Skep to the engine", Timeout.NONE, docker -> {
            HostConfig config = new HostConfig().withMounts(List.of(objects.installation(), objects.exchange()));
            objects.container(docker, image, config, "true").withName(name).exec();
            try (InputStream files =
                    Archives.ofDirectories(context.installation(), List.of("bin", "bundles", "lib", "share"))) {
                docker.copyArchiveToContainerCmd(name)
                        .withRemotePath(EngineObjects.INSTALLATION)
                        .withTarInputStream(files)
                        .exec();
            }
            return docker.copyArchiveToContainerCmd(name)
                    .withRemotePath(EngineObjects.EXCHANGE)
                    .withTarInputStream(Archives.ofFile(directory.resolve("exchange/shares"), "shares"))
                    .exec();
        });
        engine.removeContainer(name);
    }

    private void createNode(Settings settings, String node, String dnsServers, List<Mount> binds)
            throws IOException, InterruptedException {
        int dashboard = settings.addresses().dashboardPort(node);
        context.directory().write(node + ".conf", """
                runtime = docker
                ssh-addr = 0.0.0.0:%d
                ui-addr = 127.0.0.1:%d
                reboot-command = kill -USR1 1
                """.formatted(ContainerNodes.SSH_PORT, dashboard));
        List<String> variables = new ArrayList<>(List.of(
                "DNS_SERVERS=" + dnsServers,
                "UI_PORT=" + dashboard,
                "FORWARDER_ADDRESSES=" + ContainerNodes.forwarderAddresses(settings),
                "SKEPD_OPTS=" + System.getenv().getOrDefault("SKEPD_OPTS", "")));
        new DockerConfig(System.getenv())
                .proxyVariables(engine.endpoint())
                .forEach((name, value) -> variables.add(name + "=" + value));
        List<Mount> mounts = new ArrayList<>(List.of(
                objects.volume(node + "-docker", "/var/lib/docker"),
                objects.volume(node + "-skep", ContainerNodes.STATE_DIRECTORY),
                objects.volume("backups", "/sandbox/backups"),
                objects.installation().withReadOnly(true),
                objects.exchange()));
        mounts.addAll(binds);
        List<PortBinding> ports = engine.endpoint().isLocal()
                ? List.of(
                        publish(settings.addresses().sshPort(node), ContainerNodes.SSH_PORT),
                        publish(dashboard, dashboard))
                : List.of();
        HostConfig config = new HostConfig()
                .withPrivileged(true)
                .withCgroupnsMode("private")
                .withInit(true)
                .withRestartPolicy(RestartPolicy.onFailureRestart(0))
                .withTmpFs(Map.of("/run", "exec"))
                .withShmSize(SHM_BYTES)
                .withNetworkMode(objects.network())
                .withPortBindings(ports)
                .withMounts(mounts);
        String address = ContainerNodes.address(settings, node);
        engine.call(
                "create " + node,
                docker -> objects.container(
                                docker, image, config, "sh", EngineObjects.INSTALLATION + "/share/sandbox/node-init")
                        .withName(objects.name(node))
                        .withHostName(node)
                        .withAliases(node)
                        .withIpv4Address(address)
                        .withExposedPorts(
                                ports.stream().map(PortBinding::getExposedPort).toList())
                        .withEnv(variables)
                        .exec());
    }

    private static PortBinding publish(int port, int target) {
        return new PortBinding(Ports.Binding.bindIpAndPort(AddressBlock.LOCALHOST, port), ExposedPort.tcp(target));
    }

    private static Mount bind(String path) {
        return new Mount().withType(MountType.BIND).withSource(path).withTarget(path);
    }
}
