package org.skep.runtime.docker.container;

import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.runtime.ProcessTree;

/** Finds the processes of a container on this host. */
final class ContainerProcesses {
    private ContainerProcesses() {}

    /**
     * The container's shim is the parent of the main process and of each exec. The shim's arguments include the
     * container's ID, which proves that the engine's PIDs are valid in the namespace of this process.
     */
    static Optional<ProcessTree> of(ContainerSnapshot container) {
        if (container.pid() == 0) {
            return Optional.empty();
        }
        ProcessHandle shim = ProcessHandle.of(container.pid())
                .flatMap(ProcessHandle::parent)
                .filter(parent -> parent.info().commandLine().orElse("").contains(container.id()))
                .orElseThrow(() -> SkepException.state(
                        "PAUSE_UNSUPPORTED",
                        "skepd cannot find the processes of container " + container.name(),
                        "run skepd as root on the engine's host"));
        return Optional.of(new ProcessTree(shim.pid(), container.healthMargin()));
    }
}
