package org.skep.simulation.release;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The manual's rules for one stack. Uses no code of the product. */
final class ReleaseModel {
    enum Result {
        IN_PROGRESS,
        SUCCEEDED,
        SUPERSEDED,
        FAILED
    }

    Facts serving = Facts.NONE;

    /** The revision of {@code web} that waits for its promotion, or whose update is paused. */
    Optional<Facts> pending = Optional.empty();

    boolean paused;
    Result result = Result.SUCCEEDED;

    /** The state that {@code service rollback} restores. */
    Optional<Facts> previous = Optional.empty();

    /** Set if the leader must now try an automatic rollback. */
    boolean needsRollback;

    /** The states before the first unsuccessful release, before the newest release, and after the newest release. */
    private Facts original = Facts.NONE;

    private Facts replaced = Facts.NONE;
    private Facts released = Facts.NONE;
    private boolean rollbackOnFailure;

    /** The contents that {@code secret update} has replaced. */
    private final Set<String> replacedSecrets = new HashSet<>();

    /** Whether {@code web} was rolled back since the newest release began. */
    private boolean aborted;

    /** Returns the state as the specifications declare it. */
    Facts declared() {
        return serving.with(Key.OF_WEB, pending.orElse(serving));
    }

    /** A rotation that waits as a canary is independent of all later changes. */
    Facts withRotation() {
        return !paused && isRotationOf(serving, declared())
                ? serving.with(Set.of(Key.TASK_SECRET), declared())
                : serving;
    }

    private static boolean isRotationOf(Facts before, Facts after) {
        return before.agrees(Set.of(Key.IMAGE, Key.TOKEN, Key.STEP, Key.TASK_CONFIG), after);
    }

    void rotateSecret() {
        replacedSecrets.add(serving.get(Key.SECRET));
    }

    Facts afterDeploy(Facts files, boolean prune) {
        String secret = serving.get(Key.SECRET);
        Facts kept = replacedSecrets.contains(files.get(Key.SECRET))
                ? files.with(Key.SECRET, secret).with(Key.TASK_SECRET, secret)
                : files;
        return kept.with(
                Key.OPTIONAL_SERVICES.stream()
                        .filter(key -> !prune && !files.has(key))
                        .toList(),
                serving);
    }

    void deploy(Facts next, boolean automaticRollback, boolean retry) {
        Facts target = servingState();
        begin(next, automaticRollback);
        if (!retry) {
            original = target;
        }
        serving = next.with(Key.OF_WEB, serving);
        update(next);
    }

    private boolean serves() {
        return result == Result.SUCCEEDED || result != Result.IN_PROGRESS && pending.isEmpty() && !aborted;
    }

    /** Content that no task has, and removed services without a successor, come from before an unsuccessful release. */
    private Facts servingState() {
        Facts current = withRotation();
        if (serves()) {
            return current;
        }
        Facts undone = undone();
        boolean hasSuccessor = Key.OPTIONAL_SERVICES.stream().anyMatch(key -> current.has(key) && !undone.has(key));
        return current.with(
                Stream.of(Key.values())
                        .filter(key -> switch (key) {
                            case CONFIG -> !current.get(key).equals(current.get(Key.TASK_CONFIG));
                            case SECRET -> !current.get(key).equals(current.get(Key.TASK_SECRET));
                            default -> Key.OPTIONAL_SERVICES.contains(key) && !current.has(key) && !hasSuccessor;
                        })
                        .toList(),
                undone);
    }

    private boolean isOverwritten() {
        return Stream.of(Key.IMAGE, Key.STEP, Key.TOKEN)
                .map(Set::of)
                .anyMatch(key ->
                        original.has(Key.IMAGE) && !original.agrees(key, released) && !serving.agrees(key, released));
    }

    private void begin(Facts next, boolean automaticRollback) {
        original = serves() ? withRotation() : undone();
        replaced = isRotationOf(declared(), next) ? serving : withRotation();
        if (isRotationOf(replaced, next)) {
            replaced = replaced.with(Set.of(Key.TASK_SECRET), next);
        }
        aborted = false;
        released = next;
        rollbackOnFailure = automaticRollback;
        result = Result.IN_PROGRESS;
    }

