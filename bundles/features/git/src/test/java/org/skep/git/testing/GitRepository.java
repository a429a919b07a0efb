package org.skep.git.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** A repository with a work tree and the branch {@code main}, which the test servers serve directly. */
public final class GitRepository {

    private final Path directory;

    /** Creates the repository in a new directory. */
    public GitRepository(Path directory) {
        this.directory = directory;
        run(directory.getParent(), "git", "init", "-q", "-b", "main", directory.toString());
    }

    public Path directory() {
        return directory;
    }

    /** Writes one file, commits all changes of the work tree, and returns the commit. */
    public String commit(String file, String text) {
        try {
            Files.createDirectories(directory.resolve(file).getParent());
            Files.writeString(directory.resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return commitAll();
    }

    /** Commits all changes of the work tree, and returns the commit. */
    public String commitAll() {
        git("add", "-A");
        git("commit", "-q", "--allow-empty", "-m", "Change");
        return git("rev-parse", "HEAD");
    }

    /** Runs {@code git} in the work tree, and returns the output. */
    public String git(String... arguments) {
        return run(
                directory,
                Stream.concat(
                                Stream.of("git", "-c", "user.name=Test", "-c", "user.email=test@example.com"),
                                Stream.of(arguments))
                        .toArray(String[]::new));
    }

    static ProcessBuilder process(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().putAll(Map.of("GIT_CONFIG_NOSYSTEM", "1", "GIT_CONFIG_GLOBAL", "/dev/null"));
        return builder;
    }

    /** Runs a program, fails unless the program succeeds, and returns the output. */
    public static String run(Path directory, String... command) {
        try {
            Process process = process(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new AssertionError(String.join(" ", command) + " failed: " + output);
            }
            return output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
