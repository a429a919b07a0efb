package org.skep.itests.peer;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;

/**
 * Controls Docker swarm mode through the Docker CLI. Writes use the API directly, to avoid starting a client for each
 * write.
 */
public final class SwarmMode extends OrchestratorDriver {

    @Override
    public Result run(VirtualHost via, List<String> arguments) {
        return via.engine().docker(arguments.toArray(String[]::new));
    }

    @Override
    public void start(VirtualHost host) {
        host.engine().awaitReady();
    }

    @Override
    public boolean write(VirtualHost via, String name) {
        return createConfigs(via, name, 1).status() == 0;
    }

    @Override
    public void writeMany(VirtualHost via, String prefix, int sessions, int writesPerSession) {
        ParallelSessions.run(
                sessions,
                session -> createConfigs(via, prefix + "-" + session, writesPerSession)
                        .expectSuccess());
    }

    /** Creates configs over one connection. */
    private static Result createConfigs(VirtualHost via, String prefix, int count) {
        String requests = IntStream.range(0, count)
                .mapToObj(i -> ("unix-socket = \"/run/docker.sock\"%nurl = \"http://d/configs/create\"%n"
                                + "header = \"Content-Type: application/json\"%nfail%nsilent%noutput = \"/dev/null\"%n"
                                + "data = \"{\\\"Name\\\": \\\"%s-%d\\\", \\\"Data\\\": \\\"eA==\\\"}\"%n")
                        .formatted(prefix, i))
                .collect(Collectors.joining("next\n"));
        return via.run(requests.getBytes(StandardCharsets.UTF_8), Duration.ofMinutes(5), List.of("curl", "-K", "-"));
    }

    /** Other managers may not have the stack's new network yet when its services are created. */
    @Override
    boolean isRetryable(Result deploy) {
        return deploy.err().contains("cannot be used with services");
    }

    @Override
    public List<String> serviceCreateFlags() {
        return List.of("--no-resolve-image");
    }

    /** Swarm mode load-balances with IPVS, which not every kernel has. */
    @Override
    public boolean supportsLoadBalancing() {
        return Files.exists(Path.of("/proc/net/ip_vs"));
    }

    @Override
    public Set<Long> processes(VirtualHost host) {
        return Set.of(host.engine().pid());
    }
}
