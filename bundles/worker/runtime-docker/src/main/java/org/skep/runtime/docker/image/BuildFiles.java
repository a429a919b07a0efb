package org.skep.runtime.docker.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.runtime.ImageBuild;
import org.skep.archives.DockerIgnoreRules;

/**
 * The files of a build whose context is a directory on this host.
 *
 * @param directory the context, without symbolic links
 * @param dockerfilePath does not exist if the Dockerfile is inline
 * @param ignoreRules the content of the ignore file, with additional rules for the files of secrets
 */
record BuildFiles(ImageBuild build, Path directory, Path dockerfilePath, String dockerfileText, String ignoreRules) {

    static BuildFiles read(ImageBuild build) {
        try {
            Path directory = realDirectory(build.context());
            Path dockerfile = Path.of(build.context())
                    .resolve(build.dockerfile().isEmpty() ? "Dockerfile" : build.dockerfile())
                    .normalize();
            if (build.inline().isEmpty() && !Files.isRegularFile(dockerfile)) {
                throw SkepException.user("NO_DOCKERFILE", "cannot find the Dockerfile " + dockerfile, "");
            }
            Path ownIgnoreFile = dockerfile.resolveSibling(dockerfile.getFileName() + BuildContext.IGNORE_FILE);
            StringBuilder rules = new StringBuilder(
                    Files.isRegularFile(ownIgnoreFile) ? Files.readString(ownIgnoreFile) : ignoreRules(directory));
            for (String secret : secretsIn(directory, build)) {
                rules.append('\n').append(secret.replaceAll("[*?\\[\\]\\\\!#]", "\\\\$0"));
            }
            String text = build.inline().isEmpty() ? Files.readString(dockerfile) : build.inline();
            return new BuildFiles(build, directory, dockerfile, text, rules.toString());
        } catch (IOException e) {
            throw unreadable(build, e);
        }
    }

    static SkepException unreadable(ImageBuild build, IOException cause) {
        return SkepException.external(
                "CONTEXT_UNREADABLE", "cannot read " + build.context() + ": " + IoReasons.of(cause), "", cause);
    }

    private static Path realDirectory(String context) throws IOException {
        Path directory = Path.of(context);
        if (!Files.isDirectory(directory)) {
            throw SkepException.user("NO_CONTEXT", "build context " + directory + " is not a directory", "");
        }
        return directory.toRealPath();
    }

    static String ignoreRules(Path directory) throws IOException {
        Path file = directory.resolve(BuildContext.IGNORE_FILE);
        return Files.isRegularFile(file) ? Files.readString(file) : "";
    }

    /** Returns paths that are relative to the directory. */
    private static List<String> secretsIn(Path directory, ImageBuild build) throws IOException {
        List<String> secrets = new ArrayList<>();
        for (String name : build.secretFiles()) {
            Path file = Path.of(name);
            if (Files.isRegularFile(file) && file.toRealPath().startsWith(directory)) {
                secrets.add(directory.relativize(file.toRealPath()).toString());
            }
        }
        return secrets;
    }

    /** Returns the additional contexts that are directories, by name. Skep cannot add ignore rules to those contexts. */
    static Map<String, Path> additionalDirectories(ImageBuild build) throws IOException {
        Map<String, Path> directories = new TreeMap<>();
        for (Map.Entry<String, String> context : build.contexts().entrySet()) {
            if (context.getValue().startsWith("/")) {
                Path directory = realDirectory(context.getValue());
                DockerIgnoreRules rules = new DockerIgnoreRules(ignoreRules(directory));
                for (String secret : secretsIn(directory, build)) {
                    if (!rules.isExcluded(secret)) {
                        throw SkepException.user(
                                "SECRET_IN_CONTEXT",
                                "the additional context " + context.getKey() + " contains the build secret " + secret,
                                "add the file to " + directory.resolve(BuildContext.IGNORE_FILE));
                    }
                }
                directories.put(context.getKey(), directory);
            }
        }
        return directories;
    }

    Dockerfile dockerfile() {
        return new Dockerfile(dockerfileText, build.target(), build.args());
    }
}
