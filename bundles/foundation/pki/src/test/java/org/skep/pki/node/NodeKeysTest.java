package org.skep.pki.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bouncycastle.util.io.pem.PemObject;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.SkepException;
import org.skep.api.node.NodeCredentials;
import org.skep.api.node.NodeIdentity;
import org.skep.daemon.StateCipher;
import org.skep.pki.NodeKeys.State;
import org.skep.pki.RootRotation;
import org.skep.pki.UnlockKey;
import org.skep.pki.x509.Pem;
import org.skep.protocol.RootCA;
import org.skep.protocol.TrustedRoots;

final class NodeKeysTest {

    private static final String NODE = "0123456789abcdefghijklmno";
    private static final String CLUSTER = "zyxwvutsrqponmlkjihgfedcb";
    private static final byte[] CONTEXT = {7};

    @TempDir
    Path stateDir;

    private NodeKeysFixture fixture;

    @BeforeEach
    void start() {
        fixture = new NodeKeysFixture(stateDir);
    }

    private RootCA create(Optional<UnlockKey> lock) {
        return fixture.node
                .create(NODE, CLUSTER, Duration.ofHours(2160), lock.map(UnlockKey::bytes))
                .root();
    }

    /** Simulates a restart of the daemon. */
    private void restart() {
        fixture = new NodeKeysFixture(stateDir, fixture.loops, 2);
    }

    @Test
    void keysAreInitiallyAbsent() {
        assertThat(fixture.node.state()).isEqualTo(State.ABSENT);
        assertThat(fixture.node.identity()).isEmpty();
    }

    @Test
    void decryptsDataAfterRestart() {
        create(Optional.empty());
        byte[] sealed = fixture.service(StateCipher.class).seal(new byte[] {1, 2, 3}, CONTEXT);

        restart();
        assertThat(fixture.node.state()).isEqualTo(State.OPENABLE);
        assertThat(fixture.node.open()).isEqualTo(new NodeIdentity(NODE, true, CLUSTER));

        assertThat(fixture.service(StateCipher.class).open(sealed, CONTEXT)).containsExactly(1, 2, 3);
        assertThat(fixture.service(NodeCredentials.class).identity().nodeId()).isEqualTo(NODE);
    }

    @Test
    void createReturnsCertificateDigestAndTokens() {
        RootCA root = create(Optional.empty());

        assertThat(root.getCaCert().toStringUtf8()).startsWith("-----BEGIN CERTIFICATE-----");
        assertThat(root.getCaKey().toStringUtf8()).startsWith("-----BEGIN PRIVATE KEY-----");
        assertThat(root.getCaCertHash()).matches("sha256:[0-9a-f]{64}");
        assertThat(root.getJoinTokens().getWorker()).matches("SWMTKN-1-[0-9a-z]{50}-[0-9a-z]{25}");
        assertThat(root.getJoinTokens().getManager())
                .isNotEqualTo(root.getJoinTokens().getWorker());
    }

