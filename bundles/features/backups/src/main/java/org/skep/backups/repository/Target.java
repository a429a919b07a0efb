package org.skep.backups.repository;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.file.DirectoryTree;
import org.skep.api.file.DurableFile;
import org.skep.api.file.TextLines;
import org.skep.api.util.RequestMemory;
import org.skep.api.util.Sha256;
import org.skep.backup.file.Backup;
import org.skep.backup.file.BackupFile;
import org.skep.backup.file.Passphrase;
import org.skep.backups.state.Retention;
import org.skep.backups.state.SavedVolume;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;
import org.skep.volumes.restic.ResticRepository;
import org.skep.volumes.restic.TargetPassword;

/**
 * The restic repositories of a backup target, as this node reaches them. Each volume has a repository, and each snapshot
 * in the repository {@code _swarm} is one backup of the swarm:
 *
 * <pre>
 * swarm/state           a {@link BackupFile}, so that the secrets are never unencrypted on a disk
 * swarm/images/DIGEST   as in the state directory
 * swarm/files/DIGEST    as in the state directory
 * </pre>
 *
 * The series of such a snapshot is the ID of the swarm.
 */
public class Target {

    public static final String IMAGES = "images";
    public static final String PLUGINS = "files";

    /** The name of a volume cannot start with an underscore. */
    private static final String STATE_REPOSITORY = "_swarm";

    private static final String ROOT = "swarm";
    private static final String STATE_FILE = "state";
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Path stateDir;
    private final StoredBackupTarget stored;

    public Target(Path stateDir, StoredBackupTarget stored) {
        this.stateDir = stateDir;
        this.stored = stored;
    }

    public String location() {
        return stored.getTarget().getRepository();
    }

    public StoredBackupTarget stored() {
        return stored;
    }

    /** Returns this target with the password that the content of a password file stands for. */
    public Target withPassword(byte[] file) throws InterruptedException {
        List<Target> candidates = TargetPassword.candidates(file).stream()
                .map(password -> new Target(
                        stateDir, stored.toBuilder().setPassword(password).build()))
                .toList();
        for (Target candidate : candidates.subList(0, candidates.size() - 1)) {
            if (candidate.acceptsPassword()) {
                return candidate;
            }
        }
        return candidates.getLast();
    }

    public boolean acceptsPassword() throws InterruptedException {
        try {
            backups();
            return true;
        } catch (SkepException e) {
            if (e.code().equals(ResticRepository.WRONG_PASSWORD)) {
                return false;
            }
            throw e;
        }
    }

    public List<VolumeSnapshot> snapshotsOf(String volume) throws InterruptedException {
        return volume(volume).snapshots().orElse(List.of());
    }

    public ResticRepository volume(String name) {
        return new ResticRepository("restic", ResticRepository.cache(stateDir), stored, name);
    }

    /** Fails unless all data of a volume's snapshot is readable. */
    public void checkSnapshot(String volume, String snapshot) throws InterruptedException {
        volume(volume).read(snapshot);
    }

    /** restic keeps a damaged file in its cache, even after the repository was repaired. */
    public void clearCache() throws IOException {
        DirectoryTree.delete(ResticRepository.cache(stateDir));
    }

    public ResticRepository state() {
        return volume(STATE_REPOSITORY);
    }

    public void prepare() throws InterruptedException {
        state().prepare();
    }

    /** Deletes only the states, and not the snapshots of their volumes. */
    public void deleteBackups(List<String> ids) throws InterruptedException {
        state().delete(ids);
    }

    public void expireBackups(Retention keep, String swarmId, List<SnapshotHold> holds, Set<String> keptIds)
            throws InterruptedException {
        state().forgetSwarmBackups(keep.rules(), swarmId, holds, keptIds);
    }

    public Scratch scratch() throws IOException {
        return Scratch.create(stateDir);
    }

    /** Returns the backups, oldest first. */
    public List<VolumeSnapshot> backups() throws InterruptedException {
        return state().snapshots().orElse(List.of());
    }

    /** Returns the IDs of the runs whose snapshots of volumes a backup requires. */
    public Set<String> requiredRuns() throws InterruptedException {
        return backups().stream()
                .flatMap(backup -> backup.getSwarmBackupIdsList().stream())
                .collect(Collectors.toSet());
    }

    /** Returns the backups of one swarm, oldest first. */
    public List<VolumeSnapshot> backupsOf(String swarmId) throws InterruptedException {
        return backups().stream()
                .filter(backup -> backup.getSeries().equals(swarmId))
                .toList();
    }

