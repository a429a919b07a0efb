package org.skep.git;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.RestoreMode;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.SwarmView;
import org.skep.git.SyncState.Attempt;
import org.skep.git.SyncState.Check;
import org.skep.git.SyncState.Deployed;
import org.skep.git.remote.RemoteText;

/** A stack that is deployed from a repository, in one state of the swarm. */
record GitStack(String name, Source source, SwarmView view) {

    private static final int SHORT_COMMIT_LENGTH = 7;

    static List<GitStack> all(SwarmView view) {
        return view.resources(Source.TYPE).stream()
                .filter(source -> view.scope().includes(source.name()))
                .map(source -> new GitStack(source.name(), source.value(), view))
                .toList();
    }

    /** Returns the stack, unless the stack is being removed. */
    static Optional<GitStack> find(SwarmView view, String name) {
        return view.get(Source.TYPE, name)
                .filter(source -> view.scope().includes(name))
                .map(source -> new GitStack(name, source, view))
                .filter(stack -> !stack.has(SyncState.REMOVE_REQUEST));
    }

    static GitStack require(SwarmView view, String name) {
        return find(view, name)
                .orElseThrow(() -> SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        "stack " + RemoteText.printable(name) + " is not deployed from Git",
                        "see \"stack ls\", or use \"stack deploy --git\""));
    }

    static String shorten(String commit) {
        return commit.substring(0, Math.min(SHORT_COMMIT_LENGTH, commit.length()));
    }

    <T extends Record> Optional<T> get(ResourceType<T> type) {
        return view.get(type, name);
    }

    boolean has(ResourceType<?> type) {
        return get(type).isPresent();
    }

    List<ServiceInfo> services() {
        return view.services(name);
    }

    /** A deploy would start a stopped service. */
    boolean isStopped() {
        return services().stream().anyMatch(service -> service.definition().stopped());
    }

    Map<String, Long> serviceRevisions() {
        return services().stream().collect(Collectors.toMap(ServiceInfo::name, ServiceInfo::revision));
    }

    List<ReleaseInfo> revisions() {
        return view.releases(name);
    }

    /** Identifies the rollbacks of the stack and its services that users have made. */
    List<String> manualRollbacks() {
        Stream<String> ofStack = revisions().stream()
                .filter(revision -> revision.rollback() && !revision.user().isEmpty())
                .map(revision -> rollbackId(revision.user(), "stack", revision.startedAt()));
        Stream<String> ofServices = services().stream()
                .flatMap(service -> service.revisions().stream()
                        .filter(revision ->
                                revision.rollback() && !revision.user().isEmpty())
                        .map(revision ->
                                rollbackId(revision.user(), "service " + service.name(), revision.createdAt())));
        return Stream.concat(ofStack, ofServices).toList();
    }

    /** Uses the time, because a restore from a backup changes the IDs of services. */
    private static String rollbackId(String user, String object, Instant time) {
        return user + " rolled back the " + object + "@" + time;
    }

    String deployedCommit() {
        return get(SyncState.DEPLOYED).map(Deployed::commit).orElse("");
    }

    String newestCommit() {
        return get(SyncState.CHECK).map(Check::newest).orElse("");
    }

    String checkError() {
        return get(SyncState.CHECK).map(Check::error).orElse("");
    }

    Optional<Attempt> attemptIn(Attempt.State state) {
        return get(SyncState.ATTEMPT).filter(attempt -> attempt.state() == state);
    }

    /** Returns why the repository cannot be read, or else why the last commit has failed. */
    String error() {
        return checkError().isEmpty()
                ? get(SyncState.ATTEMPT).map(Attempt::error).orElse("")
                : checkError();
    }

    String drift() {
        return get(SyncState.DRIFT).stream()
                .flatMap(drift -> new TreeMap<>(drift.services()).entrySet().stream())
                .map(service -> service.getKey() + ": " + service.getValue())
                .collect(Collectors.joining("; "));
    }

    String status() {
        if (has(SyncState.SUSPENSION)) {
            return "suspended";
        }
        if (isStopped()) {
            return "stopped";
        }
        if (!checkError().isEmpty()) {
            return "check failed";
        }
        return get(SyncState.ATTEMPT)
                .map(attempt -> switch (attempt.state()) {
                    case BUILDING -> "building";
                    case DEPLOYING -> "deploying";
                    case FAILED -> "failed";
                    case ROLLED_BACK, AUTO_ROLLED_BACK -> "rolled back";
                    case DEPLOYED -> has(SyncState.DRIFT) ? "drifted" : "synced";
                })
                .orElse("pending");
    }

    /** The controller starts no deploy during a restore or a rehearsal, so a command would wait forever. */
    static void requireNotPaused(SwarmView view, String name) {
        if (view.restoreMode() != RestoreMode.NONE) {
            boolean rehearsal = view.restoreMode() == RestoreMode.REHEARSAL;
            throw SkepException.state(
                    "RESTORE_MODE",
                    "cannot deploy stack " + name + " from Git: the swarm is "
                            + (rehearsal ? "a rehearsal of a restore" : "being restored"),
                    rehearsal ? "deploy from a local Compose file" : "try again when the restore is complete");
        }
    }
}
