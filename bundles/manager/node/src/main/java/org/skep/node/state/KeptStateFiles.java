package org.skep.node.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import org.skep.api.file.DurableFile;
import org.skep.backup.file.Backup;
import org.skep.backup.file.BackupFile;
import org.skep.backup.file.Passphrase;
import org.skep.pki.UnlockKey;

/**
 * The files of a manager that steps down. A marker exists until the node has a worker certificate. A backup is named
 * for the last change of its state, so the latest name among all managers has the latest state.
 * Skep never deletes a backup.
 */
public record KeptStateFiles(Path directory) {

    private static final String PREFIX = "superseded-";
    private static final String BACKUP_SUFFIX = ".backup";
    private static final int PASSPHRASE_BYTES = 32;
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);

    private Path marker() {
        return directory.resolve("stepping-down");
    }

    public boolean isMarked() {
        return Files.exists(marker());
    }

    public void mark() throws IOException {
        DurableFile.write(marker(), new byte[0]);
    }

    public void unmark() throws IOException {
        if (isMarked()) {
            DurableFile.delete(marker());
        }
    }

    /**
     * Writes the backup, which is as well protected as the manager's log was: with autolock by the unlock key, and
     * otherwise by a key in the state directory.
     */
    public Path write(Backup backup) throws IOException {
        Path file = directory.resolve(PREFIX + TIME_FORMAT.format(backup.madeAt()) + BACKUP_SUFFIX);
        Optional<String> unlockKey = UnlockKey.of(backup.cluster()).map(UnlockKey::text);
        String passphrase = unlockKey.orElseGet(KeptStateFiles::randomPassphrase);
        if (unlockKey.isEmpty()) {
            DurableFile.write(passphraseFile(file), (passphrase + "\n").getBytes(StandardCharsets.UTF_8));
        }
        DurableFile.write(file, BackupFile.sealWithRandomKey(backup, Passphrase.of(passphrase)));
        return file;
    }

    public Optional<Path> newest() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> isBackup(file.getFileName().toString())).max(Comparator.naturalOrder());
        }
    }

    private static boolean isBackup(String name) {
        return name.startsWith(PREFIX) && name.endsWith(BACKUP_SUFFIX);
    }

    /** The file does not exist if the passphrase is the unlock key. */
    public static Path passphraseFile(Path backup) {
        return backup.resolveSibling(backup.getFileName().toString().replace(BACKUP_SUFFIX, ".passphrase"));
    }

    private static String randomPassphrase() {
        byte[] bytes = new byte[PASSPHRASE_BYTES];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
