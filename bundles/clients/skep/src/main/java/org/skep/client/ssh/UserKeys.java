package org.skep.client.ssh;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.sshd.client.auth.pubkey.KeyAgentIdentity;
import org.apache.sshd.client.auth.pubkey.KeyPairIdentity;
import org.apache.sshd.client.auth.pubkey.PublicKeyIdentity;
import org.apache.sshd.common.NamedResource;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.PublicKeyEntryResolver;
import org.apache.sshd.common.session.SessionContext;
import org.apache.sshd.common.signature.SignatureFactoriesManager;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.skep.access.keys.SshAgentClient;
import org.skep.api.file.IoReasons;
import org.skep.client.terminal.Prompter;

/**
 * The keys to offer to a host: first those of the SSH agent, and then the key files. As in OpenSSH, a passphrase is
 * requested only after the host has accepted the public key.
 */
public final class UserKeys {

    private static final String WINDOWS_AGENT = "\\\\.\\pipe\\openssh-ssh-agent";
    private static final int MAX_PASSPHRASE_ATTEMPTS = 3;

    private final SshHost host;
    private final Prompter prompter;
    private final List<String> problems = new CopyOnWriteArrayList<>();

    UserKeys(SshHost host, Prompter prompter) {
        this.host = host;
        this.prompter = prompter;
    }

    /** Returns why keys could not be offered. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    /** Reads each key file only when its turn has come. */
    Iterator<PublicKeyIdentity> identities(SignatureFactoriesManager algorithms) {
        List<Path> files = host.files("identityfile", "~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa");
        List<PublicKeyIdentity> fromAgent = agentKeys().stream()
                .filter(key -> !host.isEnabled("identitiesonly")
                        || files.stream()
                                .flatMap(file -> publicKeyOf(file).stream())
                                .anyMatch(listed ->
                                        isSame(listed, key.getKeyIdentity().getPublic())))
                .toList();
        List<Stream<PublicKeyIdentity>> sources = new ArrayList<>();
        sources.add(fromAgent.stream());
        files.forEach(file -> sources.add(Stream.of(file).flatMap(each -> fileKeys(each, algorithms))));
        return sources.stream().flatMap(source -> source).iterator();
    }

    private static boolean isSame(PublicKey plain, PublicKey key) {
        return KeyUtils.compareKeys(
                plain, key instanceof OpenSshCertificate certified ? certified.getCertPubKey() : key);
    }

    private List<PublicKeyIdentity> agentKeys() {
        String setting = host.option("identityagent").orElse("SSH_AUTH_SOCK");
        String address = setting.matches("SSH_AUTH_SOCK|\\$\\w+")
                ? host.account()
                        .environment()
                        .getOrDefault(setting.replace("$", ""), host.account().isWindows() ? WINDOWS_AGENT : "")
                : host.expand(setting);
        List<PublicKeyIdentity> keys = new ArrayList<>();
        if (address.isEmpty() || address.equalsIgnoreCase("none")) {
            return keys;
        }
        try {
            SshAgentClient agent = address.replace('\\', '/').startsWith("//./pipe/")
                    ? new SshAgentClient(new RandomAccessFile(address, "rw").getChannel())
                    : new SshAgentClient(Path.of(address));
            agent.getIdentities().forEach(key -> keys.add(new KeyAgentIdentity(agent, key.getKey(), key.getValue())));
        } catch (IOException e) {
            problems.add("cannot use the SSH agent at " + address + ": " + IoReasons.of(e));
        }
        return keys;
    }

    private Stream<PublicKeyIdentity> fileKeys(Path file, SignatureFactoriesManager algorithms) {
        // With IdentitiesOnly, a public key selects a key of the agent.
        if (!Files.exists(file) || file.toString().endsWith(".pub")) {
            return Stream.empty();
        }
        KeyFile keyFile = new KeyFile(file, algorithms);
        try {
            // A key that cannot sign must not be offered, because a failed signature ends the login.
            Optional<PublicKey> listed = publicKeyOf(file).filter(_ -> prompter.hasTerminal());
            PublicKey key = listed.isPresent() ? listed.get() : keyFile.load().getPublic();
            Stream<PublicKey> certificates = Stream.concat(
                            host.files("certificatefile").stream(), Stream.of(sibling(file, "-cert.pub")))
                    .flatMap(certificate -> readPublicKey(certificate).stream())
                    .filter(certificate -> isSame(key, certificate));
            return Stream.concat(certificates, Stream.of(key)).map(keyFile::offer);
        } catch (IOException e) {
            problems.add(e.getMessage());
            return Stream.empty();
        }
    }

    private static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    private Optional<PublicKey> publicKeyOf(Path file) {
        return readPublicKey(file.toString().endsWith(".pub") ? file : sibling(file, ".pub"));
    }

    private Optional<PublicKey> readPublicKey(Path file) {
        try {
            PublicKeyEntry entry = Files.exists(file)
                    ? PublicKeyEntry.parsePublicKeyEntry(Files.readString(file).strip())
                    : null;
            return entry == null
                    ? Optional.empty()
                    : Optional.of(entry.resolvePublicKey(null, Map.of(), PublicKeyEntryResolver.FAILING));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            problems.add("cannot use " + file + ": " + IoReasons.of(e));
            return Optional.empty();
        }
    }

    private final class KeyFile implements FilePasswordProvider {

        private final Path file;
        private final SignatureFactoriesManager algorithms;
        private KeyPair pair;

        KeyFile(Path file, SignatureFactoriesManager algorithms) {
            this.file = file;
            this.algorithms = algorithms;
        }

        PublicKeyIdentity offer(PublicKey key) {
            return new PublicKeyIdentity() {
                @Override
                public KeyPair getKeyIdentity() {
                    return new KeyPair(key, null);
                }

                @Override
                public Map.Entry<String, byte[]> sign(SessionContext session, String algorithm, byte[] data)
                        throws Exception {
                    return new KeyPairIdentity(algorithms, null, load()).sign(session, algorithm, data);
                }
            };
        }

        KeyPair load() throws IOException {
            if (pair == null) {
                try (InputStream in = Files.newInputStream(file)) {
                    Iterator<KeyPair> pairs = Objects.requireNonNullElse(
                                    SecurityUtils.loadKeyPairIdentities(
                                            null, NamedResource.ofName(file.toString()), in, this),
                                    List.<KeyPair>of())
                            .iterator();
                    if (!pairs.hasNext()) {
                        throw new IOException("the file contains no private key");
                    }
                    pair = pairs.next();
                } catch (IOException | GeneralSecurityException e) {
                    throw new IOException("cannot use the key in " + file + ": " + IoReasons.of(e));
                }
            }
            return pair;
        }

        @Override
        public String getPassword(SessionContext session, NamedResource resource, int attempt) throws IOException {
            return prompter.ask("Passphrase for " + file + ": ", /* hidden= */ true)
                    .filter(passphrase -> !passphrase.isEmpty())
                    .orElseThrow(() ->
                            new IOException("it needs a passphrase: use a terminal, or add the key to your SSH agent"));
        }

        @Override
        public ResourceDecodeResult handleDecodeAttemptResult(
                SessionContext session, NamedResource resource, int attempt, String password, Exception failure)
                throws IOException {
            if (failure != null && attempt + 1 == MAX_PASSPHRASE_ATTEMPTS) {
                throw new IOException("the passphrase is wrong", failure);
            }
            return ResourceDecodeResult.RETRY;
        }
    }
}