    private Facts undone() {
        Facts current = withRotation();
        boolean inEffect = current.agrees(Key.OF_TASKS, released);
        return current.with(
                Stream.of(Key.values())
                        .filter(key -> current.agrees(Set.of(key), released)
                                || Key.OF_WEB.contains(key) && !inEffect && current.agrees(Set.of(key), replaced))
                        .toList(),
                original);
    }

    /** An image or a step that the release has changed returns, even if a manual update has changed it again. */
    Optional<Facts> rollbackTarget() {
        List<Key> changed = Stream.of(Key.IMAGE, Key.STEP)
                .filter(key -> !original.agrees(Set.of(key), released))
                .toList();
        return Optional.of(undone().with(changed, original)).filter(target -> original.has(Key.IMAGE));
    }

    /** If the release did not change {@code web}, a manual update of that service continues. */
    void rollBack(Facts target) {
        if (!original.agrees(Key.OF_WEB, released)
                || !replaced.agrees(Key.OF_TASKS, released) && result != Result.SUCCEEDED
                || pending.isEmpty()) {
            returnTo(target);
        } else {
            boolean waitsForUpdate = result == Result.IN_PROGRESS;
            begin(target, false);
            serving = target.with(Key.OF_WEB, serving);
            result = waitsForUpdate ? Result.IN_PROGRESS : Result.SUCCEEDED;
        }
    }

    /** A rollback that changes no specification still skips the canaries of a rotation. */
    void repeatRollback() {
        if (pending.isPresent() && !original.agrees(Key.OF_WEB, released)) {
            promote();
        }
    }

    void returnTo(Facts target) {
        if (!declared().agrees(Key.OF_WEB, target)) {
            previous = Optional.of(serves() ? (isRotationOf(declared(), target) ? serving : withRotation()) : target);
        }
        begin(target, false);
        serving = target;
        end(Result.SUCCEEDED);
    }

    void update(Facts next) {
        serving = isRotationOf(declared(), next) ? serving : withRotation();
        boolean fails = !next.get(Key.IMAGE).startsWith("good");
        if (!next.agrees(Key.OF_WEB, declared())) {
            previous = Optional.of(serving).filter(state -> state.has(Key.IMAGE));
        }
        pending = Optional.of(next);
        paused = false;
        if (fails) {
            failUpdate();
        } else if (!next.has(Key.CANARY) || next.agrees(Key.OF_TASKS, serving)) {
            promote();
        }
    }

    /** Changes a route, a secret or a config. An update that changes something else does not delay the change. */
    void change(Key key, String value) {
        Facts next = declared().with(key, value);
        if (!next.equals(declared()) && !next.agrees(Key.OF_TASKS, serving.with(key, value))) {
            serving = serving.with(key, value);
            // New content does not resume an update whose canary has failed.
            if (paused && next.has(Key.CANARY) && Key.OF_TASKS.contains(key)) {
                pending = Optional.of(next);
                previous = Optional.of(serving);
                return;
            }
        }
        update(next);
    }

    void promote() {
        boolean replacesTasks = !serving.agrees(Key.OF_TASKS, declared());
        serving = declared();
        if (result == Result.FAILED && !aborted && replacesTasks && !isOverwritten()) {
            result = Result.SUCCEEDED;
        }
        end(isOverwritten() ? Result.SUPERSEDED : Result.SUCCEEDED);
    }

    void failUpdate() {
        Optional<Facts> failed = pending.filter(revision -> !revision.has(Key.ROLLS_BACK));
        end(Result.FAILED);
        pending = failed;
        paused = failed.isPresent();
        aborted |= !paused;
        previous = previous.filter(state -> paused);
    }

    void rollBackService() {
        aborted = true;
        Facts target = serving.with(Key.OF_WEB, previous.orElse(serving));
        previous = Optional.of(serving);
        serving = target;
        end(Result.FAILED);
    }

    private void end(Result outcome) {
        pending = Optional.empty();
        paused = false;
        if (result == Result.IN_PROGRESS) {
            result = outcome;
            needsRollback = outcome == Result.FAILED && rollbackOnFailure;
        }
    }
}
