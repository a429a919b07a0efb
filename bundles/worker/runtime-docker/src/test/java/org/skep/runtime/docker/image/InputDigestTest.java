package org.skep.runtime.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.runtime.ImageBuild;
import org.skep.archives.GitCheckout;

class InputDigestTest {

    private static final String COMMIT = "a".repeat(40);

    @TempDir
    Path directory;

    private Map<String, String> args = Map.of();

    private Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    private void writeProject(String name) throws IOException {
        write(name + "/Dockerfile", "FROM busybox");
        write(name + "/.dockerignore", "logs\n!logs/kept");
        write(name + "/src/main", "one");
        write(name + "/token", name);
        write(name + "/logs/today", name);
        write(name + "/.git/HEAD", "ref: refs/heads/main\n");
        write(name + "/.git/index", name);
        write("shared/file", "one");
    }

    private String digest(String name) throws Exception {
        ImageBuild build = new ImageBuild(
                List.of(name),
                directory.resolve(name).toString(),
                "",
                "",
                "",
                args,
                Map.of(),
                Set.of(),
                List.of(),
                "",
                0,
                false,
                false,
                Map.of("shared", directory + "/shared"),
                Map.of("token", new byte[name.length()]),
                Set.of(directory + "/" + name + "/token"));
        return InputDigest.of(BuildFiles.read(build)).orElseThrow();
    }

    @Test
    void twoClonesHaveTheSameDigest() throws Exception {
        writeProject("one");
        writeProject("other");
        write("one/.git/refs/heads/main", COMMIT + "\n");
        write("one/.git/refs/tags/v1", COMMIT + "\n");
        write("other/.git/packed-refs", COMMIT + " refs/heads/main\n" + COMMIT + " refs/tags/v1\n");
        Files.setLastModifiedTime(directory.resolve("other/src/main"), FileTime.fromMillis(0));

        assertThat(digest("one")).isEqualTo(digest("other"));
    }

    @Test
    void eachChangeOfAnInputChangesTheDigest() throws Exception {
        writeProject("one");
        write("one/.git/refs/heads/main", COMMIT);
        List<String> digests = new ArrayList<>(List.of(digest("one")));
        for (String file : List.of(
                "one/src/main",
                "one/logs/kept",
                "one/Dockerfile",
                "shared/file",
                "one/.git/refs/heads/main",
                "one/.git/refs/tags/v2")) {
            write(file, "b".repeat(40));
            digests.add(digest("one"));
        }
        Files.setAttribute(directory.resolve("one/src/main"), "unix:mode", 0755);
        digests.add(digest("one"));
        Files.move(directory.resolve("one/src/main"), directory.resolve("one/src/renamed"));
        digests.add(digest("one"));
        args = Map.of("VERSION", "2");
        digests.add(digest("one"));

        assertThat(digests).doesNotHaveDuplicates();
    }

    @Test
    void findsTheCommitOfALinkedWorkingTree() throws IOException {
        write("main/.git/refs/heads/topic", COMMIT);
        write("main/.git/worktrees/linked/HEAD", "ref: refs/heads/topic");
        write("main/.git/worktrees/linked/commondir", "../..");
        write("linked/.git", "gitdir: ../main/.git/worktrees/linked\n");

        assertThat(GitCheckout.containing(write("linked/app/Dockerfile", "").getParent())
                        .map(GitCheckout::commit))
                .hasValue(COMMIT);
    }
}
