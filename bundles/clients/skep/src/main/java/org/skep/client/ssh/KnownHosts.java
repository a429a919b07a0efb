package org.skep.client.ssh;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.apache.sshd.client.config.hosts.KnownHostEntry;
import org.apache.sshd.client.config.hosts.KnownHostHashValue;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.skep.api.file.IoReasons;
import org.skep.client.terminal.Prompter;

/** The keys that the {@code known_hosts} files list for one host. */
final class KnownHosts {

    private final SshHost host;
    private final String name;
    private final List<Path> userFiles;
    private final List<Entry> entries = new ArrayList<>();

    /** @param key the type and the Base64 text */
    private record Entry(Path file, String key, boolean revoked) {}

    KnownHosts(SshHost host) throws IOException {
        this.host = host;
        String hostName = host.option("hostkeyalias").orElse(host.hostName());
        int port = host.option("hostkeyalias").isPresent() ? SshConstants.DEFAULT_PORT : host.port();
        name = KnownHostHashValue.createHostPattern(hostName, port);
        userFiles = host.files("userknownhostsfile", "~/.ssh/known_hosts", "~/.ssh/known_hosts2");
        List<Path> files = new ArrayList<>(userFiles);
        files.addAll(host.files(
                "globalknownhostsfile",
                host.account().systemDirectory().resolve("ssh_known_hosts").toString()));
        for (Path file : files.stream().filter(Files::exists).toList()) {
            for (KnownHostEntry entry : read(file)) {
                boolean revoked = "revoked".equals(entry.getMarker());
                // MINA matches the pattern * only with port 22, so a revoked key is revoked for all hosts.
                if (revoked || entry.getMarker() == null && entry.isHostMatch(hostName, port)) {
                    PublicKeyEntry key = entry.getKeyEntry();
                    entries.add(new Entry(
                            file, new PublicKeyEntry(key.getKeyType(), key.getKeyData()).toString(), revoked));
                }
            }
        }
    }

    private static List<KnownHostEntry> read(Path file) throws IOException {
        try {
            return KnownHostEntry.readKnownHostEntries(file);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + IoReasons.of(e), e);
        }
    }

    boolean hasType(String algorithm) {
        String prefix = KeyUtils.getCanonicalKeyType(algorithm) + " ";
        return entries.stream()
                .anyMatch(entry -> !entry.revoked() && entry.key().startsWith(prefix));
    }

    boolean isTrusted(PublicKey key) {
        List<Entry> listed = entries.stream()
                .filter(entry -> entry.key().equals(PublicKeyEntry.toString(key)))
                .toList();
        return !listed.isEmpty() && listed.stream().noneMatch(Entry::revoked);
    }

    /** Trusts and stores the key of a new host, if {@code StrictHostKeyChecking} or the user permits that. */
    void add(PublicKey key, Prompter prompter) throws IOException {
        String fingerprint = KeyUtils.getFingerPrint(key);
        String text = PublicKeyEntry.toString(key);
        for (Entry entry : entries) {
            if (entry.revoked() && entry.key().equals(text)) {
                throw new HostKeyException(
                        "the host key " + fingerprint + " of " + name + " is revoked in " + entry.file());
            }
            if (!entry.revoked() && !entry.key().equals(text)) {
                throw new HostKeyException("the host key of " + name + " has changed to " + fingerprint
                        + ", so another host may be impersonating it (if the new key is correct, run: ssh-keygen -f '"
                        + entry.file() + "' -R '" + name + "')");
            }
        }
        boolean accepted =
                switch (host.option("stricthostkeychecking").orElse("ask").toLowerCase(Locale.ROOT)) {
                    case "accept-new", "no", "off", "false" -> true;
                    case "ask" ->
                        prompter.confirm(name + " is an unknown host. Its key fingerprint is " + fingerprint
                                + "\nTrust this key?");
                    default -> false;
                };
        if (!accepted) {
            throw new IOException("the host key " + fingerprint + " is not trusted (confirm the key at a terminal, or"
                    + " add this line to known_hosts: " + name + " " + text + ")");
        }
        entries.add(new Entry(userFiles.isEmpty() ? Path.of("") : userFiles.getFirst(), text, false));
        if (!userFiles.isEmpty()) {
            append(userFiles.getFirst(), name + " " + text);
        }
    }

    private static void append(Path file, String line) throws IOException {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
            String separator = content.length == 0 || content[content.length - 1] == '\n' ? "" : "\n";
            Files.writeString(file, separator + line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new IOException("cannot add the host key to " + file + ": " + IoReasons.of(e), e);
        }
    }
}
