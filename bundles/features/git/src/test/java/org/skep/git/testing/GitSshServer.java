package org.skep.git.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.FileKeyPairProvider;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.command.AbstractCommandSupport;

/** Serves one repository with {@code git upload-pack} over SSH, to one Ed25519 key. The path /hang never responds. */
public final class GitSshServer implements AutoCloseable {

    private static final String PATH = "/shop.git";

    private final Path keys;
    private final Path repository;
    private final SshServer server = SshServer.setUpDefaultServer();
    private int keyCount;
    private final Path clientKey;
    private volatile KeyPair hostKey;

    /**
     * @param host the address to listen on, with a free port
     * @param keys an existing directory for the keys
     */
    public GitSshServer(GitRepository repository, String host, Path keys) throws IOException {
        this.keys = keys;
        this.repository = repository.directory();
        clientKey = generateKey();
        hostKey = load(generateKey());
        PublicKey authorized = load(clientKey).getPublic();
        server.setHost(host);
        server.setKeyPairProvider(session -> List.of(hostKey));
        server.setPublickeyAuthenticator((user, key, session) -> KeyUtils.compareKeys(key, authorized));
        server.setCommandFactory((channel, command) -> new UploadPack(command));
        server.start();
    }

    /** Returns a new private key file that the server does not accept. */
    public Path generateKey() {
        Path file = keys.resolve("key" + keyCount++);
        GitRepository.run(keys, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file.toString());
        return file;
    }

    private static KeyPair load(Path file) {
        return new FileKeyPairProvider(file).loadKeys(null).iterator().next();
    }

    public String url() {
        return "ssh://git@" + server.getHost() + ":" + server.getPort() + PATH;
    }

    /** Returns the file for {@code secret create}. */
    public Path clientKey() {
        return clientKey;
    }

    /** Returns the value for {@code --git-host-key}. */
    public String hostKey() {
        return KeyUtils.getFingerPrint(hostKey.getPublic());
    }

    public void changeHostKey() {
        hostKey = load(generateKey());
    }

    @Override
    public void close() throws IOException {
        server.stop(true);
    }

    private final class UploadPack extends AbstractCommandSupport {
        UploadPack(String command) {
            super(command, null);
        }

        @Override
        public void run() {
            try {
                if (getCommand().endsWith("/hang'")) {
                    getInputStream().transferTo(OutputStream.nullOutputStream());
                }
                boolean known = getCommand().equals("git-upload-pack '" + PATH + "'");
                ProcessBuilder builder = GitRepository.process(
                        "git", "upload-pack", (known ? repository : keys.resolve("none")).toString());
                Optional.ofNullable(getEnvironment().getEnv().get("GIT_PROTOCOL"))
                        .ifPresent(protocol -> builder.environment().put("GIT_PROTOCOL", protocol));
                Process process = builder.start();
                new Thread(() -> forwardInput(process), "git-input").start();
                copy(process.getInputStream(), getOutputStream());
                copy(process.getErrorStream(), getErrorStream());
                onExit(process.waitFor());
            } catch (IOException | InterruptedException e) {
                onExit(1, e.toString());
            }
        }

        private void forwardInput(Process process) {
            try (OutputStream in = process.getOutputStream()) {
                copy(getInputStream(), in);
            } catch (IOException e) {
                process.destroy();
            }
        }

        private static void copy(InputStream in, OutputStream out) throws IOException {
            byte[] buffer = new byte[1 << 15];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
                out.flush();
            }
        }
    }
}
