package org.skep.builds;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.SwarmImageName;
import org.skep.command.support.stack.StackImages;
import org.skep.compose.Build;
import org.skep.compose.ExtractedProject;
import org.skep.compose.Project;
import org.skep.control.access.Permission;

/**
 * Builds a stack from its files on this host or in an archive, under names in the swarm's registry.
 *
 * @param archive holds the project's files, if the project came as an archive
 */
record StackBuildHost(Project project, ExtractedProject archive, Session session) implements BuildHost {

    private static final String IGNORE_FILE = ".dockerignore";

    /** The Dockerfile of another service may start from the name that the image has in Compose. */
    @Override
    public List<String> imageNames(String service) {
        SwarmImageName stored = StackImages.storedName(project, service);
        return List.of(
                stored.toString(),
                project.services().get(service).imageNamed()
                        ? StackImages.image(project.services().get(service).spec())
                        : stored.repository());
    }

    /** Checks each file that the builder opens by its name, because a symbolic link could lead to a host's file. */
    @Override
    public void check(String service, Build build) {
        if (!archive.isExtracted() || build.remote()) {
            return;
        }
        try {
            // The builder resolves the other paths against the real directory, not against a link to it.
            Path context = archive.locate(".").relativize(archive.locate(build.context()));
            Path dockerfile = context.resolve(build.dockerfile().isEmpty() ? "Dockerfile" : build.dockerfile());
            archive.locate(dockerfile.toString());
            archive.locate(dockerfile.normalize() + IGNORE_FILE);
        } catch (IOException | InvalidPathException e) {
            throw notInArchive(service, e);
        }
    }

    @Override
    public String locateContext(String service, String directory) {
        if (archive.isExtracted()) {
            try {
                archive.locate(Path.of(directory).resolve(IGNORE_FILE).toString());
                return archive.locate(directory).toString();
            } catch (IOException | InvalidPathException e) {
                throw notInArchive(service, e);
            }
        }
        if (!directory.startsWith("/")) {
            throw SkepException.user(
                    "NO_CONTEXT",
                    "cannot build " + service + ": a single Compose file on standard input has no build context",
                    "send the whole project with \"tar c .\"");
        }
        if (!Permission.HOST_FILES.isGrantedTo(session.role())) {
            throw SkepException.user(
                    "FILE_FORBIDDEN",
                    "building from files on this host requires the admin role",
                    "send the whole project with \"tar c .\"");
        }
        return directory;
    }

    @Override
    public Optional<String> locateSecret(String file) {
        try {
            return Optional.of(archive.isExtracted() ? archive.locate(file).toString() : file)
                    .filter(path -> path.startsWith("/"));
        } catch (IOException e) {
            // The file is outside the archive, and therefore in no context.
            return Optional.empty();
        }
    }

    private static SkepException notInArchive(String service, Exception cause) {
        return SkepException.user(
                "NO_CONTEXT",
                "cannot build " + service + ": " + IoReasons.of(cause),
                "the archive must contain the build context and the Dockerfile");
    }
}
