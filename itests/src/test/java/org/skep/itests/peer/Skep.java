package org.skep.itests.peer;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.VirtualHost;

/** Controls Skep, with the Docker runtime, through its shell. */
public final class Skep extends OrchestratorDriver {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public Result run(VirtualHost via, List<String> arguments) {
        String line = arguments.stream().map(Skep::quote).collect(Collectors.joining(" "));
        return via.run(new byte[0], TIMEOUT, via.skepd().shell().skepCommand(line));
    }

    private static String quote(String argument) {
        return argument.matches("[\\w@%+=:,./-]+") ? argument : "'" + argument + "'";
    }

    @Override
    public void start(VirtualHost host) {
        if (!host.skepd().isRunning()) {
            host.skepd().options("--runtime", "docker").start();
        }
    }

    @Override
    public boolean write(VirtualHost via, String name) {
        return via.run(new byte[] {'x'}, TIMEOUT, via.skepd().shell().skepCommand("config create " + name + " -"))
                        .status()
                == 0;
    }

    @Override
    public void writeMany(VirtualHost via, String prefix, int sessions, int writesPerSession) {
        ParallelSessions.run(sessions, session -> {
            String lines = IntStream.range(0, writesPerSession)
                    .mapToObj(i -> "echo -n x | config create %s-%d-%d -%n".formatted(prefix, session, i))
                    .collect(Collectors.joining());
            via.run(
                            lines.getBytes(StandardCharsets.UTF_8),
                            Duration.ofMinutes(5),
                            via.skepd().shell().skepCommand("source -"))
                    .expectSuccess();
        });
    }

    @Override
    public List<String> serviceCreateFlags() {
        return List.of();
    }

    @Override
    public boolean supportsLoadBalancing() {
        return true;
    }

    @Override
    public Set<Long> processes(VirtualHost host) {
        return Set.of(host.skepd().pid());
    }
}
