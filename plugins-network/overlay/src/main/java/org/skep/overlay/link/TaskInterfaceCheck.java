package org.skep.overlay.link;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.api.network.Cidr;
import org.skep.api.runtime.TaskDescription;
import org.skep.overlay.config.MacAddresses;
import org.skep.overlay.config.OverlayNetwork;
import org.skep.overlay.host.HostSystem;
import org.skep.overlay.host.Sandboxes;
import org.skep.overlay.host.Sandboxes.Endpoint;
import org.skep.overlay.host.Sandboxes.Sandbox;

/**
 * Checks and repairs two settings inside a task's network namespace that the data plane needs and that the Docker
 * Engine sometimes gets wrong: the MAC addresses must be derived from the IPv4 addresses, and the default route must
 * use the ingress network. Thread-safe.
 */
public final class TaskInterfaceCheck {

    private static final String LIST_COMMANDS = "link show\naddr show\nroute show default\n";
    private static final Pattern GATEWAY = Pattern.compile("(?m)^default via (\\S+)");

    private final HostSystem host;
    private final Sandboxes engine;
    private volatile List<String> warnings = List.of();

    /**
     * A wrong setting in a task's network namespace.
     *
     * @param repair a command for {@code ip}; empty if Skep cannot repair the fault
     * @param fatal whether the fault must be repaired; false if the task may have made the change deliberately, as a
     *     VPN client does
     */
    private record Fault(String description, String repair, boolean fatal) {}

    public TaskInterfaceCheck(HostSystem host, Sandboxes engine) {
        this.host = host;
        this.engine = engine;
    }

    /**
     * Corrects what the engine has set up wrongly. Engine 28 ignores the MAC address when it connects an existing container,
     * and engines before 29 prefer a network with IPv6 for the default route.
     *
     * @throws SkepException if a fault remains
     */
    public void repair(String container, Collection<OverlayNetwork> overlays) throws InterruptedException {
        repair(container, engine.sandbox(container), overlays);
    }

    /** Like {@link #repair}, for a task that has just started. */
    public void setUp(TaskDescription task, Collection<OverlayNetwork> overlays) throws InterruptedException {
        Optional<Sandbox> sandbox = engine.sandbox(task.name());
        repair(task.name(), sandbox, overlays);
        Optional<Path> namespace = sandbox.flatMap(Sandbox::namespace);
        if (namespace.isPresent()) {
            new HostNameRedirect(host, task).apply(namespace.get());
        }
    }

    private void repair(String container, Optional<Sandbox> sandbox, Collection<OverlayNetwork> overlays)
            throws InterruptedException {
        List<Fault> faults = fatalFaults(sandbox, overlays);
        if (faults.isEmpty()) {
            return;
        }
        String commands = faults.stream().map(Fault::repair).collect(Collectors.joining());
        String repairFailure = "";
        try {
            if (!commands.isEmpty()) {
                runInNamespace(sandbox.orElseThrow(), commands);
            }
        } catch (SkepException e) {
            repairFailure = " (" + e.getMessage() + ")";
        }
        // Check again. Ignore remaining faults if the container has exited meanwhile, because exiting removes its
        // interfaces.
        faults = fatalFaults(engine.sandbox(container), overlays);
        if (!faults.isEmpty() && engine.sandbox(container).isPresent()) {
            throw SkepException.external(
                    "TASK_NETWORK_BROKEN",
                    "cannot set up the task's network: " + faults.get(0).description() + repairFailure,
                    "\"skep info\" on its node lists known network problems",
                    null);
        }
    }

    /** Returns the IDs of the running task containers on the network. */
    public List<String> tasksOn(OverlayNetwork network) {
        return engine.tasksOn(network.name());
    }

    /** Describes the faults of all tasks on a network, and changes nothing. */
    public List<String> faults(OverlayNetwork network, Collection<OverlayNetwork> overlays)
            throws InterruptedException {
        List<String> lines = new ArrayList<>();
        for (String container : tasksOn(network)) {
            Optional<Sandbox> sandbox = engine.sandbox(container);
            List<Fault> faults = sandbox.isEmpty() ? List.of() : faults(sandbox.get(), overlays);
            if (!faults.isEmpty() && engine.sandbox(container).isPresent()) {
                faults.forEach(fault -> lines.add("task " + sandbox.get().name() + ": " + fault.description()));
            }
        }
        return lines;
    }

