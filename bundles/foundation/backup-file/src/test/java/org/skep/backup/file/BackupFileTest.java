package org.skep.backup.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.protocol.Annotations;
import org.skep.protocol.Cluster;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.store.ObjectChange;

/** Tests the encryption and the integrity checks of backup files. */
class BackupFileTest {

    private static final Passphrase PASSPHRASE = Passphrase.of("correct horse battery");

    private static final Backup BACKUP = Backup.of(
            Instant.parse("2026-12-23T14:00:00Z"),
            "host1",
            "0.1.0",
            List.of(
                    ObjectChange.newBuilder()
                            .setCluster(Cluster.newBuilder().setId("c"))
                            .build(),
                    ObjectChange.newBuilder()
                            .setSecret(Secret.newBuilder()
                                    .setId("s")
                                    .setSpec(SecretSpec.newBuilder()
                                            .setAnnotations(
                                                    Annotations.newBuilder().setName("password"))))
                            .build()));

    /** Created once, because key derivation is slow. */
    private static final byte[] FILE = BackupFile.seal(BACKUP, PASSPHRASE).toByteArray();

    private void assertRefused(String line, byte[] bytes) {
        assertThatThrownBy(() -> BackupFile.open("b", bytes, PASSPHRASE))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.line()).isEqualTo(line));
    }

    @Test
    void opensOnlyWithCorrectPassphrase() {
        Backup opened = BackupFile.open("b", FILE, PASSPHRASE);

        assertThat(opened.madeAt()).isEqualTo(BACKUP.madeAt());
        assertThat(opened.summary()).isEqualTo("1 secret");
        assertThat(opened.objects().secrets().named("password")).isPresent();
        assertThatThrownBy(() -> BackupFile.open("b", FILE, Passphrase.of("wrong horse battery")))
                .hasMessage("wrong passphrase for b");
    }

    @Test
    void theSummaryDoesNotCountVersions() {
        Secret.Builder later = Secret.newBuilder().setId("s.2");
        later.getContentVersionBuilder().setNumber(2).setFirst("s");
        List<ObjectChange> objects = List.of(
                ObjectChange.newBuilder()
                        .setSecret(Secret.newBuilder().setId("s"))
                        .build(),
                ObjectChange.newBuilder().setSecret(later).build());

        assertThat(Backup.of(Instant.EPOCH, "host1", "0.1.0", objects).summary())
                .isEqualTo("1 secret");
    }

    @Test
    void rejectsDamagedFile() {
        byte[] damaged = FILE.clone();
        damaged[60] ^= 1;
        for (byte[] bytes : List.of(
                damaged, Arrays.copyOf(FILE, 8), Arrays.copyOf(FILE, 50), Arrays.copyOf(FILE, FILE.length - 1))) {
            assertRefused("b is damaged or incomplete (use another backup)", bytes);
        }
    }

    @Test
    void rejectsForeignOrNewerFile() {
        assertRefused("b is not a swarm backup (create a backup with \"swarm backup\")", new byte[0]);
        assertRefused("b is not a swarm backup (create a backup with \"swarm backup\")", new byte[1000]);
        byte[] later = FILE.clone();
        later[8] = 2;
        assertRefused("b was made by a later version of Skep (open it with that version)", later);
        Cluster.Builder cluster = Cluster.newBuilder().setFeatureLevel(FeatureLevel.KNOWN + 1);
        Backup above = Backup.of(
                BACKUP.madeAt(),
                "host1",
                "9.0.0",
                List.of(ObjectChange.newBuilder().setCluster(cluster).build()));
        assertRefused(
                "b was made by a later version of Skep (open it with that version)",
                BackupFile.seal(above, PASSPHRASE).toByteArray());
    }

    /** Made by the first version that wrote the format: a service with its network and its secret. */
    @Test
    void opensBackupFromEarlierVersion() throws IOException {
        try (InputStream recorded = BackupFileTest.class.getResourceAsStream("format-1.backup")) {
            Backup opened = BackupFile.open("b", recorded.readAllBytes(), PASSPHRASE);

            assertThat(opened.cluster().getRootCa().getCaKey().isEmpty()).isFalse();
            assertThat(opened.objects().services().named("web")).isPresent();
            assertThat(opened.objects()
                            .secrets()
                            .named("password")
                            .orElseThrow()
                            .getSpec()
                            .getData()
                            .toStringUtf8())
                    .isEqualTo("open sesame");
        }
    }
}
