package org.skep.client.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.shell.remote.ClientCall;
import org.skep.shell.remote.ClientCall.Operation;
import org.skep.shell.remote.ClientPaths;

/** Plays a daemon that requests any path. */
class FileServerTest {

    private static final String REFUSED = "--allow-path";

    private final List<String> questions = new ArrayList<>();
    private final List<Path> allowed = new ArrayList<>();
    private Optional<String> answer = Optional.empty();
    private Path home = Jimfs.newFileSystem(Configuration.unix()).getPath("/home/ann");
    private NamedCommands commands;
    private FileServer server;

    @BeforeEach
    void createFiles() throws IOException {
        for (String name : List.of(
                ".ssh/id",
                ".env",
                "stack.yml",
                "notes",
                "app/compose.yaml",
                "app/.env",
                "app/web/x",
                "other/site.yml",
                "other/y",
                "selected/.env",
                "selected/deploy/a.yaml")) {
            Files.createDirectories(home.resolve(name).getParent());
            Files.writeString(home.resolve(name), name);
        }
        Files.createSymbolicLink(home.resolve("app/link"), home.resolve(".ssh/id"));
    }

    private void run(String directory, String... words) {
        Path workingDirectory = home.resolve(directory).normalize();
        commands = new NamedCommands(List.of(words), workingDirectory, Map.of());
        ServedPaths paths = new ServedPaths(commands, workingDirectory, home, allowed, (question, _) -> {
            questions.add(question);
            return answer;
        });
        server = new FileServer(paths, () -> _ -> {});
    }

    private byte[] call(Operation operation, String... arguments) throws IOException {
        return server.handle(ClientCall.of(operation, 1, List.of(arguments)));
    }

    private String read(String path) throws IOException {
        return new String(call(Operation.READ, path), UTF_8);
    }

    private void upload(Operation operation, String path, byte[] content) throws IOException {
        call(operation, path);
        server.handle(new ClientCall(Operation.DATA, 1, content));
        call(Operation.COMMIT);
        call(Operation.CLOSE);
    }

