package org.skep.access.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.List;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.access.keys.KeyFiles;
import org.skep.api.SkepException;
import org.skep.api.command.Role;

class FileUsersTest {

    @TempDir
    Path directory;

    private FileUsers users;
    private KeyPair pair;
    private String line;

    @BeforeEach
    void setUp() throws Exception {
        users = FileUsers.in(directory.resolve("users"));
        pair = KeyFiles.loadOrCreate(directory.resolve("key"), "anna@home");
        line = Files.readString(directory.resolve("key.pub"));
    }

    private static KeyPair generate(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"restrict | false", "restrict,pty | true", "pty,restrict | false", "no-pty | false"})
    void storesWhetherAKeyPermitsATerminal(String options, boolean permitted) {
        UserKey stored = UserKey.of(UserKey.parse(options + " " + line).stored());

        assertThat(stored.options().allowsTerminal()).isEqualTo(permitted);
    }

    @Test
    void filesMayBeEditedByHand() throws Exception {
        users.add("anna", Role.OPERATOR);
        Path home = directory.resolve("users/anna");
        Files.writeString(home.resolve("role"), "\uFEFFAdmin\r\n");
        Files.writeString(home.resolve("authorized_keys"), "\uFEFF" + line.strip() + "\r\n");
        assertThat(users.role("anna")).contains(Role.ADMIN);
        assertThat(users.accepts("anna", KeyUtils.getFingerPrint(pair.getPublic())))
                .isTrue();

        byte[] latin = (line.strip() + " büro\n").getBytes(StandardCharsets.ISO_8859_1);
        Files.write(home.resolve("authorized_keys"), latin);
        assertThatThrownBy(() -> users.addKey("anna", line))
                .hasMessage(home.resolve("authorized_keys") + ", line 1: it is not UTF-8 text");
        assertThat(home.resolve("authorized_keys")).hasBinaryContent(latin);
    }

    @Test
    void removesDuplicatedKey() throws Exception {
        users.add("anna", Role.OPERATOR);
        UserKey key = users.addKey("anna", line);
        Files.writeString(directory.resolve("users/anna/authorized_keys"), line.strip() + "\n" + line.strip() + "2\n");

        users.removeKey("anna", key.fingerprint());

        assertThat(users.accepts("anna", KeyUtils.getFingerPrint(pair.getPublic())))
                .isFalse();
    }

    @Test
    void aNewUserHasNoHistory() throws Exception {
        Path history = Files.createDirectories(directory.resolve("history")).resolve("anna");
        Files.writeString(history, "node ls\n");

        users.add("anna", Role.VIEWER);

        assertThat(history).doesNotExist();
    }

    @Test
    void storesUsersAndKeysInFiles() throws Exception {
        users.add("anna", Role.OPERATOR);
        UserKey key = users.addKey("anna", line);
        assertThat(key.comment()).isEqualTo("anna@home");
        assertThat(users.list()).containsExactly(new User("anna", Role.OPERATOR, List.of(key), true));
        assertThat(users.accepts("anna", KeyUtils.getFingerPrint(pair.getPublic())))
                .isTrue();
        assertThat(users.accepts(
                        "anna", KeyUtils.getFingerPrint(generate("RSA", 2048).getPublic())))
                .isFalse();
        assertThat(FileUsers.in(directory.resolve("users")).list()).isEqualTo(users.list());
        Path file = directory.resolve("users/anna/authorized_keys");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        users.removeKey("anna", key.fingerprint());
        assertThat(users.accepts("anna", KeyUtils.getFingerPrint(pair.getPublic())))
                .isFalse();
        users.setRole("anna", Role.ADMIN);
        assertThat(users.role("anna")).contains(Role.ADMIN);
        users.remove("anna");
        assertThat(users.list()).isEmpty();
        assertThat(directory.resolve("users")).isEmptyDirectory();
    }

    @Test
    void acceptsOnlySecureKeyTypes() throws Exception {
        users.add("anna", Role.VIEWER);
        for (KeyPair good : List.of(generate("RSA", 2048), generate("EC", 256), generate("EC", 521), pair)) {
            users.addKey("anna", PublicKeyEntry.toString(good.getPublic()));
            assertThat(users.accepts("anna", KeyUtils.getFingerPrint(good.getPublic())))
                    .isTrue();
        }
        String weak = PublicKeyEntry.toString(generate("RSA", 1024).getPublic());
        assertThatThrownBy(() -> users.addKey("anna", weak)).hasMessageContaining("only 1024 bits");
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            quoteCharacter = '`',
            value = {
                "hello => not a public key",
                "`` => contains no key",
                "# comment => contains no key",
                "ssh-ed25519 => not a public key",
                "ssh-ed25519 AAAA => damaged",
                "ssh-ed25519 !!!! => not a public key",
                "ssh-dss AAAAB3NzaC1kc3MAAACBAP => not accepted",
                "-----BEGIN OPENSSH PRIVATE KEY----- => private key",
            })
    void rejectsInvalidKeys(String text, String message) {
        users.add("anna", Role.VIEWER);
        assertThatThrownBy(() -> users.addKey("anna", text))
                .isInstanceOfSatisfying(
                        SkepException.class,
                        e -> assertThat(e.line()).contains(message).hasLineCount(1));
        assertThat(users.list().get(0).keys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            value = {
                "command=\"node ls\" => option 'command' is not supported (without",
                "expiry-time=\"20300101\" => use a certificate",
                "from=\"*.example.com\" => does not look up host names",
                "from=\"10.1\" => is not an IP address",
                "principals=\"ops\" => add cert-authority",
                "from=10.0.0.1,from=* => is repeated",
                "restrict from=\"10.0.0.1\" => not a public key"
            })
    void rejectsOptionsThatWouldNotApply(String options, String message) {
        users.add("anna", Role.VIEWER);
        assertThatThrownBy(() -> users.addKey("anna", options + " " + line))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.line()).contains(message));
    }

    @Test
    void ignoresInvalidLinesInKeyFile() throws Exception {
        users.add("anna", Role.VIEWER);
        Files.writeString(directory.resolve("users/anna/authorized_keys"), "# mine\nrubbish\n" + line);
        assertThat(users.accepts("anna", KeyUtils.getFingerPrint(pair.getPublic())))
                .isTrue();
        Files.writeString(directory.resolve("users/anna/role"), "king\n");
        assertThat(users.accepts("anna", KeyUtils.getFingerPrint(pair.getPublic())))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", ".", "../x", "a/b", "-x", "a b", "local", "a\nb", "ünï"})
    void rejectsInvalidNames(String name) {
        assertThatThrownBy(() -> users.add(name, Role.VIEWER)).isInstanceOf(SkepException.class);
        assertThat(users.accepts(name, KeyUtils.getFingerPrint(pair.getPublic())))
                .isFalse();
    }

    @Test
    void rejectsDuplicatesAndUnknownUsers() {
        users.add("anna", Role.VIEWER);
        assertThatThrownBy(() -> users.add("anna", Role.ADMIN)).hasMessageContaining("already exists");
        users.addKey("anna", line);
        assertThatThrownBy(() -> users.addKey("anna", line)).hasMessageContaining("already");
        assertThatThrownBy(() -> users.addKey("bert", line)).hasMessageContaining("no user 'bert'");
        assertThatThrownBy(() -> users.remove("bert")).hasMessageContaining("no user 'bert'");
        assertThatThrownBy(() -> users.removeKey("anna", "SHA256:nope")).hasMessageContaining("no key");
    }
}
