package org.skep.archives;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The commit that a working tree has checked out, and the names of the repository's tags. Skep does not run
 * {@code git}, because a repository's configuration can make {@code git} run any program.
 */
public record GitCheckout(String commit, Set<String> tags) {

    public static final String DIRECTORY = ".git";

    private static final String TAGS = "refs/tags/";
    private static final int MAX_FILE_BYTES = 8 << 20;

    /** Finds the working tree that contains a directory. */
    public static Optional<GitCheckout> containing(Path directory) {
        return Stream.iterate(directory, parent -> parent != null, Path::getParent)
                .filter(parent -> Files.exists(parent.resolve(DIRECTORY)))
                .findFirst()
                .flatMap(GitCheckout::at);
    }

    /** Returns empty if the directory is not the root of a working tree, or the repository has an unknown format. */
    public static Optional<GitCheckout> at(Path root) {
        try {
            // In a linked working tree or a submodule, .git is a file that names the directory.
            Path git =
                    root.resolve(read(root.resolve(DIRECTORY)).orElse(DIRECTORY).replaceFirst("^gitdir: ", ""));
            Path common = git.resolve(read(git.resolve("commondir")).orElse("."));
            Map<String, String> packed = new TreeMap<>();
            read(common.resolve("packed-refs")).stream()
                    .flatMap(String::lines)
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2)
                    .forEach(words -> packed.put(words[1], words[0]));
            String head = read(git.resolve("HEAD")).orElse("");
            if (head.startsWith("ref: refs/") && !head.contains("..")) {
                String branch = head.substring("ref: ".length());
                head = read(common.resolve(branch)).orElse(packed.getOrDefault(branch, ""));
            }
            Set<String> tags = new TreeSet<>(packed.keySet());
            tags.removeIf(name -> !name.startsWith(TAGS));
            if (Files.isDirectory(common.resolve(TAGS))) {
                try (Stream<Path> files = Files.walk(common.resolve(TAGS))) {
                    files.filter(Files::isRegularFile)
                            .forEach(
                                    file -> tags.add(TAGS + common.resolve(TAGS).relativize(file)));
                }
            }
            return head.matches("[0-9a-f]{40,64}") ? Optional.of(new GitCheckout(head, tags)) : Optional.empty();
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static Optional<String> read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8).strip());
        }
    }
}