    private List<String> packedNames(String... arguments) throws IOException {
        TarArchiveInputStream tar =
                new TarArchiveInputStream(new ByteArrayInputStream(call(Operation.PACK, arguments)));
        List<String> names = new ArrayList<>();
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            names.add(entry.getName() + (entry.isSymbolicLink() ? "@" : ""));
        }
        return names;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            .       | config create c notes                           | notes
            .       | service create --env-file=notes web             | notes
            .       | echo 1; docker config create c other/y          | other/y
            app     | stack deploy shop                               | app/web/x
            app/web | compose up                                      | app/.env
            .       | stack deploy shop app                           | app/web/x
            .       | stack diff -c app/compose.yaml,other/site.yml a | other/y
            .       | compose -f other/site.yml logs                  | other/y
            .       | compose --project-directory other ps            | other/y
            other   | stack deploy -c - shop                          | other/y
            .       | stack deploy -c stack.yml shop                  | .env
            app     | compose cp ../other web:/srv                    | other/y
            selected | stack config                                   | selected/.env
            selected | compose up                                     | selected/deploy/a.yaml
            """)
    void servesNamedFilesAndProjects(String directory, String line, String file) throws IOException {
        run(directory, line);

        assertThat(read("/home/ann/" + file)).isEqualTo(file);
        assertThat(questions).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app | service ls                            | app/.env
            app | stack ls                              | app/.env
            app | stack deploy shop                     | app/link
            app | stack deploy shop                     | app/../.ssh/id
            .   | task exec web.1 ls / /home/ann .      | .ssh/id
            app | compose exec web tail -f ../other/y   | other/site.yml
            .   | stack deploy -c stack.yml shop        | notes
            app | compose cp web:/srv ../other          | other/y
            .   | compose up                            | notes
            other | compose up                          | other/y
            """)
    void refusesOtherFiles(String directory, String line, String file) {
        run(directory, line);

        assertThatThrownBy(() -> read("/home/ann/" + file)).hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> packedNames("/home/ann/" + file, "", "")).hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> packedNames("/home/ann", "", "")).hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> call(Operation.CREATE, "/home/ann/.ssh/rc")).hasMessageContaining(REFUSED);
        assertThatThrownBy(() -> call(Operation.UNPACK, "/home/ann")).hasMessageContaining(REFUSED);
    }

    @Test
    void asksOnceForADirectoryAndNeverForAMissingFile() throws IOException {
        answer = Optional.of("y");
        run("app");

        assertThat(read("/home/ann/app/web/x")).isEqualTo("app/web/x");
        assertThatThrownBy(() -> read("/home/ann/missing")).isInstanceOf(NoSuchFileException.class);
        assertThat(packedNames("/home/ann/other/y", "", "/home/ann/other", "", ""))
                .hasSize(3);
        assertThat(read("/home/ann/other/site.yml")).isEqualTo("other/site.yml");

        assertThat(questions).containsExactly("The node requests to read all files in /home/ann/other. Allow? [y/N] ");
        assertThat(call(Operation.LIST, "/home/ann/app")).asString(UTF_8).contains("web/");
        assertThat(call(Operation.LIST, "/home/ann/.ssh")).isEmpty();
    }

    @Test
    void servesAllowedPaths() throws IOException {
        allowed.add(home.getFileSystem().getPath("../other"));
        run("app", "stack deploy shop");

        assertThat(read("/home/ann/other/y")).isEqualTo("other/y");
    }

    @Test
    void servesTheFilesThatABatchNames() throws IOException {
        Files.writeString(home.resolve("inner.skep"), "stack deploy shop app\n");
        run(".", "source --var=DIR=other -");
        commands.onInput("config create c ${DIR}/y\nsource inner.skep\n".getBytes(UTF_8));

        assertThat(read("/home/ann/other/y")).isEqualTo("other/y");
        assertThat(read("/home/ann/app/web/x")).isEqualTo("app/web/x");
        assertThatThrownBy(() -> read("/home/ann/notes")).hasMessageContaining(REFUSED);
    }

    @Test
    void packsWithoutIgnoredFilesAndSecretsAndFollowsNoLink() throws IOException {
        run("app", "stack deploy --build shop");

        assertThat(packedNames("/home/ann/app", "*.yaml", "/home/ann/app/absent", "", "", "/home/ann/app/.env"))
                .containsExactlyInAnyOrder(
                        "./home/ann/app/", "./home/ann/app/link@", "./home/ann/app/web/", "./home/ann/app/web/x");
    }

    @Test
    void createsOnlyCompleteNewFiles() throws IOException {
        run("other", "swarm backup a; swarm backup b; swarm backup y");

        upload(Operation.CREATE, "/home/ann/other/a", "data".getBytes(UTF_8));
        assertThatThrownBy(() -> call(Operation.CREATE, "/home/ann/other/y"))
                .isInstanceOf(FileAlreadyExistsException.class);
        call(Operation.CREATE, "/home/ann/other/b");
        server.close();

        assertThat(home.resolve("other/a")).hasContent("data");
        assertThat(home.resolve("other")).isDirectoryNotContaining("regex:.*/(b|\\.skep-.*)");
    }

    @Test
    void anArchiveCannotCopyAnotherFileIntoTheProject() throws IOException {
        run("app", "compose cp web:/srv out");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes)) {
            TarArchiveEntry symbolic = new TarArchiveEntry("srv/keys", TarConstants.LF_SYMLINK);
            symbolic.setLinkName("/home/ann/.ssh");
            TarArchiveEntry hard = new TarArchiveEntry("srv/copy", TarConstants.LF_LINK);
            hard.setLinkName("srv/keys/id");
            for (TarArchiveEntry entry : List.of(new TarArchiveEntry("srv/"), symbolic, hard)) {
                tar.putArchiveEntry(entry);
                tar.closeArchiveEntry();
            }
        }

        upload(Operation.UNPACK, "/home/ann/app/out", bytes.toByteArray());

        assertThat(home.resolve("app/out/keys")).isSymbolicLink();
        assertThat(home.resolve("app/out/copy")).doesNotExist();
        assertThatThrownBy(() -> read("/home/ann/app/out/keys/id")).hasMessageContaining(REFUSED);
    }

    @Test
    void servesWindowsPaths() throws IOException {
        home = Jimfs.newFileSystem(Configuration.windows()).getPath("C:\\Users\\Ann Lee");
        createFiles();
        ClientPaths paths = new ClientPaths(true);
        run(
                "other",
                "stack",
                "deploy",
                "-c",
                "..\\app\\compose.yaml",
                "--env-file",
                "c:\\users\\ann lee\\notes",
                "backup.bin");

        assertThat(paths.toDaemon(home.toString())).isEqualTo("/c/Users/Ann Lee");
        assertThat(read(paths.toDaemon("c:\\users\\ann lee\\notes"))).isEqualTo("notes");
        assertThat(packedNames("/c/Users/Ann Lee/app", "link\n*.yaml\n.env", ""))
                .containsExactly("./c/Users/Ann Lee/app/", "./c/Users/Ann Lee/app/web/", "./c/Users/Ann Lee/app/web/x");
        upload(Operation.CREATE, "/c/Users/Ann Lee/other/backup.bin", "data".getBytes(UTF_8));
        assertThat(home.resolve("other\\backup.bin")).hasContent("data");
        assertThatThrownBy(() -> read("/c/Users/Ann Lee/app/..\\.ssh\\id")).hasMessageContaining(REFUSED);
        assertThat(paths.toClient(paths.toDaemon("\\\\files\\share\\a"))).isEqualTo("\\\\files\\share\\a");
        assertThat(paths.toClient("/d")).isEqualTo("D:\\");
    }
}
