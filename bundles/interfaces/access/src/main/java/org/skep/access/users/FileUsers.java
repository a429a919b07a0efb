package org.skep.access.users;

import static org.skep.protocol.AccessFiles.IDS_FILE;
import static org.skep.protocol.AccessFiles.ROLE_FILE;
import static org.skep.protocol.AccessFiles.USER_ID_PREFIX;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.api.file.IoReasons;
import org.skep.api.file.TextException;
import org.skep.api.file.TextLines;
import org.skep.api.node.NodeConfig;
import org.skep.control.access.UserRules;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.Ids;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the local users in files: {@code users/NAME/role}, {@code users/NAME/authorized_keys}, and the fingerprints of
 * certificates in {@code users/NAME/certificates}. An operator can edit these files manually. {@code users/NAME/ids}
 * has the parts of {@link Login#id}.
 */
@Component(service = {Users.class, FileUsers.class})
public final class FileUsers implements Users {

    /** The user name of the local {@code skep} client. This user has no files. */
    public static final String LOCAL = UserRules.LOCAL;

    private static final Logger LOG = LoggerFactory.getLogger(FileUsers.class);

    private static final String KEYS_FILE = "authorized_keys";
    private static final String CERTIFICATES_FILE = "certificates";
    private static final String CERTIFICATE_TYPE = UserRules.CERTIFICATE;

    private final Path directory;
    private final Path historyDirectory;

    /** Open sessions read the keys every second, which would repeat the warning for an invalid line. */
    private final Set<String> reportedWarnings = ConcurrentHashMap.newKeySet();

    @Activate
    public FileUsers(@Reference NodeConfig config) {
        this(config.stateDir().resolve("users"), config.stateDir().resolve("history"));
    }

    /** Not public, because Declarative Services may pick any public constructor for activation. */
    private FileUsers(Path directory, Path historyDirectory) {
        this.directory = directory;
        this.historyDirectory = historyDirectory;
    }

    public static FileUsers in(Path directory) {
        return new FileUsers(directory, directory.resolveSibling("history"));
    }

    /** Returns the access control files in the state directory, which include this node's copy of the swarm's users. */
    AccessFiles files() {
        return new AccessFiles(directory.toAbsolutePath().getParent());
    }

    @Override
    public List<User> list() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(path -> path.getFileName().toString())
                    .filter(UserRules::isName)
                    .map(this::find)
                    .flatMap(Optional::stream)
                    .sorted(Comparator.comparing(User::name))
                    .toList();
        } catch (IOException e) {
            throw ioError("read the users", e);
        }
    }

    /** Returns the user's current role, or empty if the user does not exist. */
    public Optional<Role> role(String name) {
        if (!UserRules.isName(name)) {
            return Optional.empty();
        }
        Path file = directory.resolve(name).resolve(ROLE_FILE);
        try {
            String text =
                    String.join("\n", TextLines.of(Files.readAllBytes(file))).strip();
            return Stream.of(Role.values())
                    .filter(role -> role.name().equalsIgnoreCase(text))
                    .findFirst()
                    .or(() -> {
                        LOG.warn("{} contains an invalid role: '{}'", file, text);
                        return Optional.empty();
                    });
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("cannot read {}: {}", file, IoReasons.of(e));
            return Optional.empty();
        }
    }

    /** Whether the key with this fingerprint is still authorized for the user. */
    public boolean accepts(String name, String fingerprint) {
        return role(name).isPresent()
                && readLines(keyFile(name)).stream().anyMatch(line -> hasFingerprint(line, fingerprint));
    }

    /** Whether this certificate was issued to the user and has not been removed. */
    public boolean accepts(String name, X509Certificate certificate) {
        String fingerprint = UserRules.credential(certificate).getFingerprint();
        return role(name).isPresent()
                && certificates(name).stream()
                        .anyMatch(stored -> stored.fingerprint().equals(fingerprint));
    }

    Optional<User> find(String name) {
        return role(name).map(role -> new User(name, role, allKeys(name), true));
    }

    /**
     * Joins the ID that the user got when added, and the ID that the key got when it was last removed. Either ID may be
     * missing. Adding a key needs no ID, so the rule also covers keys that an operator adds manually.
     */
    String loginId(String name, String fingerprint) {
        return readLines(idsFile(name)).stream()
                .filter(line -> line.startsWith(USER_ID_PREFIX) || line.startsWith(fingerprint + " "))
                .map(line -> line.substring(line.indexOf(' ') + 1))
                .collect(Collectors.joining("/"));
    }

    private void replaceKeyId(String name, String fingerprint) {
        List<String> lines = new ArrayList<>(readLines(idsFile(name)));
        lines.removeIf(line -> line.startsWith(fingerprint + " "));
        lines.add(fingerprint + " " + Ids.random());
        replace(idsFile(name), String.join("\n", lines) + "\n");
    }

    private Path idsFile(String name) {
        return directory.resolve(name).resolve(IDS_FILE);
    }

    private List<UserKey> allKeys(String name) {
        return Stream.concat(keys(name).stream().map(AuthorizedKey::key), certificates(name).stream())
                .toList();
    }

    private List<UserKey> certificates(String name) {
        try {
            return readCertificates(name);
        } catch (SkepException e) {
            LOG.warn("the certificates of user {} are not accepted: {}", name, e.line());
            return List.of();
        }
    }

    /** Each line has a fingerprint and an optional comment. */
    private List<UserKey> readCertificates(String name) {
        return readLines(directory.resolve(name).resolve(CERTIFICATES_FILE)).stream()
                .map(line -> line.strip().split(" ", 2))
                .filter(words -> !words[0].isEmpty())
                .map(words ->
                        new UserKey(CERTIFICATE_TYPE, words[0], words.length > 1 ? words[1] : "", KeyOptions.NONE))
                .toList();
    }

    private void writeCertificates(String name, List<UserKey> certificates) {
        String lines = certificates.stream()
                .map(stored -> stored.fingerprint() + " " + stored.comment() + "\n")
                .collect(Collectors.joining());
        replace(directory.resolve(name).resolve(CERTIFICATES_FILE), lines);
    }

    private List<AuthorizedKey> keys(String name) {
        List<String> lines;
        try {
            lines = readLines(keyFile(name));
        } catch (SkepException e) {
            LOG.warn("user {} cannot log in: {}", name, e.line());
            return List.of();
        }
        List<AuthorizedKey> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            try {
                AuthorizedKey.parse(lines.get(i)).ifPresent(keys::add);
            } catch (SkepException e) {
                String warning = "line " + (i + 1) + " of " + keyFile(name) + " is ignored: " + e.line();
                if (reportedWarnings.add(warning)) {
                    LOG.warn("{}", warning);
                }
            }
        }
        return keys;
    }

    private Path keyFile(String name) {
        return directory.resolve(name).resolve(KEYS_FILE);
    }

    /** Throws if the file is unreadable, so that a caller that rewrites the file does not treat it as empty. */
    private List<String> readLines(Path file) {
        try {
            return TextLines.of(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (TextException e) {
            throw SkepException.user("KEYS_UNREADABLE", file + ", line " + e.line() + ": " + e.getMessage(), "");
        } catch (IOException e) {
            throw ioError("read " + file, e);
        }
    }

    @Override
    public synchronized void add(String name, Role role) {
        Objects.requireNonNull(role);
        UserRules.checkName(name);
        Path userDirectory = directory.resolve(name);
        if (Files.exists(userDirectory)) {
            throw UserRules.exists(name);
        }
        Path staging = null;
        try {
            Files.createDirectories(directory);
            staging = Files.createTempDirectory(directory, ".new-");
            write(staging.resolve(ROLE_FILE), roleText(role));
            write(staging.resolve(KEYS_FILE), "");
            write(staging.resolve(IDS_FILE), USER_ID_PREFIX + Ids.random() + "\n");
            // An earlier user with this name may have left a history file.
            Files.deleteIfExists(historyDirectory.resolve(name));
            DurableFile.rename(staging, userDirectory);
        } catch (IOException e) {
            delete(staging);
            throw ioError("add user '" + name + "'", e);
        }
    }

    @Override
    public synchronized void setRole(String name, Role role) {
        requireUser(name);
        replace(directory.resolve(name).resolve(ROLE_FILE), roleText(role));
    }

    @Override
    public synchronized void remove(String name) {
        requireUser(name);
        Path trash = directory.resolve(".removed-" + name + "-" + System.nanoTime());
        try {
            Files.move(directory.resolve(name), trash, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw ioError("remove user '" + name + "'", e);
        }
        delete(trash);
    }

    @Override
    public synchronized UserKey addKey(String name, String line) {
        requireUser(name);
        AuthorizedKey added = AuthorizedKey.parseRequired(line);
        if (keys(name).stream().anyMatch(stored -> KeyUtils.compareKeys(stored.publicKey(), added.publicKey()))) {
            throw UserRules.keyExists(name, added.key().fingerprint());
        }
        List<String> lines = new ArrayList<>(readLines(keyFile(name)));
        lines.add(line.strip());
        replace(keyFile(name), String.join("\n", lines) + "\n");
        return added.key();
    }

    @Override
    public synchronized UserKey addCertificate(String name, X509Certificate certificate) {
        requireUser(name);
        UserKey added = UserKey.of(UserRules.credential(certificate));
        List<UserKey> all = new ArrayList<>(readCertificates(name));
        all.add(added);
        writeCertificates(name, all);
        return added;
    }

    @Override
    public synchronized void removeKey(String name, String reference) {
        requireUser(name);
        UserKey removed = UserKey.select(allKeys(name), reference, name);
        String fingerprint = removed.fingerprint();
        if (removed.type().equals(CERTIFICATE_TYPE)) {
            List<UserKey> rest = readCertificates(name).stream()
                    .filter(stored -> !stored.fingerprint().equals(fingerprint))
                    .toList();
            writeCertificates(name, rest);
            return;
        }
        List<String> rest = readLines(keyFile(name)).stream()
                .filter(line -> !hasFingerprint(line, fingerprint))
                .toList();
        replace(keyFile(name), rest.isEmpty() ? "" : String.join("\n", rest) + "\n");
        replaceKeyId(name, fingerprint);
    }

    private static boolean hasFingerprint(String line, String fingerprint) {
        try {
            return AuthorizedKey.parse(line)
                    .map(key -> key.key().fingerprint().equals(fingerprint))
                    .orElse(false);
        } catch (SkepException e) {
            return false;
        }
    }

    private void requireUser(String name) {
        if (role(name).isEmpty()) {
            throw UserRules.unknown(name);
        }
    }

    private static String roleText(Role role) {
        return role.name().toLowerCase(Locale.ROOT) + "\n";
    }

    private static void replace(Path file, String text) {
        try {
            write(file, text);
        } catch (IOException e) {
            throw ioError("write " + file, e);
        }
    }

    private static void write(Path file, String text) throws IOException {
        DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private static void delete(Path tree) {
        if (tree == null) {
            return;
        }
        try {
            DirectoryTree.delete(tree);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", tree, e.toString());
        }
    }

    private static SkepException ioError(String operation, IOException e) {
        return SkepException.resource("USERS_UNWRITABLE", "cannot " + operation + ": " + IoReasons.of(e), "", e);
    }
}
