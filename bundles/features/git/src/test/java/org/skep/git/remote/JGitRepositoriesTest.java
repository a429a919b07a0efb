package org.skep.git.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.api.testing.Requirement.GIT;
import static org.skep.api.testing.Requirement.OPENSSL;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.swarm.SecretValue;
import org.skep.api.testing.Requires;
import org.skep.git.testing.GitHttpsServer;
import org.skep.git.testing.GitRepository;
import org.skep.git.testing.GitSshServer;

/** Reads a real Git repository over HTTPS and SSH. */
@Requires({GIT, SSH, OPENSSL})
class JGitRepositoriesTest {

    private static final long MAX_BYTES = 1 << 20;

    @TempDir
    Path directory;

    private final Repositories repositories = new JGitRepositories();
    private GitRepository repository;
    private GitHttpsServer https;
    private GitSshServer ssh;

    @BeforeEach
    void start() throws Exception {
        repository = new GitRepository(directory.resolve("repository"));
        repository.commit("compose.yaml", "one");
        https = new GitHttpsServer(repository, directory);
        ssh = new GitSshServer(repository, "127.0.0.1", directory);
    }

    @AfterEach
    void stop() throws IOException {
        https.close();
        ssh.close();
    }

    private static Optional<SecretValue> secret(String text) {
        return Optional.of(new SecretValue(text));
    }

    private Remote remote(String url, String credentials) throws IOException {
        return new Remote(
                GitLocation.parse(url),
                secret(credentials),
                List.of(ssh.hostKey()),
                secret(Files.readString(https.certificate())),
                MAX_BYTES);
    }

    /** The credentials come from an editor on Windows. */
    private Remote over(String protocol, String fragment) throws IOException {
        return protocol.equals("ssh")
                ? remote(
                        ssh.url() + fragment,
                        "\uFEFF" + Files.readString(ssh.clientKey()).replace("\n", "\r\n"))
                : remote(https.url() + fragment, "\uFEFF" + GitHttpsServer.TOKEN + "\r\n");
    }

    private String commit(Remote remote) throws InterruptedException {
        try (Repositories.Head head = repositories.connect(remote)) {
            return head.commit();
        }
    }

    private Repositories.Snapshot download(Remote remote) throws InterruptedException {
        try (Repositories.Head head = repositories.connect(remote)) {
            return head.download();
        }
    }

