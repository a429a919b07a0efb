package org.skep.compose.projects;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.runtime.NodeContainers;
import org.skep.control.HostAccessGuard;
import org.skep.control.access.Permission;
import org.skep.protocol.Task;

/**
 * Copies files between this host and a project's containers. The host path {@code -} stands for a tar archive on the
 * session's standard input or output.
 */
public record ContainerCopier(LocalContainers containers, Session session) {

    private static final String STREAM = "-";

    public void copyOut(String service, int index, String containerPath, String hostPath)
            throws IOException, InterruptedException {
        Task task = containers.runningTask(service, index);
        hostAccess().readFiles(task);
        NodeContainers engine = containers.engine();
        if (hostPath.equals(STREAM)) {
            try (InputStream archive = engine.read(LocalContainers.containerId(task), containerPath)) {
                archive.transferTo(session.out());
            }
            session.out().flush();
        } else {
            engine.copyOut(LocalContainers.containerId(task), containerPath, resolveOnHost(hostPath));
        }
    }

    public void copyIn(String hostPath, String service, int index, String containerPath)
            throws IOException, InterruptedException {
        Task task = containers.runningTask(service, index);
        hostAccess().modifyTask(task);
        NodeContainers engine = containers.engine();
        if (hostPath.equals(STREAM)) {
            engine.write(LocalContainers.containerId(task), containerPath, session.in());
        } else {
            engine.copyIn(LocalContainers.containerId(task), resolveOnHost(hostPath), containerPath);
        }
    }

    /**
     * Returns the authorization checks. Each method, such as {@code readFiles}, throws if the user may not perform the
     * operation that it is named after.
     */
    private HostAccessGuard hostAccess() {
        return containers.projectServices().control().hostAccess();
    }

    private Path resolveOnHost(String path) {
        if (!Permission.HOST_FILES.isGrantedTo(session.role())) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    "copying files on this host requires the admin role",
                    "use \"-\" to copy a tar archive through standard input or output");
        }
        return Path.of(session.environment("SKEP_PWD").orElse("/")).resolve(path);
    }
}
