package org.skep.volumes.restic;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.Times;
import org.skep.protocol.volume.Consistency;
import org.skep.protocol.volume.SnapshotHold;
import org.skep.protocol.volume.SnapshotRetention;
import org.skep.protocol.volume.StoredBackupTarget;
import org.skep.protocol.volume.VolumeBackupStepResult;
import org.skep.protocol.volume.VolumeSnapshot;
import org.skep.rules.volume.DeletionRules;

/** The restic repository of one volume, or of the swarm's state. Works with restic 0.14 and later. */
public final class ResticRepository {

    public static final String WRONG_PASSWORD = "BACKUP_WRONG_PASSWORD";
    /** The host name of all snapshots, so that a series continues if the volume moves. */
    private static final String HOST = "skep";

    private static final String SERIES_TAG = "series-";

    /** Replaces the series tag in a backup of the swarm, so that a volume's own retention ignores the snapshot. */
    private static final String SWARM_SERIES_TAG = "swarm-series-";

    private static final String SWARM_BACKUP_TAG = "swarm-backup-";

    private static final String LACKS_TAG = "lacks-";

    private static final String OPERATOR_TAG = "operator-";
    /**
     * A snapshot records its consistency as an exclude pattern that matches no file. A tag would split the groups in
     * which the retention counts the snapshots.
     */
    private static final Map<Consistency, String> CONSISTENCY_MARKS = Map.of(
            Consistency.CONSISTENT, "/dev/null/consistent", Consistency.NOT_CONSISTENT, "/dev/null/not-consistent");

    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(40);

    /** The leader limits the time of long commands, and cancels the request. */
    private static final Duration NO_TIMEOUT = Duration.ofDays(365);

    /** A REST server takes a repository with such a name for a part of another repository. */
    private static final Set<String> REST_PATHS = Set.of("config", "data", "index", "keys", "locks", "snapshots");

    private static final int STATUS_INCOMPLETE = 3;
    private static final Path ROOT = Path.of("/");

    private final ResticRunner runner;
    private final Path cache;
    private final StoredBackupTarget target;
    private final String location;

    private record Result(int status, ResticOutput output) {}

    public ResticRepository(String program, Path cache, StoredBackupTarget target, String volume) {
        this.cache = cache;
        this.target = target;
        String base = target.getTarget().getRepository();
        String name = base.startsWith("rest:") && REST_PATHS.contains(volume) ? "_" + volume : volume;
        this.location = base.endsWith("/") || base.endsWith(":") ? base + name : base + "/" + name;
        this.runner = new ResticRunner(program, cache, target, location);
    }

    public static Path cache(Path stateDir) {
        return stateDir.resolve("restic-cache").toAbsolutePath();
    }

    /** Returns the snapshots, oldest first; empty if the repository does not exist. */
    public Optional<List<VolumeSnapshot>> snapshots() throws InterruptedException {
        String base = target.getTarget().getRepository();
        if (base.startsWith("/") && !Files.isDirectory(Path.of(base))) {
            // restic would create the directory, for example in place of a file system that is not mounted.
            throw SkepException.state(
                    "BACKUP_TARGET_UNREACHABLE",
                    "the directory " + base + ofTarget() + " does not exist",
                    "create or mount the directory on that node");
        }
        Result result = run(ROOT, OPEN_TIMEOUT, List.of("snapshots", "--json", "--no-lock", "--host", HOST));
        ResticOutput output = result.output();
        if (result.status() == 0) {
            trimCache(output);
            return Optional.of(output.result().stream()
                    .map(fields -> VolumeSnapshot.newBuilder()
                            .setId(fields.get("id"))
                            .setSeries(Stream.concat(tags(fields, SERIES_TAG), tags(fields, SWARM_SERIES_TAG))
                                    .findFirst()
                                    .orElse(""))
                            .addAllSwarmBackupIds(tags(fields, SWARM_BACKUP_TAG).toList())
                            .setLacksVolumes(tags(fields, LACKS_TAG).anyMatch("volumes"::equals))
                            .setConsistency(consistency(fields))
                            .setTime(Times.timestamp(
                                    OffsetDateTime.parse(fields.get("time")).toInstant()))
                            .build())
                    .sorted(Comparator.comparing((VolumeSnapshot snapshot) -> Times.instant(snapshot.getTime())))
                    .toList());
        }
        // restic 0.14 has the same exit status for all of these cases.
        if (output.contains("wrong password")) {
            throw SkepException.state(
                    WRONG_PASSWORD,
                    "the password" + ofTarget() + " does not open the repository " + location,
                    ofTarget().isEmpty()
                            ? "use the password of the backup target"
                            : "create the target again with the repository's password");
        }
        if (output.lacksRepository()) {
            return Optional.empty();
        }
        throw unreachable(output.reason());
    }

