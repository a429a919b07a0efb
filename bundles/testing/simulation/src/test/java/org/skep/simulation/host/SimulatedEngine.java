package org.skep.simulation.host;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.skep.api.SkepException;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.RuntimeInfo;
import org.skep.api.runtime.RuntimeVolumes;
import org.skep.api.runtime.TaskController;
import org.skep.api.runtime.TaskDescription;

/** The images and containers of a host. They outlast its daemon and its reboots. */
final class SimulatedEngine implements RuntimeDriver, NodeRuntime {

    final Map<String, Container> containers = new LinkedHashMap<>();

    final Set<String> images = new HashSet<>();
    private final Host host;

    SimulatedEngine(Host host) {
        this.host = host;
    }

    @Override
    public void pullIfMissing(String image, String registryAuth) {
        if (!images.contains(image) && (!host.reachesRegistry || image.contains(":missing"))) {
            throw SkepException.state("NO_SUCH_IMAGE", "no such image: " + image, "");
        }
        images.add(image);
    }

    @Override
    public TaskController controller(TaskDescription task) {
        return containers.computeIfAbsent(task.id(), id -> new Container(task, host));
    }

    @Override
    public void retain(Set<String> taskIds) {
        containers.values().stream()
                .filter(container -> !taskIds.contains(container.task.id()))
                .forEach(Container::kill);
        containers.keySet().retainAll(taskIds);
    }

    @Override
    public Optional<RuntimeVolumes> volumes() {
        return Optional.of(host.volumes);
    }

    @Override
    public RuntimeInfo info() {
        return new RuntimeInfo("1", "linux", "x86_64", Host.NANO_CPUS, Host.MEMORY_BYTES);
    }

    @Override
    public String name() {
        return "docker";
    }

    @Override
    public RuntimeDriver driver() {
        return this;
    }
}
