package org.skep.sandbox.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.IoReasons;
import org.skep.shell.feature.FileListener;

/** Gives a file that a container node has written, such as a backup, to the user. Fails if the user has no such file. */
@Component(enabled = false)
public final class WrittenFileHandler implements FileListener {

    private final Sandbox sandbox;

    @Activate
    public WrittenFileHandler(@Reference Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    @Override
    public void afterWrite(Path file, Session session) {
        if (!sandbox.hasContainers()) {
            return;
        }
        try {
            if (!sandbox.shares(file.toRealPath())) {
                throw SkepException.user(
                        "FILE_UNWRITABLE",
                        file + " is only inside the node, and \"skep-sandbox rm\" deletes the file",
                        Sandbox.FILES_HINT);
            }
            // A shared directory usually belongs to the user.
            for (String id : List.of("unix:uid", "unix:gid")) {
                Files.setAttribute(
                        file, id, Files.getAttribute(file.toRealPath().getParent(), id), LinkOption.NOFOLLOW_LINKS);
            }
        } catch (IOException e) {
            throw SkepException.resource(
                    "FILE_UNWRITABLE",
                    "cannot change the owner of " + file + ": " + IoReasons.of(e),
                    "use '-' as the file name",
                    e);
        }
    }
}
