package org.skep.runtime.docker.container;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.runtime.EngineSettings;
import org.skep.api.runtime.HostAccess;
import org.skep.api.runtime.NetworkConnection;
import org.skep.api.runtime.TaskDescription;

/**
 * The /etc/hosts of a task that is on the ingress network and on other networks. The engine would also list the ingress
 * address, in random order, although the task's peers cannot reach that address.
 */
record HostsFile(TaskDescription task, EngineSettings settings) {
    private static final String HOST_GATEWAY = "host-gateway";

    private static final String LOCAL_NAMES = """
            127.0.0.1\tlocalhost
            ::1\tlocalhost ip6-localhost ip6-loopback
            fe00::\tip6-localnet
            ff00::\tip6-mcastprefix
            ff02::1\tip6-allnodes
            ff02::2\tip6-allrouters
            """;

    /** Returns false if the engine's own file is right, or if only the engine has an address for the file. */
    boolean isNeeded() {
        return task.networks().stream().anyMatch(NetworkConnection::wayOut)
                && task.networks().size() > 1
                && task.networks().stream()
                        .noneMatch(network -> network.addresses().isEmpty())
                && !task.container().host().namespaces().contains(HostAccess.Namespace.UTS)
                && extraHosts().allMatch(host -> address(host).isPresent());
    }

    String content(String containerId) {
        StringBuilder text = new StringBuilder(LOCAL_NAMES);
        extraHosts().forEach(host -> text.append(address(host).orElseThrow() + "\t" + host.get(0) + "\n"));
        String hostname = task.container().hostname().isEmpty()
                ? containerId.replaceFirst("(?<=^.{12}).*", "")
                : task.container().hostname();
        String names = hostname.contains(".") ? hostname + " " + hostname.split("\\.", 2)[0] : hostname;
        task.networks().stream()
                .filter(network -> !network.wayOut())
                .sorted(Comparator.comparing(NetworkConnection::runtimeName))
                .flatMap(network -> network.addresses().stream())
                .forEach(address -> text.append(address.replaceFirst("/.*", "") + "\t" + names + "\n"));
        return text.toString();
    }

    /** Each entry has a name and an address. */
    private Stream<List<String>> extraHosts() {
        return task.container().names().hosts().stream().map(host -> List.of(host.split(":", 2)));
    }

    private Optional<String> address(List<String> host) {
        return !host.get(1).equals(HOST_GATEWAY)
                ? Optional.of(host.get(1))
                : Stream.of("host-gateway-ip", "host-gateway-ips")
                        .flatMap(key -> settings.values(key).stream())
                        .findFirst()
                        .or(this::bridgeAddress);
    }

    private Optional<String> bridgeAddress() {
        try {
            return Stream.ofNullable(NetworkInterface.getByName(
                            settings.values("bridge").stream().findFirst().orElse("docker0")))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(Inet4Address.class::isInstance)
                    .map(InetAddress::getHostAddress)
                    .findFirst();
        } catch (SocketException e) {
            return Optional.empty();
        }
    }
}
