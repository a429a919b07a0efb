package org.skep.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.skep.api.runtime.TaskFile;
import org.skep.simulation.host.Container;

/** Records what the containers of one job have run, from the files on the hosts. */
final class JobExecutions {
    /** For each container that has completed, its image and the content of its configs, such as {@code app:1 v1}. */
    final List<String> completed = new ArrayList<>();

    private final World world;
    private final String service;
    private final Set<Container> seen = new HashSet<>();

    JobExecutions(World world, String service) {
        this.world = world;
        this.service = service;
        poll();
    }

    private void poll() {
        world.hosts.stream()
                .flatMap(host -> host.working().stream())
                .filter(container -> container.service().equals(service) && seen.add(container))
                .forEach(this::follow);
        world.time.after(1, this::poll);
    }

    private void follow(Container container) {
        StringBuilder version = new StringBuilder(container.image());
        for (TaskFile file : container.task.container().files()) {
            if (!file.target().startsWith("/run/secrets/")) {
                try {
                    version.append(' ').append(Files.readString(file.source()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        var unused = container.exited().thenRun(() -> {
            if (world.observed.hasFinished(container)) {
                completed.add(version.toString());
            }
        });
    }
}
