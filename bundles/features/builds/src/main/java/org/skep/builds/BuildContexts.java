package org.skep.builds;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.api.file.IoReasons;
import org.skep.compose.Build;
import org.skep.compose.ExtractedProject;
import org.skep.control.access.Permission;

/**
 * Locates the files of builds on this host.
 *
 * @param archive holds the files, if they came as an archive or from a remote client
 * @param hint what to do if the session can neither use this host's files nor has sent any
 */
record BuildContexts(ExtractedProject archive, Session session, String hint) {

    static final String IGNORE_FILE = ".dockerignore";

    static String dockerfile(Build build) {
        return build.dockerfile().isEmpty() ? "Dockerfile" : build.dockerfile();
    }

    /** Checks each file that the builder opens by its name, because a symbolic link could lead to a host's file. */
    void check(String service, Build build) {
        if (!archive.isExtracted() || build.remote()) {
            return;
        }
        try {
            // The builder resolves the other paths against the real directory, not against a link to it.
            Path context = archive.locate(".").relativize(archive.locate(build.context()));
            Path dockerfile = context.resolve(dockerfile(build));
            Path located = archive.locate(dockerfile.toString());
            Path opened = dockerfile.isAbsolute() ? archive.locate(".").relativize(located) : dockerfile.normalize();
            archive.locate(opened + IGNORE_FILE);
        } catch (IOException | InvalidPathException e) {
            throw notInArchive(service, e);
        }
    }

    /** Returns the absolute path of a context directory. Throws if the user may not read the directory. */
    String locateContext(String service, String directory) {
        if (archive.isExtracted()) {
            try {
                archive.locate(Path.of(directory).resolve(IGNORE_FILE).toString());
            } catch (IOException | InvalidPathException e) {
                throw notInArchive(service, e);
            }
            return locate(service, directory);
        }
        if (!directory.startsWith("/")) {
            throw SkepException.user(
                    "NO_CONTEXT",
                    "cannot build " + service + ": a Compose file on standard input has no build context",
                    hint);
        }
        if (!Permission.HOST_FILES.isGrantedTo(session.role())) {
            throw SkepException.user(
                    "FILE_FORBIDDEN", "building from files on this host requires the admin role", hint);
        }
        return directory;
    }

    /** An absolute path must not name a file of this host if the context is in the archive. */
    String locateDockerfile(String service, Build build) {
        return archive.isExtracted() && !build.remote() && build.dockerfile().startsWith("/")
                ? locate(service, build.dockerfile())
                : build.dockerfile();
    }

    /** Returns the absolute path of a secret's file, or empty if the file is not on this host. */
    Optional<String> locateSecret(String file) {
        try {
            return Optional.of(archive.isExtracted() ? archive.locate(file).toString() : file)
                    .filter(path -> path.startsWith("/"));
        } catch (IOException e) {
            // The file is outside the archive, and therefore in no context.
            return Optional.empty();
        }
    }

    /** Shows the user's own paths in an error. */
    SkepException withProjectPaths(SkepException e) {
        return new SkepException(
                e.kind(), e.code(), archive.withProjectPaths(e.getMessage()), archive.withProjectPaths(e.hint()), e);
    }

    private String locate(String service, String path) {
        try {
            return archive.locate(path).toString();
        } catch (IOException | InvalidPathException e) {
            throw notInArchive(service, e);
        }
    }

    private static SkepException notInArchive(String service, Exception cause) {
        return SkepException.user(
                "NO_CONTEXT",
                "cannot build " + service + ": " + IoReasons.of(cause),
                "the files that are sent to the node must include the build context and the Dockerfile");
    }
}
