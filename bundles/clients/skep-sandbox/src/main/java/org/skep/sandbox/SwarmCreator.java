package org.skep.sandbox;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.skep.access.keys.KeyFiles;

/** Joins new nodes to a swarm, and gives the user SSH access. */
record SwarmCreator(Context context, Settings settings, Nodes nodes) {

    private static final String OVERLAY_WARNING = "overlay networks are unavailable";

    private interface Step {
        String run(String node) throws IOException, InterruptedException;
    }

    void create() throws IOException, InterruptedException {
        addAdmin();
        List<String> all = settings.nodes();
        String manager = all.getFirst();
        String address = nodes.managerAddress(manager);
        nodes.skep(manager, "", "swarm", "init", "--listen-addr", address);
        String token = nodes.skep(manager, "", "swarm", "join-token", "--quiet", "worker");
        onEach(
                all.subList(1, all.size()),
                node -> nodes.skep(
                        node,
                        token,
                        "swarm",
                        "join",
                        "--token",
                        "-",
                        "--listen-addr",
                        nodes.managerAddress(node),
                        address));
        context.timeout()
                .await(
                        "all nodes are ready",
                        () -> nodes.skep(manager, "", "node", "ls", "--format", "{{.Status}}")
                                .equals("Ready\n".repeat(all.size())));
        if (settings.hasContainers()) {
            warnAboutOverlayNetworks();
        }
    }

    /** The nodes use the kernel of the engine, which can lack a module. */
    private void warnAboutOverlayNetworks() throws IOException, InterruptedException {
        onEach(
                        settings.nodes(),
                        node -> nodes.skep(node, "", "info", "--format", "{{range .Warnings}}{{println .}}{{end}}"))
                .stream()
                .flatMap(String::lines)
                .filter(warning -> warning.contains(OVERLAY_WARNING))
                .distinct()
                .forEach(warning -> System.err.println("warning: " + warning));
    }

    /** The admin is a local user of each node, and can therefore log in even after the node has left the swarm. */
    private void addAdmin() throws IOException, InterruptedException {
        SandboxDirectory directory = context.directory();
        try {
            KeyFiles.loadOrCreate(directory.resolve("admin_key"), "skep-sandbox");
        } catch (GeneralSecurityException e) {
            throw new SandboxException("cannot create an SSH key: " + e.getMessage(), e);
        }
        String key = directory.read("admin_key.pub");
        List<String> hostKeys = onEach(settings.nodes(), node -> {
            nodes.skep(node, key, "user", "add", "admin", "--local", "--role", "admin", "--key", "-");
            return node + " " + nodes.hostKey(node).strip() + "\n";
        });
        directory.write("known_hosts", String.join("", hostKeys));
        StringBuilder config = new StringBuilder();
        for (String node : settings.nodes()) {
            config.append("""
                    Host %s
                        HostName %s
                        Port %d
                        HostKeyAlias %1$s
                    """.formatted(
                    node, settings.addresses().host(node), settings.addresses().sshPort(node)));
        }
        directory.write("ssh_config", config + """
                Host *
                    User admin
                    IdentityFile %1$s/admin_key
                    IdentitiesOnly yes
                    IdentityAgent none
                    UserKnownHostsFile %1$s/known_hosts
                    StrictHostKeyChecking yes
                    CheckHostIP no
                    LogLevel ERROR
                """.formatted(directory.path()));
    }

    /** Runs a step on all nodes at the same time. */
    private List<String> onEach(List<String> selected, Step step) throws IOException, InterruptedException {
        List<Future<String>> started = selected.stream()
                .map(node -> Timeout.start(() -> step.run(node)))
                .toList();
        try {
            List<String> results = new ArrayList<>();
            for (Future<String> result : started) {
                // Each step has its own timeout.
                results.add(Timeout.NONE.get("the nodes respond", result));
            }
            return results;
        } finally {
            started.forEach(result -> result.cancel(true));
        }
    }
}