    @Test
    void filesAreAccessibleOnlyToOwner() throws IOException {
        create(Optional.empty());
        for (Path file : files()) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(fixture.keys)))
                .isEqualTo("rwx------");
    }

    @Test
    void lockedManagerRequiresUnlockKey() {
        UnlockKey key = UnlockKey.random();
        create(Optional.of(key));
        byte[] sealed = fixture.service(StateCipher.class).seal(new byte[] {1}, CONTEXT);

        restart();
        assertThat(fixture.node.state()).isEqualTo(State.LOCKED);
        assertThatThrownBy(fixture.node::open).extracting("code").isEqualTo("LOCKED");
        assertThatThrownBy(() -> fixture.node.unlock(UnlockKey.random().text()))
                .extracting("code")
                .isEqualTo("INVALID_UNLOCK_KEY");
        assertThat(fixture.services).isEmpty();

        fixture.node.unlock(key.text());
        assertThat(fixture.service(StateCipher.class).open(sealed, CONTEXT)).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SWMKEY-1-",
                "SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
                "SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
                "SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=",
                "SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA_A",
                "SWMKEY-2-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA",
                "SWMTKN-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
            })
    void rejectsMalformedUnlockKey(String text) {
        assertThatThrownBy(() -> fixture.node.unlock(text))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo("INVALID_UNLOCK_KEY"))
                .message()
                .satisfies(message ->
                        assertThat(text.isEmpty() || !message.contains(text)).isTrue());
    }

    @Test
    void lockingRemovesPlainStateKeyFromDisk() throws IOException {
        create(Optional.empty());
        List<byte[]> secrets = secretsOnDisk();
        assertThat(secrets).isNotEmpty();
        UnlockKey key = UnlockKey.random();

        fixture.lock(Optional.of(key), 5);

        for (Path file : files()) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1).replace("\n", "");
            for (byte[] secret : secrets) {
                assertThat(text).doesNotContain(Base64.getEncoder().encodeToString(secret));
            }
            assertThat(text).doesNotContain(Base64.getEncoder().encodeToString(key.bytes()));
        }
        restart();
        fixture.node.unlock(key.text());
    }

    @Test
    void dataStaysReadableAfterLockingAndUnlocking() {
        create(Optional.empty());
        byte[] sealed = fixture.service(StateCipher.class).seal(new byte[] {9}, CONTEXT);
        UnlockKey first = UnlockKey.random();
        UnlockKey second = UnlockKey.random();

        fixture.lock(Optional.of(first), 5);
        fixture.lock(Optional.of(second), 8);
        restart();
        assertThatThrownBy(() -> fixture.node.unlock(first.text()))
                .extracting("code")
                .isEqualTo("INVALID_UNLOCK_KEY");
        fixture.node.unlock(second.text());
        fixture.lock(Optional.empty(), 9);
        restart();
        fixture.node.open();

        assertThat(fixture.service(StateCipher.class).open(sealed, CONTEXT)).containsExactly(9);
    }

    /** An attacker with the old key and the disk must not be able to decrypt anything. */
    @Test
    void oldUnlockKeyOpensNothingAfterRotation(@TempDir Path elsewhere) throws IOException {
        UnlockKey old = UnlockKey.random();
        UnlockKey next = UnlockKey.random();
        create(Optional.of(old));
        Path before = elsewhere.resolve("before");
        Files.createLink(before, fixture.keys.resolve("node.pem"));

        fixture.lock(Optional.of(next), 5);

        assertThat(Files.readAllBytes(before)).containsOnly(0);
        restart();
        assertThatThrownBy(() -> fixture.node.unlock(old.text()))
                .extracting("code")
                .isEqualTo("INVALID_UNLOCK_KEY");
        fixture.node.unlock(next.text());
        assertThat(files())
                .extracting(file -> file.getFileName().toString())
                .containsExactlyInAnyOrder("node.pem", "roots.pem");
    }

    /** A starting manager replays its log from an earlier point. */
    @Test
    void ignoresOlderClusterObject() {
        create(Optional.empty());
        UnlockKey old = UnlockKey.random();
        UnlockKey recent = UnlockKey.random();
        fixture.lock(Optional.of(old), 5);
        fixture.lock(Optional.of(recent), 8);
        restart();
        fixture.node.unlock(recent.text());

        fixture.lock(Optional.of(old), 5);
        fixture.lock(Optional.empty(), 4);

        restart();
        fixture.node.unlock(recent.text());
    }

    /** The key file reflects an unlock key change that a log repair has dropped. */
    @Test
    void leaderAppliesOlderClusterObject(@TempDir Path other) {
        UnlockKey shown = UnlockKey.random();
        try (PkiSwarmFixture swarm = new PkiSwarmFixture(other, Duration.ofHours(2160), Optional.of(shown))) {
            LocalNodeKeys keys = swarm.first.node;
            swarm.first.lock(Optional.of(UnlockKey.random()), 1_000);

            swarm.manage(swarm.first).bindCa(swarm.ca);
            swarm.loops.settle();

            keys.close();
            keys.unlock(shown.text());
        }
    }

    @Test
    void keysOpenAfterCrashBetweenWrites() throws IOException {
        create(Optional.empty());
        UnlockKey key = UnlockKey.random();
        byte[] unlocked = Files.readAllBytes(fixture.keys.resolve("node.pem"));
        byte[] sealed = fixture.service(StateCipher.class).seal(new byte[] {9}, CONTEXT);
        fixture.lock(Optional.of(key), 5);
        byte[] locked = Files.readAllBytes(fixture.keys.resolve("node.pem"));

        // A crash leaves the new file, partial or complete, next to the old one.
        for (byte[] unfinished : List.of(new byte[0], Arrays.copyOf(unlocked, unlocked.length / 2), unlocked)) {
            Files.write(fixture.keys.resolve("node.pem"), locked);
            Files.write(fixture.keys.resolve("node.pem.new"), unfinished);
            restart();
            assertThat(fixture.node.state()).isEqualTo(State.LOCKED);
            fixture.node.unlock(key.text());
            assertThat(fixture.service(StateCipher.class).open(sealed, CONTEXT)).containsExactly(9);
            assertThat(files())
                    .extracting(file -> file.getFileName().toString())
                    .containsExactlyInAnyOrder("node.pem", "roots.pem");
        }
    }

    @Test
    void keepsOperatorCopiesOfKeyFiles() throws IOException {
        create(Optional.empty());
        Path original = fixture.keys.resolve("node.pem");
        Path copy = Files.copy(original, fixture.keys.resolve("node.pem.bak"));
        byte[] good = Files.readAllBytes(original);
        Files.write(original, Arrays.copyOf(good, good.length / 2));
        restart();
        assertThatThrownBy(fixture.node::open).extracting("code").isEqualTo("KEYS_DAMAGED");

        assertThat(copy).hasBinaryContent(good);
        Files.copy(copy, original, StandardCopyOption.REPLACE_EXISTING);
        fixture.node.open();
    }

    /** The power may fail at any point during a change. */
    @Test
    void keysOpenAfterCrashAtAnyPointOfAnyChange() throws IOException {
        RootCA root = create(Optional.empty());
        byte[] sealed = fixture.service(StateCipher.class).seal(new byte[] {9}, CONTEXT);
        byte[] both =
                TrustedRoots.of(RootRotation.begin(root, fixture.loops.now())).toByteArray();
        UnlockKey first = UnlockKey.random();
        UnlockKey second = UnlockKey.random();
        Map<String, byte[]> before = contents();
        long version = 1;
        for (Optional<UnlockKey> lock :
                List.of(Optional.of(first), Optional.of(second), Optional.<UnlockKey>empty(), Optional.of(first))) {
            byte[] roots = version % 2 == 0 ? root.getCaCert().toByteArray() : both;
            fixture.node.applyClusterSettings(roots, lock, version++, false);
            Map<String, byte[]> after = contents();
            for (Map<String, byte[]> moment : crashStates(before, after)) {
                put(moment);
                NodeKeysFixture restarted = new NodeKeysFixture(stateDir, fixture.loops, 3);
                if (restarted.node.state() == State.LOCKED) {
                    assertThat(unlocks(restarted, first) || unlocks(restarted, second))
                            .isTrue();
                } else {
                    restarted.node.open();
                }
                assertThat(restarted.service(StateCipher.class).open(sealed, CONTEXT))
                        .containsExactly(9);
            }
            put(after);
            before = after;
        }
    }

    private static boolean unlocks(NodeKeysFixture fixture, UnlockKey key) {
        try {
            fixture.node.unlock(key.text());
            return true;
        } catch (SkepException e) {
            assertThat(e.code()).isEqualTo("INVALID_UNLOCK_KEY");
            return false;
        }
    }

    /** Returns the states of a change, file by file: temporary file half written, fully written, then renamed. */
    private static List<Map<String, byte[]>> crashStates(Map<String, byte[]> before, Map<String, byte[]> after) {
        List<Map<String, byte[]>> crashStates = new ArrayList<>();
        Map<String, byte[]> now = new TreeMap<>(before);
        crashStates.add(Map.copyOf(now));
        for (String name : List.of("roots.pem", "node.pem")) {
            byte[] next = after.get(name);
            for (byte[] unfinished : List.of(new byte[0], Arrays.copyOf(next, next.length / 2), next)) {
                Map<String, byte[]> moment = new TreeMap<>(now);
                moment.put(name + ".new", unfinished);
                crashStates.add(moment);
            }
            now.put(name, next);
            crashStates.add(Map.copyOf(now));
        }
        return crashStates;
    }

    private Map<String, byte[]> contents() throws IOException {
        Map<String, byte[]> contents = new TreeMap<>();
        for (Path file : files()) {
            contents.put(file.getFileName().toString(), Files.readAllBytes(file));
        }
        return contents;
    }

    private void put(Map<String, byte[]> contents) throws IOException {
        for (Path file : files()) {
            Files.delete(file);
        }
        for (Map.Entry<String, byte[]> file : contents.entrySet()) {
            Files.write(fixture.keys.resolve(file.getKey()), file.getValue());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node.pem", "roots.pem"})
    void errorNamesDamagedFile(String name) throws IOException {
        create(Optional.empty());
        Path file = fixture.keys.resolve(name);
        byte[] good = Files.readAllBytes(file);
        List<byte[]> bad = new ArrayList<>(List.of(
                new byte[0],
                "garbage".getBytes(StandardCharsets.US_ASCII),
                "-----BEGIN CERTIFICATE-----\n!!!\n-----END CERTIFICATE-----\n".getBytes(StandardCharsets.US_ASCII)));
        for (int length = 1; length < good.length - 1; length += good.length / 13) {
            bad.add(Arrays.copyOf(good, length));
        }
        for (byte[] content : bad) {
            Files.write(file, content);
            restart();
            assertThat(fixture.node.state()).isEqualTo(State.OPENABLE);
            assertThatThrownBy(fixture.node::open).isInstanceOfSatisfying(SkepException.class, e -> {
                assertThat(e.code()).isEqualTo("KEYS_DAMAGED");
                assertThat(e.line()).contains(file.toString()).doesNotContain("\n");
            });
            assertThat(fixture.services).isEmpty();
        }
        Files.delete(file);
        assertThatThrownBy(fixture.node::open)
                .hasMessageContaining(file + " is damaged: it is missing")
                .extracting("code")
                .isEqualTo("KEYS_DAMAGED");
    }

    @Test
    void writesKeysDespiteInterrupt() {
        Thread.currentThread().interrupt();
        create(Optional.empty());

        assertThat(Thread.interrupted()).isTrue();
        assertThat(fixture.node.state()).isEqualTo(State.OPENABLE);
    }

    @Test
    void reportsForeignRootsAsDamage(@TempDir Path other) throws IOException {
        create(Optional.empty());
        NodeKeysFixture stranger = new NodeKeysFixture(other);
        stranger.node.create(NODE, CLUSTER, Duration.ofHours(2160), Optional.empty());

        Files.copy(
                stranger.keys.resolve("roots.pem"),
                fixture.keys.resolve("roots.pem"),
                StandardCopyOption.REPLACE_EXISTING);
        restart();

        assertThatThrownBy(fixture.node::open)
                .hasMessageContaining("no trusted root CA has issued")
                .extracting("code")
                .isEqualTo("KEYS_DAMAGED");
    }

    @Test
    void closeKeepsFilesAndWipeDeletesThem() {
        create(Optional.empty());
        fixture.node.close();
        assertThat(fixture.services).isEmpty();
        assertThat(fixture.node.identity()).isEmpty();
        assertThat(fixture.node.state()).isEqualTo(State.OPENABLE);

        fixture.node.open();
        fixture.node.wipe();
        assertThat(fixture.services).isEmpty();
        assertThat(fixture.node.state()).isEqualTo(State.ABSENT);
        assertThat(fixture.keys).doesNotExist();
    }

    @Test
    void cipherRejectsForeignData() {
        create(Optional.empty());
        StateCipher cipher = fixture.service(StateCipher.class);
        byte[] sealed = cipher.seal(new byte[100], CONTEXT);
        assertThat(cipher.seal(new byte[100], CONTEXT)).isNotEqualTo(sealed);

        for (int at = 0; at < sealed.length; at++) {
            byte[] changed = sealed.clone();
            changed[at] ^= 1;
            assertThatThrownBy(() -> cipher.open(changed, CONTEXT))
                    .extracting("code")
                    .isEqualTo("STATE_DAMAGED");
            byte[] cut = Arrays.copyOf(sealed, at);
            assertThatThrownBy(() -> cipher.open(cut, CONTEXT))
                    .extracting("code")
                    .isEqualTo("STATE_DAMAGED");
        }
        assertThatThrownBy(() -> cipher.open(sealed, new byte[] {8}))
                .extracting("code")
                .isEqualTo("STATE_DAMAGED");
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(fixture.keys)) {
            return files.toList();
        }
    }

    private List<byte[]> secretsOnDisk() throws IOException {
        return Pem.blocks(Files.readAllBytes(fixture.keys.resolve("node.pem"))).stream()
                .filter(block -> block.getType().equals("SKEP STATE KEY"))
                .map(PemObject::getContent)
                .toList();
    }

    @Test
    void newUnlockKeyRotatesDataKey(@TempDir Path own) {
        NodeKeysFixture manager = new NodeKeysFixture(own);
        manager.node.create(PkiSwarmFixture.FIRST, PkiSwarmFixture.CLUSTER, Duration.ofDays(90), Optional.empty());
        StateCipher cipher = manager.service(StateCipher.class);
        byte[] context = {};
        byte[] oldest = cipher.seal(new byte[] {1}, context);
        Optional<UnlockKey> lock = Optional.empty();

        for (int version = 1; version <= 2; version++) {
            AesStateCipher copied =
                    new AesStateCipher(new NodeKeyFiles(manager.keys).open(lock).stateKey());
            lock = Optional.of(UnlockKey.random());
            manager.lock(lock, version);

            byte[] sealed = cipher.seal(new byte[] {2}, context);
            assertThatThrownBy(() -> copied.open(sealed, context)).isInstanceOf(SkepException.class);
            assertThat(cipher.isOutdated(sealed, context)).isFalse();
        }
        manager.lock(lock, 3);
        manager.node.close();
        manager.node.unlock(lock.orElseThrow().text());

        StateCipher reopened = manager.service(StateCipher.class);
        assertThat(reopened.keyVersion()).isEqualTo(2);
        assertThat(reopened.isOutdated(oldest, context)).isTrue();
        assertThat(reopened.open(oldest, context)).containsExactly(1);
    }
}
