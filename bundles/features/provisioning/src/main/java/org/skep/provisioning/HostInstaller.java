package org.skep.provisioning;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/**
 * Installs Skep on a host and joins the host to the swarm.
 *
 * @param distribution the distribution to install
 * @param fingerprint the distribution's fingerprint
 * @param clusterId the ID of the swarm
 * @param runtime the value of the {@code runtime} setting of {@code skepd}
 * @param installDependencies whether to install missing dependencies
 * @param settings further settings of {@code skepd}
 * @param joinCommand the {@code swarm join} command, which contains a secret token
 */
record HostInstaller(
        LocalDistribution distribution,
        String fingerprint,
        String clusterId,
        String runtime,
        boolean installDependencies,
        HostSettings settings,
        String joinCommand) {

    /**
     * Prepares the host, uploads the distribution unless the host already has it, and joins the swarm.
     *
     * @param progress receives the name of each step
     * @param warnings receives the problems that do not prevent the host from joining
     * @return the node's ID
     */
    String installAndJoin(RemoteHost host, Consumer<String> progress, Consumer<String> warnings)
            throws InterruptedException {
        progress.accept(
                installDependencies ? "installing Java and an engine if they are missing" : "checking the host");
        // The prepare step prints the fingerprint of the distribution that is installed on the host.
        if (!host.run("prepare", runtime, Boolean.toString(installDependencies), clusterId)
                .equals(fingerprint)) {
            progress.accept("uploading Skep");
            // Closing the pipe ends tar, even if the upload is interrupted.
            try (InputStream archive = distribution.archive()) {
                host.run(archive, "unpack");
            } catch (IOException e) {
                throw LocalDistribution.unreadable(e);
            }
        }
        if (installDependencies) {
            progress.accept("installing HAProxy and tools if they are missing");
            host.run("haproxy").lines().forEach(warnings);
            host.run("tools").lines().forEach(warnings);
        }
        if (!settings.lines().isEmpty()) {
            progress.accept("writing the settings");
            host.run(RemoteHost.input(settings.lines()), "configure");
        }
        progress.accept("starting skepd and joining the swarm");
        String nodeId = host.run(RemoteHost.input(joinCommand + "\n"), "join", runtime, clusterId);
        host.run("boot").lines().forEach(warnings);
        return nodeId;
    }

    @Override
    public String toString() {
        return "HostInstaller[" + clusterId + "]";
    }
}