    private void trimCache(ResticOutput listing) {
        new SnapshotCache(cache)
                .retainOnly(listing.result().stream()
                        .map(fields -> fields.get("id"))
                        .collect(Collectors.toSet()));
    }

    private static Consistency consistency(Map<String, String> snapshot) {
        return CONSISTENCY_MARKS.entrySet().stream()
                .filter(mark -> mark.getValue().equals(snapshot.get("excludes")))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Consistency.CONSISTENCY_UNKNOWN);
    }

    private static Stream<String> tags(Map<String, String> snapshot, String prefix) {
        return Stream.of(snapshot.getOrDefault("tags", "").split(","))
                .filter(tag -> tag.matches(prefix + "[0-9a-z]+"))
                .map(tag -> tag.substring(prefix.length()));
    }

    /** Creates the repository if necessary, removes stale locks, and checks that a backup can lock the repository. */
    public void prepare() throws InterruptedException {
        // Each restic process takes half a second to derive the key. This listing also takes a lock.
        if (run(ROOT, OPEN_TIMEOUT, List.of("unlock")).status() == 0) {
            Result listing = run(ROOT, OPEN_TIMEOUT, List.of("snapshots", "--json", "--host", HOST));
            if (listing.status() == 0) {
                trimCache(listing.output());
                return;
            }
        }
        // The repository is missing, or one of these steps reports why the repository is unusable.
        if (snapshots().isEmpty()) {
            open("init");
        } else {
            open("unlock");
            open("cat", "config");
        }
    }

    private void open(String... arguments) throws InterruptedException {
        Result result = run(ROOT, OPEN_TIMEOUT, List.of(arguments));
        if (result.status() != 0) {
            requireLockRemoval(result.output());
            throw isLocked(result)
                    ? locked(result)
                    : unreachable(result.output().reason());
        }
    }

    private void requireLockRemoval(ResticOutput output) {
        if (output.contains("Remove(<lock")) {
            throw SkepException.state(
                    "BACKUP_TARGET_UNREACHABLE",
                    "cannot delete a lock of the repository " + location + ": " + output.removalError(),
                    "an append-only target must permit deletions in */locks/*");
        }
    }

    private static boolean isLocked(Result result) {
        return result.output().contains("repository is already locked");
    }

    /** The lock is not removed, because its holder may still be deleting data, for example behind a network partition. */
    private SkepException locked(Result result) {
        return SkepException.state(
                "BACKUP_REPOSITORY_LOCKED",
                "the repository " + location + " is " + result.output().lockHolder(),
                "try again when that restic process has finished; if its host was lost, the lock expires 30 minutes after the loss");
    }

    public VolumeBackupStepResult save(
            Path directory, String series, List<String> swarmBackupIds, String operator, Consistency consistency)
            throws InterruptedException {
        return saveTagged(directory, series, swarmBackupIds, operatorTag(operator), consistency);
    }

    /** Like {@link #save}, for the state of a swarm. */
    public VolumeBackupStepResult saveState(
            Path directory, String series, List<String> swarmBackupIds, boolean lacksVolumes, Consistency consistency)
            throws InterruptedException {
        return saveTagged(
                directory,
                series,
                swarmBackupIds,
                lacksVolumes ? Optional.of(LACKS_TAG + "volumes") : Optional.empty(),
                consistency);
    }

    /** Saves the directory itself instead of its entries, so that its owner and mode are saved too. */
    private VolumeBackupStepResult saveTagged(
            Path directory, String series, List<String> swarmBackupIds, Optional<String> tag, Consistency consistency)
            throws InterruptedException {
        List<String> tags =
                new ArrayList<>(List.of((swarmBackupIds.isEmpty() ? SERIES_TAG : SWARM_SERIES_TAG) + series));
        swarmBackupIds.forEach(id -> tags.add(SWARM_BACKUP_TAG + id));
        tag.ifPresent(tags::add);
        // The JSON output of restic 0.14 leaves out why a file could not be read.
        List<String> arguments = new ArrayList<>(List.of("backup", "--host", HOST, "--tag", String.join(",", tags)));
        Optional.ofNullable(CONSISTENCY_MARKS.get(consistency)).ifPresent(mark -> arguments.add("--exclude=" + mark));
        arguments.addAll(List.of("--", directory.getFileName().toString()));
        Result result = run(directory.getParent(), NO_TIMEOUT, arguments);
        ResticOutput output = result.output();
        Optional<String> id = output.savedSnapshot();
        if (id.isEmpty() || (result.status() != 0 && result.status() != STATUS_INCOMPLETE)) {
            throw failed("backup", result);
        }
        if (result.status() == STATUS_INCOMPLETE && !output.onlyFilesVanished()) {
            // A restore must not select this snapshot as the newest.
            run(ROOT, NO_TIMEOUT, List.of("forget", id.get()));
            boolean removed = !hasAny(List.of(id.get()));
            throw SkepException.state(
                    "BACKUP_INCOMPLETE",
                    "restic could not read a file: " + output.fileError(),
                    removed ? "" : "do not restore the incomplete snapshot " + id.get());
        }
        return VolumeBackupStepResult.newBuilder()
                .setSnapshotId(id.get())
                .setSeries(series)
                .setSizeBytes(output.processedBytes())
                .build();
    }

    private static Optional<String> operatorTag(String operator) {
        return operator.isEmpty()
                ? Optional.empty()
                : Optional.of(OPERATOR_TAG + URLEncoder.encode(operator, StandardCharsets.UTF_8));
    }

    /**
     * Applies the retention to one series. Other series may be the only backups of data that was lost. The snapshots of
     * each operator count separately, because an operator could otherwise displace all other snapshots.
     *
     * @param operator the only user whose snapshots may expire; empty for all snapshots
     * @param keptId the start of the ID of a snapshot that does not expire, or empty
     * @return the number of expired snapshots that the holds have kept
     */
    public int forget(SnapshotRetention keep, String series, String operator, List<SnapshotHold> holds, String keptId)
            throws InterruptedException {
        String tags = SERIES_TAG
                + series
                + operatorTag(operator).map(tag -> "," + tag).orElse("");
        return forgetTagged(keep, tags, "tags", holds, id -> !keptId.isEmpty() && id.startsWith(keptId));
    }

    /** Like {@link #forget}, for the states of a swarm. Also keeps the snapshots with these IDs. */
    public void forgetSwarmBackups(SnapshotRetention keep, String series, List<SnapshotHold> holds, Set<String> keptIds)
            throws InterruptedException {
        forgetTagged(keep, SWARM_SERIES_TAG + series, "host", holds, keptIds::contains);
    }

    private int forgetTagged(
            SnapshotRetention keep, String tags, String groupBy, List<SnapshotHold> holds, Predicate<String> isKept)
            throws InterruptedException {
        // By default restic also groups by path, which differs between nodes.
        List<String> arguments = new ArrayList<>(
                List.of("forget", "--dry-run", "--no-lock", "--host", HOST, "--tag", tags, "--group-by", groupBy));
        new TreeMap<>(Map.of(
                        "last", keep.getLast(),
                        "hourly", keep.getHourly(),
                        "daily", keep.getDaily(),
                        "weekly", keep.getWeekly(),
                        "monthly", keep.getMonthly(),
                        "yearly", keep.getYearly()))
                .forEach((unit, count) -> {
                    if (count > 0) {
                        arguments.add("--keep-" + unit + "=" + count);
                    }
                });
        List<String> expired = require(arguments).expiredSnapshots();
        List<VolumeSnapshot> all = expired.isEmpty() ? List.of() : snapshots().orElse(List.of());
        List<VolumeSnapshot> unneeded = expired.stream()
                .map(id -> DeletionRules.findSnapshot(all, id))
                .filter(snapshot -> !isKept.test(snapshot.getId()))
                .toList();
        List<String> deleted = unneeded.stream()
                .filter(snapshot -> !DeletionRules.isHeld(snapshot, holds))
                .map(VolumeSnapshot::getId)
                .toList();
        if (!deleted.isEmpty()) {
            forgetAndPrune(deleted);
        }
        return unneeded.size() - deleted.size();
    }

    public void delete(List<String> ids) throws InterruptedException {
        open("unlock");
        forgetAndPrune(ids);
    }

    /** With {@code forget --prune}, restic 0.17 and 0.18 delete the data of a snapshot that they could not remove. */
    private void forgetAndPrune(List<String> ids) throws InterruptedException {
        Result result = run(
                ROOT,
                NO_TIMEOUT,
                Stream.concat(Stream.of("forget", "--"), ids.stream()).toList());
        if (isLocked(result)) {
            throw locked(result);
        }
        if (hasAny(ids)) {
            throw SkepException.state(
                    "BACKUP_FAILED",
                    "cannot delete snapshots in " + location + ": "
                            + result.output().removalError(),
                    "if the target is append-only, set all --keep-* rules to 0, and delete old snapshots on the storage's host");
        }
        require(List.of("prune"));
    }

    private boolean hasAny(List<String> ids) throws InterruptedException {
        return snapshots().orElse(List.of()).stream()
                .anyMatch(snapshot -> ids.stream().anyMatch(snapshot.getId()::startsWith));
    }

    public long restoredSize(String id) throws InterruptedException {
        return Long.parseLong(require(List.of("stats", "--json", "--no-lock", "--mode", "restore-size", id))
                .field("total_size")
                .orElse("0"));
    }

    /** Takes no lock, so that neither the lock of a lost host nor read-only credentials prevent a restore. */
    public void restore(String id, Path destination, String... onlyPaths) throws InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("restore", "--no-lock", "--verify", "--target", destination.toString(), id));
        Stream.of(onlyPaths).forEach(path -> arguments.add("--include=" + path));
        // restic 0.17.1 and later remove the attributes that a snapshot lacks, which SELinux forbids for its labels.
        if (require(List.of("restore", "--help")).contains("--exclude-xattr")) {
            arguments.add("--exclude-xattr=security.selinux");
        }
        require(arguments);
    }

    /** Checks the index and the directories of all snapshots, and that all data files exist. Writes nothing. */
    public void check() throws InterruptedException {
        require(List.of("check", "--no-lock"));
    }

    /** Reads and authenticates all data of a snapshot, without storing the data. */
    public void read(String id) throws InterruptedException {
        // A dump ends with status 0 at a directory that it cannot read. Measuring the size reads all directories.
        restoredSize(id);
        require(List.of(ResticRunner.DUMP, "--no-lock", id, "/"));
    }

    private ResticOutput require(List<String> arguments) throws InterruptedException {
        Result result = run(ROOT, NO_TIMEOUT, arguments);
        if (result.status() != 0) {
            throw failed(arguments.get(0), result);
        }
        return result.output();
    }

    private Result run(Path workingDirectory, Duration timeout, List<String> arguments) throws InterruptedException {
        ResticOutput output = new ResticOutput();
        OptionalInt status = runner.run(workingDirectory, timeout, arguments, output);
        if (status.isEmpty()) {
            requireLockRemoval(output);
            throw unreachable(("no response in " + timeout.toSeconds() + " s. " + output.reason()).strip());
        }
        return new Result(status.getAsInt(), output);
    }

    private SkepException unreachable(String reason) {
        return SkepException.state(
                "BACKUP_TARGET_UNREACHABLE",
                "cannot open the repository " + location + ofTarget() + ": " + reason,
                "check the target's address and credentials from that node");
    }

    private SkepException failed(String command, Result result) {
        if (isLocked(result)) {
            return locked(result);
        }
        return SkepException.state(
                "BACKUP_FAILED",
                "restic " + command + " failed with status " + result.status() + " on " + location + ": "
                        + result.output().reason(),
                "");
    }

    /** A restore on a new host has a location, but no named target. */
    private String ofTarget() {
        String name = target.getTarget().getName();
        return name.isEmpty() ? "" : " of backup target " + name;
    }
}