    /**
     * Downloads and decrypts the state of one of the backups.
     *
     * @param prefix the start of the backup's ID; empty for the newest backup
     */
    public BackupContent open(List<VolumeSnapshot> backups, String prefix) throws IOException, InterruptedException {
        String id = select(backups, prefix).getId();
        try (Scratch scratch = scratch()) {
            byte[] file = read(download(id, scratch, List.of(STATE_FILE)).resolve(STATE_FILE));
            return new BackupContent(id, decrypt("backup " + DeletionRules.shortId(id), file));
        }
    }

    private static byte[] read(Path file) throws IOException {
        RequestMemory.current().reserve(Files.size(file));
        return Files.readAllBytes(file);
    }

    /** restic ignores a byte-order mark before the password, but the key of the state depends on the mark. */
    private Backup decrypt(String name, byte[] file) {
        String password = stored.getPassword();
        try {
            return BackupFile.open(name, file, passphrase(password));
        } catch (SkepException e) {
            if (!e.code().equals("WRONG_PASSPHRASE")) {
                throw e;
            }
            String stripped = TextLines.stripByteOrderMark(password);
            return BackupFile.open(
                    name, file, passphrase(stripped.equals(password) ? BYTE_ORDER_MARK + password : stripped));
        }
    }

    private VolumeSnapshot select(List<VolumeSnapshot> backups, String prefix) {
        List<VolumeSnapshot> matches = backups.stream()
                .filter(backup -> backup.getId().startsWith(prefix))
                .toList();
        if (matches.isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.NOT_FOUND,
                    location() + " has no backup " + (prefix.isEmpty() ? "of the swarm" : prefix),
                    backups.isEmpty()
                            ? "use the location of a target that \"swarm backup --target\" has written to"
                            : "\"backup ls\" shows the backups");
        }
        // The newest backup may be of an empty swarm that was created after the loss.
        if (matches.stream()
                        .map(prefix.isEmpty() ? VolumeSnapshot::getSeries : VolumeSnapshot::getId)
                        .distinct()
                        .count()
                > 1) {
            throw SkepException.user(
                    "AMBIGUOUS",
                    location()
                            + (prefix.isEmpty()
                                    ? " has backups of several swarms"
                                    : " has several backups that match " + prefix),
                    "choose a backup with --backup; \"backup ls\" shows the backups");
        }
        return matches.getLast();
    }

    /** Downloads some paths of a backup, and returns the directory that contains them. */
    public Path download(String id, Scratch scratch, List<String> paths) throws InterruptedException {
        state().restore(
                        id,
                        scratch.path(),
                        paths.stream().map(path -> "/" + ROOT + "/" + path).toArray(String[]::new));
        return scratch.path().resolve(ROOT);
    }

    /** Adds files of the state directory to the next backup, and returns their size. A link keeps a file that is pruned meanwhile. */
    public long stage(Scratch scratch, String directory, Collection<String> digests) throws IOException {
        Path staged = Files.createDirectories(scratch.path().resolve(ROOT).resolve(directory));
        long bytes = 0;
        for (String digest : digests) {
            Path file = stateDir.resolve(directory).resolve(digest);
            try (DigestInputStream content = new DigestInputStream(Files.newInputStream(file), Sha256.newDigest())) {
                bytes += content.transferTo(OutputStream.nullOutputStream());
                if (!HexFormat.of()
                        .formatHex(content.getMessageDigest().digest())
                        .equals(digest)) {
                    throw SkepException.state(
                            "BACKUP_FAILED",
                            "the leader's file " + file + " is damaged",
                            "delete the file, so that Skep fetches it from another manager");
                }
            }
            if (Files.getFileStore(file).equals(Files.getFileStore(staged))) {
                Files.createLink(staged.resolve(digest), file);
            } else {
                Files.copy(file, staged.resolve(digest));
            }
        }
        return bytes;
    }

    /**
     * Saves the state with the staged files, and returns the short ID of the backup.
     *
     * @param backupIds the runs whose snapshots of volumes the backup requires
     * @param lacksVolumes whether the run could not save every volume
     */
    public String save(Scratch scratch, Backup backup, List<String> backupIds, boolean lacksVolumes)
            throws IOException, InterruptedException {
        Path root = Files.createDirectories(scratch.path().resolve(ROOT));
        DurableFile.write(root.resolve(STATE_FILE), BackupFile.seal(backup, passphrase(stored.getPassword())));
        Consistency consistency =
                new BackupContent("", backup).volumes().stream().anyMatch(SavedVolume::inconsistent)
                        ? Consistency.NOT_CONSISTENT
                        : Consistency.CONSISTENCY_UNKNOWN;
        return DeletionRules.shortId(
                state().saveState(root, backup.cluster().getId(), backupIds, lacksVolumes, consistency)
                        .getSnapshotId());
    }

    /** The password of an existing target may be shorter than a passphrase must be. */
    private static Passphrase passphrase(String password) {
        return Passphrase.of("skep-backup:" + password);
    }
}
