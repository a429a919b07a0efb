package org.skep.provisioning;

import java.time.Duration;
import java.util.function.Consumer;
import org.skep.control.Clusters;
import org.skep.control.Control;
import org.skep.protocol.NodeRole;

/** Turns hosts into nodes of this swarm: installs Skep, joins the swarm and records the SSH address. */
record NodeProvisioner(HostInstaller installer, NodeRegistration registration) {

    /** The node label that holds the SSH address of a provisioned node. */
    static final String SSH_ADDRESS_LABEL = "org.skep.ssh";

    /** The time that an existing node may take to restart after an upgrade. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Fetches the join token and fingerprints the local distribution, once for all hosts.
     *
     * @param runtime the value of the {@code runtime} setting of {@code skepd}
     * @param installDependencies whether to install Java and a container engine if they are missing
     */
    static NodeProvisioner create(
            Control control, boolean manager, String runtime, boolean installDependencies, HostSettings settings)
            throws InterruptedException {
        // Read the current join token and the manager addresses, without rotating the token.
        Clusters.Invitation joinInfo =
                control.clusters().joinToken(manager ? NodeRole.NODE_ROLE_MANAGER : NodeRole.NODE_ROLE_WORKER, false);
        LocalDistribution distribution = LocalDistribution.running();
        HostInstaller installer = new HostInstaller(
                distribution,
                distribution.fingerprint(),
                control.clusters().get().getId(),
                runtime,
                installDependencies,
                settings,
                "swarm join --token " + joinInfo.token() + " "
                        + joinInfo.managers().stream().findFirst().orElse(""));
        return new NodeProvisioner(installer, new NodeRegistration(control, manager, RESTART_TIMEOUT));
    }

    /** Provisions one host, and returns its node ID. Steps that are already done are skipped. */
    String provision(RemoteHost host, Consumer<String> progress, Consumer<String> warnings)
            throws InterruptedException {
        String nodeId = installer.installAndJoin(host, progress, warnings);
        registration.register(nodeId, host.address());
        return nodeId;
    }
}