    public List<String> warnings() {
        return warnings;
    }

    private List<Fault> fatalFaults(Optional<Sandbox> sandbox, Collection<OverlayNetwork> overlays)
            throws InterruptedException {
        return sandbox.isEmpty()
                ? List.of()
                : faults(sandbox.get(), overlays).stream().filter(Fault::fatal).toList();
    }

    private List<Fault> faults(Sandbox sandbox, Collection<OverlayNetwork> overlays) throws InterruptedException {
        Optional<String> listing = listing(sandbox);
        List<Fault> faults = new ArrayList<>();
        for (OverlayNetwork overlay : overlays) {
            Endpoint endpoint = sandbox.endpoints().get(overlay.name());
            if (endpoint == null) {
                continue;
            }
            if (listing.isPresent()) {
                faults.addAll(faults(sandbox, overlay, endpoint.address(), listing.get()));
            } else if (!endpoint.mac().equals(MacAddresses.of(endpoint.address()))) {
                faults.add(new Fault(wrongMac(overlay, endpoint.address(), endpoint.mac()), "", true));
            }
        }
        return faults;
    }

    private static List<Fault> faults(Sandbox sandbox, OverlayNetwork overlay, Cidr address, String listing) {
        Matcher addressLine = Pattern.compile("(?m)^(\\d+): (\\S+) +inet " + Pattern.quote(address.hostAddress()) + "/")
                .matcher(listing);
        if (!addressLine.find()) {
            return List.of(new Fault("no interface has its address " + address.hostAddress(), "", false));
        }
        List<Fault> faults = new ArrayList<>();
        Matcher mac = Pattern.compile("(?m)^" + addressLine.group(1) + ": .* link/ether (\\S+)")
                .matcher(listing);
        // Validate the interface name before using the name in a command, because a task can rename its interfaces.
        String device = addressLine.group(2).matches("[\\w.-]+") ? addressLine.group(2) : "unknown";
        if (mac.find() && !mac.group(1).equals(MacAddresses.of(address))) {
            faults.add(new Fault(
                    wrongMac(overlay, address, mac.group(1)),
                    "link set dev " + device + " address " + MacAddresses.of(address) + "\n",
                    true));
        }
        Matcher route = GATEWAY.matcher(listing);
        String gateway = route.find() ? route.group(1) : "no gateway";
        String expectedGateway = overlay.address().hostAddress();
        if (overlay.ingress() && !gateway.equals(expectedGateway)) {
            faults.add(new Fault(
                    "its default route uses " + gateway + " instead of " + expectedGateway
                            + " on the ingress network, so its published ports are not reachable through other hosts",
                    "route replace default via " + expectedGateway + " dev " + device + "\n",
                    sandbox.gateways().contains(gateway)));
        }
        return faults;
    }

    private static String wrongMac(OverlayNetwork overlay, Cidr address, String mac) {
        return "its MAC address on network " + overlay.name() + " is " + mac + " instead of " + MacAddresses.of(address)
                + ", so other hosts cannot reach it";
    }

    /**
     * Lists the links, addresses and default route in the container's namespace. Returns empty if the namespace cannot
     * be entered, in which case only the MAC address that the engine reports can be checked.
     */
    private Optional<String> listing(Sandbox sandbox) throws InterruptedException {
        if (sandbox.namespace().isEmpty()) {
            return Optional.empty();
        }
        try {
            String listing = runInNamespace(sandbox, LIST_COMMANDS);
            warnings = List.of();
            return Optional.of(listing);
        } catch (SkepException e) {
            // Warn only if the container is still running. An exiting container loses its namespace before the engine
            // reports the exit.
            if (engine.sandbox(sandbox.name()).isPresent()) {
                warnings = List.of("the routes of tasks are not checked, because skepd cannot enter their network"
                        + " namespaces: " + e.getMessage());
            }
            return Optional.empty();
        }
    }

    private String runInNamespace(Sandbox sandbox, String commands) throws InterruptedException {
        String ip = host.findProgram("ip").map(Object::toString).orElse("ip");
        return host.run(commands, "nsenter", "--net=" + sandbox.namespace().orElseThrow(), ip, "-o", "-batch", "-");
    }
}
