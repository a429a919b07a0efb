package org.skep.itests.peer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;

/**
 * Controls Skep or Docker swarm mode in a benchmark or comparison. Methods return when the operation is complete,
 * unless noted otherwise.
 */
public abstract class OrchestratorDriver {

    /** Runs a command that both orchestrators support. */
    public abstract Result run(VirtualHost via, List<String> arguments);

    /** Starts the daemon on a host that is on, and waits until it is ready. */
    public abstract void start(VirtualHost host);

    /** Creates a small object. Returns false if the write was rejected. */
    public abstract boolean write(VirtualHost via, String name);

    /** Creates objects in concurrent sessions, sequentially within each session. */
    public abstract void writeMany(VirtualHost via, String prefix, int sessions, int writesPerSession);

    /** Returns extra flags for {@code service create} that exclude unrelated work from the measurement. */
    public abstract List<String> serviceCreateFlags();

    /** Whether virtual IPs and the routing mesh work on this machine. */
    public abstract boolean supportsLoadBalancing();

    /** Returns the PIDs, in the machine's PID namespace, of the orchestrator's daemons on the host. */
    public abstract Set<Long> processes(VirtualHost host);

    private Result run(VirtualHost via, String... arguments) {
        return run(via, List.of(arguments));
    }

    public final void init(VirtualHost host) {
        run(host, "swarm", "init", "--advertise-addr", host.address()).expectSuccess();
    }

    /** Returns when the node reports that it has joined. */
    public final void join(VirtualHost host, VirtualHost manager, boolean asManager) {
        String token = run(manager, "swarm", "join-token", "-q", asManager ? "manager" : "worker")
                .expectSuccess()
                .strip();
        run(host, "swarm", "join", "--token", token, manager.address()).expectSuccess();
    }

    public final void leave(VirtualHost host) {
        run(host, "swarm", "leave", "--force");
    }

    public final void promote(VirtualHost via, VirtualHost node) {
        run(via, "node", "promote", node.name()).expectSuccess();
    }

    public final void demote(VirtualHost via, VirtualHost node) {
        run(via, "node", "demote", node.name()).expectSuccess();
    }

    /** Removes a node that has left or failed. */
    public final void removeNode(VirtualHost via, VirtualHost node) {
        run(via, "node", "demote", node.name());
        run(via, "node", "rm", "--force", node.name());
    }

    private String nodeColumn(VirtualHost via, VirtualHost node, String column) {
        Result result = run(via, "node", "ls", "--filter", "name=" + node, "--format", "{{." + column + "}}");
        return result.status() == 0 ? result.out().strip() : "";
    }

    public final boolean isReady(VirtualHost via, VirtualHost node) {
        return nodeColumn(via, node, "Status").equals("Ready");
    }

    /** Whether the node is listed as a reachable manager. */
    public final boolean isReachable(VirtualHost via, VirtualHost node) {
        return Set.of("Reachable", "Leader").contains(nodeColumn(via, node, "ManagerStatus"));
    }

    public final boolean isManager(VirtualHost via, VirtualHost node) {
        return !nodeColumn(via, node, "ManagerStatus").isEmpty();
    }

    public final boolean isLeader(VirtualHost via, VirtualHost node) {
        return nodeColumn(via, node, "ManagerStatus").equals("Leader");
    }

    /** Creates a service without waiting for its tasks. */
    public final void createService(VirtualHost via, String name, int replicas, String... flags) {
        List<String> arguments = new ArrayList<>(List.of("service", "create", "--detach", "--name", name));
        arguments.addAll(serviceCreateFlags());
        arguments.addAll(List.of(flags));
        arguments.addAll(List.of("--replicas", Integer.toString(replicas), "--stop-signal", "KILL"));
        arguments.addAll(List.of("busybox", "sleep", "100000"));
        run(via, arguments).expectSuccess();
    }

    /** Runs {@code service ARG...}. */
    public final void runServiceCommand(VirtualHost via, String... arguments) {
        List<String> line = new ArrayList<>(List.of("service"));
        line.addAll(List.of(arguments));
        run(via, line).expectSuccess();
    }

    /** The state of the service's last update, in lower case; empty if there is none. */
    public final String updateState(VirtualHost via, String service) {
        Result result = run(
                via, "service", "inspect", "--format", "{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}", service);
        return result.status() == 0 ? result.out().strip() : "";
    }

    public final void removeService(VirtualHost via, String name) {
        run(via, "service", "rm", name).expectSuccess();
    }

    /** Deploys a stack from a Compose file on the host without waiting for its tasks. */
    public final void deploy(VirtualHost via, Path file, String stack) {
        Result result;
        do {
            result = run(via, "stack", "deploy", "--detach", "--resolve-image=never", "-c", file.toString(), stack);
        } while (isRetryable(result));
        result.expectSuccess();
    }

    /** Whether a deploy failed only because an object that it created was not ready yet. */
    boolean isRetryable(Result deploy) {
        return false;
    }

    /** Counts the services of a stack whose single task is running. */
    public final long countConvergedServices(VirtualHost via, String stack) {
        return run(via, "stack", "services", "--format", "{{.Replicas}}", stack).lines().stream()
                .filter("1/1"::equals)
                .count();
    }

    public final void removeStack(VirtualHost via, String stack) {
        run(via, "stack", "rm", "--detach", stack).expectSuccess();
    }

    /** Returns the hostname for each running task whose desired state is running. */
    public final List<String> running(VirtualHost via, String service) {
        return running(via, service, "Node");
    }

    /** Returns the IDs of the running tasks whose desired state is running. */
    public final List<String> runningTasks(VirtualHost via, String service) {
        return running(via, service, "ID");
    }

    private List<String> running(VirtualHost via, String service, String column) {
        Result listing = run(
                via,
                "service",
                "ps",
                "--filter",
                "desired-state=running",
                "--format",
                "{{." + column + "}} {{.CurrentState}}",
                service);
        return listing.status() != 0
                ? List.of()
                : listing.lines().stream()
                        .filter(line -> line.contains(" Running"))
                        .map(line -> line.split(" ")[0])
                        .toList();
    }
}
