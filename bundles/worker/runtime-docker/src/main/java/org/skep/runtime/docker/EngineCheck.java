package org.skep.runtime.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Info;
import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.check.Finding;
import org.skep.api.check.HostCheck;
import org.skep.api.runtime.NodeRuntime;

/** Reports installations of Docker Engine that cannot run all tasks. */
@Component
public final class EngineCheck implements HostCheck {

    private final DockerClient engine;
    private final NodeRuntime runtime;

    @Activate
    public EngineCheck(@Reference DockerClient engine, @Reference NodeRuntime runtime) {
        this.engine = engine;
        this.runtime = runtime;
    }

    @Override
    public String name() {
        return "engine";
    }

    @Override
    public List<Finding> run() {
        try {
            return runtime.name().equals("docker") ? check(engine.infoCmd().exec()) : List.of();
        } catch (RuntimeException e) {
            // The check "runtime" reports an engine that does not respond.
            return List.of();
        }
    }

    static List<Finding> check(Info info) {
        List<Finding> findings = new ArrayList<>();
        if (Boolean.FALSE.equals(info.getMemoryLimit())) {
            findings.add(Finding.warning(
                    "the kernel's memory controller is disabled",
                    "The node rejects tasks that have a memory limit.",
                    "Add cgroup_enable=memory to the kernel's options (cmdline.txt on a Raspberry Pi), and reboot."));
        }
        if (String.valueOf(info.getDockerRootDir()).startsWith("/var/snap/")) {
            findings.add(Finding.warning(
                    "Docker Engine runs as a snap, which sees only some paths of the host",
                    "Bind mounts, and NFS and tmpfs volumes, can fail.",
                    "Install the engine from the package docker.io or docker-ce."));
        }
        return findings;
    }
}