    /** Extracts the archive with GNU tar. */
    private Path extract(Remote remote) throws Exception {
        Path target = Files.createTempDirectory(directory, "files");
        Files.copy(
                download(remote).archive().get(), directory.resolve("files.tgz"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(GitRepository.run(target, "tar", "--warning=no-timestamp", "-xf", "../files.tgz"))
                .isEmpty();
        return target;
    }

    @ParameterizedTest
    @ValueSource(strings = {"https", "ssh"})
    void archivesADirectoryOfTheNewestCommit(String protocol) throws Exception {
        String longName = "d".repeat(150) + "/" + "f".repeat(150);
        repository.commit("app/" + longName, "deep");
        repository.commit("app/run.sh", "echo");
        Path app = repository.directory().resolve("app");
        Files.setPosixFilePermissions(app.resolve("run.sh"), PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createSymbolicLink(app.resolve("link"), Path.of(longName));
        String commit = repository.commitAll();

        Path files = extract(over(protocol, "#main:app"));

        assertThat(files.resolve(longName)).hasContent("deep");
        assertThat(files.resolve("link")).isSymbolicLink().hasContent("deep");
        assertThat(files.resolve("run.sh")).isExecutable();
        assertThat(files.resolve("compose.yaml")).doesNotExist();
        assertThat(GitRepository.run(directory, "sh", "-c", "gzip -dc files.tgz >t && git get-tar-commit-id <t"))
                .isEqualTo(commit);
        assertThat(download(over(protocol, "#main:app")).tree()).isEqualTo(repository.git("rev-parse", "HEAD:app"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"https", "ssh"})
    void followsForcePushesTagsAndDeletedBranches(String protocol) throws Exception {
        String first = repository.git("rev-parse", "HEAD");
        repository.git("tag", "-a", "-m", "Release", "v1");
        repository.git("branch", "main-old");
        repository.commit("compose.yaml", "two");
        repository.git("commit", "-q", "--amend", "-m", "Rewritten");

        assertThat(commit(over(protocol, ""))).isEqualTo(repository.git("rev-parse", "HEAD"));
        assertThat(extract(over(protocol, "#main")).resolve("compose.yaml")).hasContent("two");
        assertThat(commit(over(protocol, "#v1"))).isEqualTo(first);
        assertThat(extract(over(protocol, "#v1")).resolve("compose.yaml")).hasContent("one");
        assertThat(commit(over(protocol, "#main-old"))).isEqualTo(first);

        repository.git("branch", "-D", "main-old");
        assertThatThrownBy(() -> commit(over(protocol, "#main-old")))
                .hasMessageEndingWith("there is no branch or tag main-old");
    }

    @Test
    void leavesNoThreads() throws Exception {
        download(over("https", ""));
        download(over("ssh", ""));

        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().matches("JGit.*|sshd-SshClient.*")) {
                thread.join(10_000);
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void refusesAChangedOrMissingHostKey() throws Exception {
        Remote pinned = over("ssh", "");
        ssh.changeHostKey();
        Remote unpinned = new Remote(pinned.location(), pinned.credentials(), List.of(), Optional.empty(), MAX_BYTES);

        assertThatThrownBy(() -> commit(pinned))
                .hasMessageEndingWith("ssh-ed25519 " + ssh.hostKey() + ", which is not the pinned key");
        assertThatThrownBy(() -> commit(unpinned)).hasMessageEndingWith(ssh.hostKey() + ", and no key is pinned");
    }

    @Test
    void explainsWrongCredentialsAndPaths() throws Exception {
        Remote valid = over("https", "");
        Remote untrusted = new Remote(valid.location(), valid.credentials(), List.of(), Optional.empty(), MAX_BYTES);
        Remote anonymous =
                new Remote(valid.location(), Optional.empty(), List.of(), valid.rootCertificates(), MAX_BYTES);

        assertThatThrownBy(() -> commit(untrusted)).hasMessageContaining("certificate is not trusted");
        assertThat(https.authorizations()).isEmpty();
        assertThatThrownBy(() -> commit(anonymous)).hasMessageEndingWith("the server has refused access");
        assertThatThrownBy(() -> commit(remote(https.url(), "ann:hunter2")))
                .hasMessageEndingWith("the server has refused access");
        assertThatThrownBy(() -> commit(remote(ssh.url(), Files.readString(ssh.generateKey()))))
                .hasMessageEndingWith("the server has refused the SSH key");
        assertThatThrownBy(() -> commit(remote(ssh.url(), "hunter2")))
                .hasMessageContaining("is not an SSH private key");
        assertThatThrownBy(() -> commit(over("ssh", "x"))).hasMessageContaining("the repository does not exist");
    }

    @Test
    void doesNotSendTheTokenToTheTargetOfARedirect() throws Exception {
        try (GitHttpsServer other = new GitHttpsServer(repository, Files.createDirectory(directory.resolve("other")))) {
            https.redirectTo(other.url());
            Remote remote = over("https", "");
            String roots = Files.readString(https.certificate()) + Files.readString(other.certificate());

            assertThatThrownBy(() -> commit(
                            new Remote(remote.location(), remote.credentials(), List.of(), secret(roots), MAX_BYTES)))
                    .hasMessageContaining("the server redirects to https://127.0.0.1:");
            assertThat(other.authorizations()).isEmpty();
        }
    }

    @Test
    void sendsTheTokenWithTheFirstRequest() throws Exception {
        https.stopAskingForTheToken();

        assertThat(extract(over("https", "")).resolve("compose.yaml")).hasContent("one");
    }

    @Test
    void hintsSayWhatToWrite() throws IOException {
        String token = GitHttpsServer.TOKEN;
        Map.of(
                        remote(https.url(), "'" + token + "'"),
                        "has quotes",
                        remote(https.url(), "export TOKEN=" + token),
                        "NAME=VALUE",
                        remote(
                                https.url(),
                                new String(token.getBytes(StandardCharsets.UTF_16), StandardCharsets.UTF_8)),
                        "UTF-16",
                        over("https", "#0123abc"),
                        "commit IDs are not supported")
                .forEach((remote, hint) -> assertThatThrownBy(() -> commit(remote))
                        .isInstanceOfSatisfying(
                                SkepException.class,
                                e -> assertThat(e.line()).contains(hint).doesNotContain(token)));
        assertThatThrownBy(() -> GitLocation.parse("https://acme@example.com/shop"))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.hint()).contains("remove \"USER@\""));
    }

    private void assertInvalid(Remote remote, String message) {
        assertThatThrownBy(() -> download(remote))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo(Repositories.INVALID_COMMIT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"https", "ssh"})
    void limitsTheSize(String protocol) throws Exception {
        byte[] data = new byte[(int) MAX_BYTES * 3 / 4];
        for (String name : List.of("a", "b")) {
            new Random(name.hashCode()).nextBytes(data);
            Files.write(repository.directory().resolve(name), data);
        }
        repository.commitAll();
        assertInvalid(over(protocol, ""), "exceeds the size limit of 1 MiB");

        repository.git("rm", "-q", "a", "b");
        repository.commit("zeros", "0".repeat((int) MAX_BYTES + 1));
        assertInvalid(over(protocol, ""), "exceeds the size limit of 1 MiB");

        repository.git("rm", "-q", "zeros");
        for (int copy = 0; copy < 10; copy++) {
            Files.writeString(repository.directory().resolve("copy" + copy), "0".repeat((int) MAX_BYTES));
        }
        repository.commitAll();
        assertInvalid(over(protocol, ""), "exceeds the size limit of 1 MiB");

        // The history does not count.
        repository.git("rm", "-q", "copy*");
        repository.commitAll();
        assertThat(extract(over(protocol, "")).resolve("compose.yaml")).exists();
    }

    @Test
    void namesWhatCannotBeDeployed() throws Exception {
        String commit =
                repository.commit("lfs/model.bin", "version https://git-lfs.github.com/spec/v1\noid sha256:0\n");
        repository.git("update-index", "--add", "--cacheinfo", "160000," + commit + ",modules/theme");
        repository.git("commit", "-q", "-m", "Add a submodule");

        assertInvalid(over("https", "#:lfs"), "model.bin is stored in Git LFS");
        assertInvalid(over("https", "#:modules"), "theme is a submodule");
        assertInvalid(over("https", "#:compose.yaml"), "the commit has no directory compose.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://127.0.0.1:PORT/x", "ssh://127.0.0.1:PORT/x", "SSH/hang"})
    void aServerThatHangsCausesATimeoutAndDoesNotDelayAnInterrupt(String template) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getByName("127.0.0.1"))) {
            String url = template.replace("PORT", "" + silent.getLocalPort()).replace("SSH", ssh.url());
            Remote remote = remote(url, Files.readString(ssh.clientKey()));
            assertThatThrownBy(() -> new JGitRepositories(Duration.ofSeconds(2)).connect(remote))
                    .hasMessageEndingWith("the server does not respond");

            FutureTask<String> call = new FutureTask<>(() -> commit(remote));
            Thread thread = new Thread(call);
            thread.start();
            assertThatThrownBy(() -> call.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
            thread.interrupt();
            assertThatThrownBy(() -> call.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(InterruptedException.class);
        }
    }
}
