package org.skep.builds;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.util.RequestMemory;
import org.skep.compose.Build;
import org.skep.compose.ExtractedProject;
import org.skep.compose.Service;
import org.skep.shell.remote.RemoteClient;
import org.skep.shell.remote.RemoteClient.Tree;

/** Copies build contexts from a remote client to this host, without ignored files and without the files of secrets. */
record ContextDownloader(RemoteClient client) {

    private static final int MAX_IGNORE_FILE_SIZE = 256 << 10;

    /** Downloads the contexts of all services, because only the Dockerfiles show which builds a build depends on. */
    void download(Collection<Service> services, ExtractedProject target) {
        List<Build> builds =
                services.stream().flatMap(service -> service.build().stream()).toList();
        // The paths of a project archive are relative, and do not name the client's files.
        if (builds.stream()
                .anyMatch(build -> !build.remote() && !build.context().startsWith("/"))) {
            return;
        }
        List<String> secrets = builds.stream()
                .flatMap(build -> build.secrets().values().stream())
                .map(Build.Secret::file)
                .filter(file -> !file.isEmpty())
                .toList();
        try {
            List<Tree> trees = new ArrayList<>();
            for (Build build : builds) {
                trees.addAll(trees(build));
            }
            try (InputStream archive = client.pack(trees.stream().distinct().toList(), secrets)) {
                target.extractAbsolute(archive);
            }
        } catch (IOException e) {
            throw SkepException.user(
                    "CONTEXT_UNREADABLE", "cannot copy the build contexts from the client: " + IoReasons.of(e), "");
        }
    }

    private List<Tree> trees(Build build) throws IOException {
        List<Tree> trees = new ArrayList<>();
        if (!build.remote()) {
            String dockerfile = Path.of(build.context())
                    .resolve(BuildContexts.dockerfile(build))
                    .toString();
            String ownIgnoreFile = dockerfile + BuildContexts.IGNORE_FILE;
            // The builder reads these files even if a rule ignores them.
            trees.add(new Tree(dockerfile, ""));
            trees.add(new Tree(ownIgnoreFile, ""));
            trees.addAll(directory(build.context(), read(ownIgnoreFile)));
        }
        for (String context : build.contexts().values()) {
            if (Build.isDirectory(context)) {
                trees.addAll(directory(context, Optional.empty()));
            }
        }
        return trees;
    }

    private List<Tree> directory(String path, Optional<String> ownRules) throws IOException {
        String ignoreFile = path + "/" + BuildContexts.IGNORE_FILE;
        String rules = ownRules.isPresent() ? ownRules.get() : read(ignoreFile).orElse("");
        return List.of(new Tree(path, rules), new Tree(ignoreFile, ""));
    }

    private Optional<String> read(String ignoreFile) throws IOException {
        try (InputStream in = client.open(ignoreFile)) {
            byte[] content = RequestMemory.current().read(in, MAX_IGNORE_FILE_SIZE + 1);
            if (content.length > MAX_IGNORE_FILE_SIZE) {
                throw new IOException(ignoreFile + " has more than " + MAX_IGNORE_FILE_SIZE + " bytes");
            }
            return Optional.of(new String(content, StandardCharsets.UTF_8));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }
}
