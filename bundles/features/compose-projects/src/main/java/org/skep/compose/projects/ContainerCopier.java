package org.skep.compose.projects;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.runtime.NodeContainers;
import org.skep.compose.ExtractedProject;
import org.skep.control.HostAccessGuard;
import org.skep.control.access.Permission;
import org.skep.protocol.Task;
import org.skep.shell.remote.RemoteClient;

/**
 * Copies files between the user's files and a project's containers. The host path {@code -} stands for a tar archive on the
 * session's standard input or output.
 */
public record ContainerCopier(LocalContainers containers, Session session) {

    private static final String STREAM = "-";

    public void copyOut(String service, int index, String containerPath, String hostPath)
            throws IOException, InterruptedException {
        Task task = containers.runningTask(service, index);
        hostAccess().readFiles(task);
        NodeContainers engine = containers.engine();
        Optional<RemoteClient> client = RemoteClient.of(session);
        if (hostPath.equals(STREAM)) {
            try (InputStream archive = engine.read(LocalContainers.containerId(task), containerPath)) {
                archive.transferTo(session.out());
            }
            session.out().flush();
        } else if (client.isPresent()) {
            try (InputStream archive = engine.read(LocalContainers.containerId(task), containerPath)) {
                client.get().unpack(hostPath, archive::transferTo);
            }
        } else {
            engine.copyOut(LocalContainers.containerId(task), containerPath, resolveOnHost(hostPath));
        }
    }

    public void copyIn(String hostPath, String service, int index, String containerPath)
            throws IOException, InterruptedException {
        Task task = containers.runningTask(service, index);
        hostAccess().modifyTask(task);
        NodeContainers engine = containers.engine();
        Optional<RemoteClient> client = RemoteClient.of(session);
        if (hostPath.equals(STREAM)) {
            engine.write(LocalContainers.containerId(task), containerPath, session.in());
        } else if (client.isPresent()) {
            try (ExtractedProject copy = ExtractedProject.inMemory()) {
                engine.copyIn(LocalContainers.containerId(task), download(client.get(), hostPath, copy), containerPath);
            }
        } else {
            engine.copyIn(LocalContainers.containerId(task), resolveOnHost(hostPath), containerPath);
        }
    }

    private static Path download(RemoteClient client, String name, ExtractedProject copy) throws IOException {
        if (!client.exists(name)) {
            throw new FileNotFoundException("no such file: " + client.describe(name));
        }
        try (InputStream archive = client.pack(List.of(new RemoteClient.Tree(name, "")), List.of())) {
            copy.extractAbsolute(archive);
        }
        Path path = copy.locate(client.resolve(name));
        // A name that ends in "." stands for the content of the directory.
        return name.matches("(?s)(.*[/\\\\])?\\./?") ? path.resolve(".") : path;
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
