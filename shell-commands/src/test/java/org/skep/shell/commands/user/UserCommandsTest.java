package org.skep.shell.commands.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.access.keys.KeyFiles;
import org.skep.access.users.FileUsers;
import org.skep.access.users.Login;
import org.skep.access.users.NodeUsers;
import org.skep.access.users.User;
import org.skep.access.users.UserKey;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.command.ShellCommand;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.daemon.ApiCertificates;
import org.skep.protocol.AccessFiles;
import org.skep.protocol.access.NodeAccess;
import org.skep.protocol.access.SwarmAccess;
import org.skep.protocol.access.SwarmUser;
import org.skep.protocol.access.UserChange;
import org.skep.protocol.access.UserRole;
import org.skep.shell.commands.testing.FakeSwarm;

class UserCommandsTest {

    private static final String CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBdDCCARugAwIBAgIUVqOPBPKMvfCf4uClt4RmuA3Q2JAwCgYIKoZIzj0EAwIw
            DzENMAsGA1UEAwwEYW5uYTAgFw0yNjEyMjMyMDU2MjNaGA8yMTI2MTEyOTIwNTYy
            M1owDzENMAsGA1UEAwwEYW5uYTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABE/y
            UZ3/vftylWONjHFZG2bBL47xDW6H7sym5QkTL/AKS8S6l3Ol/fBDSXrUguuVI78W
            ctPLqOn8rSgkMc1yjaqjUzBRMB0GA1UdDgQWBBTg8q7Ei3jGJfxy6AhwizkhbOzM
            pTAfBgNVHSMEGDAWgBTg8q7Ei3jGJfxy6AhwizkhbOzMpTAPBgNVHRMBAf8EBTAD
            AQH/MAoGCCqGSM49BAMCA0cAMEQCIBCV7F7xmWWs9pgP3KrXTAzQjnL4lMdTKLU2
            HHZtnvi6AiAPjdxe7+VolwY2s6KB1RUhL7ZhSbp/9Ut6XySvnQDNJw==
            -----END CERTIFICATE-----
            """;

    @TempDir
    Path directory;

    private FileUsers users;
    private String key;
    private final FakeControl control = new FakeControl();
    private FakeSwarm swarm = new FakeSwarm().inactive();

    @BeforeEach
    void setUp() throws Exception {
        users = FileUsers.in(directory.resolve("users"));
        KeyFiles.loadOrCreate(directory.resolve("key"), "anna@home");
        key = Files.readString(directory.resolve("key.pub")).strip();
    }

    private String run(ShellCommand command, String... words) {
        FakeSession session = new FakeSession()
                .file("key.pub", "\uFEFF" + key + "\r\n# none\r\n")
                .file("empty", "")
                .file("half", "# old\nssh-ed25519 AAAA\n");
        return CommandRunner.print(CommandRunner.run(command, session, words));
    }

    @Test
    void acceptsPuttyFilesAndInlineOptions() {
        String data = key.split(" ")[1];
        String putty = String.join(
                "\r\n",
                "---- BEGIN SSH2 PUBLIC KEY ----",
                "Comment: \"eddsa-\\",
                "key\"",
                data.substring(0, 64),
                data.substring(64),
                "---- END SSH2 PUBLIC KEY ----");
        CommandRunner.run(
                new UserAdd(management(null)), new FakeSession().file("putty", putty), "anna", "--key", "putty");
        run(new UserAdd(management(null)), "ben", "--key", "restrict " + key);

        assertThat(run(new UserKeyLs(management(null)), "anna")).contains("eddsa-key");
        assertThat(run(new UserKeyLs(management(null)), "ben")).contains("restrict");
        assertThat(management(null).hasKey("anna", UserKey.parse("restrict " + key)))
                .isFalse();
    }

    @Test
    void repeatsAdditionsAndRemovals() {
        run(new UserAdd(management(null)), "--if-not-exists", "anna");
        String fingerprint = run(new UserKeyAdd(management(null)), "--if-not-exists", "anna", "key.pub");
        assertThat(run(new UserKeyAdd(management(null)), "--if-not-exists", "anna", "key.pub"))
                .isEqualTo(fingerprint);

        FakeSession session = new FakeSession();
        CommandRunner.run(new UserAdd(management(null)), session, "--if-not-exists", "--role", "admin", "anna");
        assertThat(session.stderr()).contains("differs in: --role (");
        assertThat(users.role("anna")).contains(Role.VIEWER);

        assertThat(run(new UserKeyRm(management(null)), "--if-exists", "anna", "other", fingerprint))
                .isEqualTo(fingerprint);
        assertThat(run(new UserRm(management(null)), "--if-exists", "bob", "anna"))
                .isEqualTo("anna");
        assertThatThrownBy(() -> run(new UserKeyRm(management(null)), "--if-exists", "anna", fingerprint))
                .hasMessage("there is no user 'anna'");
    }

    @Test
    void asksBeforeTheUserLosesAccess() {
        run(new UserAdd(management(null)), "ada", "--role", "admin", "--key", key);
        FakeSession prompt = new FakeSession().screen(80, 24).typing("n");

        assertThatThrownBy(() -> CommandRunner.run(new UserRm(management(null)), prompt, "ada"))
                .hasMessageContaining("not confirmed");
        assertThatThrownBy(() -> CommandRunner.run(new UserKeyRm(management(null)), prompt, "ada", "anna@home"))
                .hasMessageContaining("not confirmed");
        assertThatThrownBy(() -> CommandRunner.run(new UserUpdate(management(null)), prompt, "--role=viewer", "ada"))
                .hasMessageContaining("not confirmed");
        assertThat(users.role("ada")).contains(Role.ADMIN);

        assertThat(run(new UserRm(management(null)), "ada")).as("a script").isEqualTo("ada");
    }

    @Test
    void addsAndRemovesUserWithKey() {
        assertThat(run(new UserAdd(management(null)), "anna", "--role", "operator", "--key", key))
                .isEqualTo("anna");
        assertThat(users.role("anna")).contains(Role.OPERATOR);
        assertThat(run(new UserLs(new NodeUsers(users)))).contains("anna", "operator", "1");
        assertThat(run(new UserKeyLs(management(null)), "anna")).contains("SHA256:", "ssh-ed25519", "anna@home");
        assertThat(run(new UserUpdate(management(null)), "--role", "admin", "anna"))
                .isEqualTo("anna");
        assertThat(users.role("anna")).contains(Role.ADMIN);
        assertThat(run(new UserKeyRm(management(null)), "anna", "anna@home")).isEqualTo("anna@home");
        assertThat(run(new UserRm(management(null)), "anna", "bert"))
                .isEqualTo("anna\nError: there is no user 'bert' (see 'user ls')");
        assertThat(users.list()).isEmpty();
    }

    /** Checks only that the archive unpacks to the files that Docker expects. The key is a placeholder. */
    @Test
    void writesCertificateAsTarArchive() throws Exception {
        users.add("anna", Role.VIEWER);
        X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(CERTIFICATE.getBytes(StandardCharsets.US_ASCII)));
        ApiCertificates certificates = new ApiCertificates() {
            @Override
            public SSLContext server(Collection<String> names) {
                throw new AssertionError("not here");
            }

            @Override
            public Issued issue(String user) {
                return new Issued(certificate, Map.of("ca.pem", "of us", "key.pem", "of " + user));
            }
        };
        FakeSession session = new FakeSession();
        CommandRunner.run(new UserCert(management(certificates)), session, "anna");
        Process tar = new ProcessBuilder("tar", "xC", directory.toString()).start();
        tar.getOutputStream().write(session.stdout().getBytes(StandardCharsets.UTF_8));
        tar.getOutputStream().close();

        assertThat(tar.waitFor()).isZero();
        assertThat(directory.resolve("ca.pem")).hasContent("of us");
        assertThat(directory.resolve("key.pem")).hasContent("of anna");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("key.pem"))))
                .isEqualTo("rw-------");
        assertThat(users.accepts("anna", certificate)).isTrue();
        assertThatThrownBy(
                        () -> CommandRunner.run(new UserCert(management(certificates)), session.screen(80, 24), "anna"))
                .hasMessageContaining("a tar archive with a private key");
    }

    @Test
    void acceptsKeyAsArgumentsOrFile() {
        users.add("anna", Role.VIEWER);
        assertThat(run(new UserKeyAdd(management(null)), ("anna " + key).split(" ")))
                .startsWith("SHA256:");
        users.add("bert", Role.VIEWER);
        assertThat(run(new UserKeyAdd(management(null)), "bert", "key.pub")).startsWith("SHA256:");
        assertThatThrownBy(() -> run(new UserKeyAdd(management(null)), "bert", "empty"))
                .hasMessageContaining("no public key in empty");
        assertThat(run(new UserKeyAdd(management(null)), "bert", "half")).startsWith("Error: half, line 2: ");
        assertThatThrownBy(() -> run(new UserKeyAdd(management(null)), "bert", "two", "words"))
                .hasMessageContaining("neither a public key nor a single file");
    }

    @Test
    void doesNotAddUserWithInvalidKey() {
        assertThatThrownBy(() -> run(new UserAdd(management(null)), "anna", "--key", "ssh-ed25519 AAAA"))
                .isInstanceOf(SkepException.class);
        assertThat(users.list()).isEmpty();
        assertThatThrownBy(() -> run(new UserAdd(management(null)), "anna", "--role", "king"))
                .hasRootCauseMessage("'king' is not a role");
    }

    private UserManagement management(ApiCertificates certificates) {
        return new UserManagement(users, new NodeUsers(users), certificates, control, swarm);
    }

    @Test
    void aManagerAddsUsersToTheSwarmUnlessTheyAreLocal() {
        swarm = new FakeSwarm();

        run(new UserAdd(management(null)), "anna", "--role", "operator", "--key", key);
        run(new UserAdd(management(null)), "bert", "--local");

        assertThat(control.userChanges).singleElement().satisfies(change -> {
            assertThat(change.getName()).isEqualTo("anna");
            assertThat(change.getAdd().getRole()).isEqualTo(UserRole.USER_ROLE_OPERATOR);
            assertThat(change.getAdd().getCredentialsList())
                    .containsExactly(UserKey.parse(key).stored());
        });
        assertThat(users.list()).extracting(User::name).containsExactly("bert");
    }

    @ParameterizedTest
    @CsvSource({"NOT_A_MANAGER, true", "OLDER_MANAGERS, true", "NO_LEADER, false", "LOCKED, false"})
    void reportsWhySwarmUserCannotBeAdded(String code, boolean addedLocally) {
        swarm = new FakeSwarm();
        control.userChangeError = SkepException.state(code, "the reason", "");
        FakeSession session = new FakeSession();
        UserAdd add = new UserAdd(management(null));

        if (addedLocally) {
            CommandRunner.run(add, session, "anna");
            assertThat(session.stderr()).contains("'anna' is a local user of this node, because the reason");
        } else {
            assertThatThrownBy(() -> CommandRunner.run(add, session, "anna"))
                    .isInstanceOfSatisfying(
                            SkepException.class, e -> assertThat(e.line()).contains("the reason", "user add --local"));
        }
        assertThat(users.role("anna").isPresent()).isEqualTo(addedLocally);
    }

    @Test
    void listsAndRemovesLocalAndSwarmUserWithSameName() throws Exception {
        users.add("anna", Role.VIEWER);
        SwarmUser anna = SwarmUser.newBuilder()
                .setName("anna")
                .setRole(UserRole.USER_ROLE_ADMIN)
                .addCredentials(UserKey.parse(key).stored())
                .build();
        Files.write(
                new AccessFiles(directory).swarmFile(),
                NodeAccess.newBuilder()
                        .setAccess(SwarmAccess.newBuilder().addUsers(anna))
                        .build()
                        .toByteArray());
        NodeUsers all = new NodeUsers(users);

        assertThat(run(new UserLs(all)).replaceAll(" +", " ")).contains("anna viewer 0 local", "anna admin 1 swarm");
        Login login = all.logins("anna", UserKey.parse(key).fingerprint()).get(0);
        assertThat(all.role(login)).contains(Role.ADMIN);
        assertThat(all.role(new Login("anna", false, login.fingerprint(), "restrict", login.id())))
                .isEmpty();
        assertThat(all.role("anna")).contains(Role.VIEWER);

        run(new UserRm(management(null)), "anna");

        assertThat(users.list()).isEmpty();
        assertThat(control.userChanges)
                .containsExactly(
                        UserChange.newBuilder().setName("anna").setRemove(true).build());
        assertThat(run(new UserRm(management(null)), "--local", "anna")).contains("is a user of the swarm");
    }

    @Test
    void revokesASerialNumberOfTheOnlyAuthority() {
        swarm = new FakeSwarm();
        assertThatThrownBy(() -> run(new UserRevoke(management(null), new NodeUsers(users)), "--serial", "7"))
                .hasMessageContaining("0 authorities");
        users.add("anna", Role.VIEWER);
        String authority = users.addKey("anna", "cert-authority " + key).fingerprint();
        assertThatThrownBy(() -> run(new UserRevoke(management(null), new NodeUsers(users)), "--serial", "0"))
                .hasMessageContaining("serial number '0'");

        run(new UserRevoke(management(null), new NodeUsers(users)), "--serial", "7");

        assertThat(control.userChanges).extracting(UserChange::getRevokeKey).containsExactly(authority + " serial 7");
    }
}
