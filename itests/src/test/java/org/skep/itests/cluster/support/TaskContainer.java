package org.skep.itests.cluster.support;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;

/** A task's container and its host. */
public record TaskContainer(VirtualHost host, String name) {

    /** @param task the task's name, such as {@code web.1} */
    public static TaskContainer of(SwarmFixture swarm, String task) {
        return find(
                swarm,
                task.substring(0, task.lastIndexOf('.')),
                row -> row.get(0).equals(task));
    }

    /** Finds a task of the service on the given host. */
    public static TaskContainer on(SwarmFixture swarm, String service, VirtualHost host) {
        return find(swarm, service, row -> row.get(2).equals(host.name()));
    }

    private static TaskContainer find(SwarmFixture swarm, String service, Predicate<List<String>> filter) {
        return SwarmFixture.awaitValue(
                        "a task of " + service + " runs",
                        () -> SwarmFixture.table(
                                        swarm.anyManager(),
                                        "service ps --no-trunc --filter desired-state=running " + service,
                                        "Name",
                                        "ID",
                                        "Node",
                                        "CurrentState")
                                .stream()
                                .filter(row -> row.get(3).startsWith("Running"))
                                .filter(filter)
                                .map(row -> new TaskContainer(swarm.host(row.get(2)), row.get(0) + "." + row.get(1)))
                                .findFirst())
                .orElseThrow();
    }

    /** Wraps a command so that it runs in this container when it is started on the machine. */
    public List<String> command(List<String> command) {
        List<String> wrapped = new ArrayList<>(List.of("docker", "exec", "-i", name));
        wrapped.addAll(command);
        return host.command(wrapped);
    }

    public Result run(String... command) {
        List<String> wrapped = new ArrayList<>(List.of("exec", name));
        wrapped.addAll(List.of(command));
        return host.engine().docker(wrapped.toArray(String[]::new));
    }
}
