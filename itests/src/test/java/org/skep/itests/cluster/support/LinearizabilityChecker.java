package org.skep.itests.cluster.support;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.skep.itests.cluster.support.RegisterOperation.Kind;

/**
 * Checks whether a history of register operations is linearizable: whether the operations can be ordered so that each
 * takes effect between its call and its response, and every response is correct. Uses the search of Wing and Gong, and
 * caches the states that it has visited.
 *
 * <p>Overlapping removals of one object may all succeed: a manager that loses the leader's response repeats the
 * removal, and reports success if the object is gone.
 */
public final class LinearizabilityChecker {

    private LinearizabilityChecker() {}

    /**
     * Returns the operations of the first register that is not linearizable, in call order, or empty if there is no
     * such register.
     */
    public static Optional<List<RegisterOperation>> findViolation(List<RegisterOperation> history) {
        Map<String, List<RegisterOperation>> registers =
                history.stream().collect(Collectors.groupingBy(RegisterOperation::register));
        return registers.values().stream()
                .map(operations -> operations.stream()
                        .sorted(Comparator.comparingLong(RegisterOperation::startTime))
                        .toList())
                .filter(operations -> !new Search(operations).succeeds())
                .findFirst();
    }

    private static final class Search {

        /** Replaces every value that was never read, because such values are interchangeable. */
        private static final String UNREAD = "unread";

        private final List<RegisterOperation> operations;
        private final BitSet completed = new BitSet();

        /** For each state, the sets of applied operations with which the search has reached the state. */
        private final Map<SearchState, List<BitSet>> visits = new HashMap<>();

        Search(List<RegisterOperation> operations) {
            Set<String> read = operations.stream()
                    .filter(operation -> operation.kind() == Kind.READ)
                    .map(RegisterOperation::value)
                    .collect(Collectors.toSet());
            this.operations = operations.stream()
                    .map(operation -> operation.value() == null || read.contains(operation.value())
                            ? operation
                            : operation.withValue(UNREAD))
                    .toList();
            for (int i = 0; i < operations.size(); i++) {
                completed.set(i, operations.get(i).endTime() != RegisterOperation.NEVER);
            }
        }

        /** An operation without a response never has to take effect, so the search uses as few as possible. */
        boolean succeeds() {
            Deque<Position> queue = new ArrayDeque<>(List.of(new Position(new BitSet(), null)));
            while (!queue.isEmpty()) {
                Position position = queue.removeFirst();
                applyReadOnlyOperations(position.applied(), position.value());
                if (remaining(position.applied()).isEmpty()) {
                    return true;
                }
                if (isNew(position)) {
                    addSuccessors(position, queue);
                }
            }
            return false;
        }

        /** Reaching a state again with more of the operations without a response used up has no advantage. */
        private boolean isNew(Position position) {
            List<BitSet> earlier = visits.computeIfAbsent(
                    new SearchState(remaining(position.applied()), position.value()), state -> new ArrayList<>());
            return earlier.stream().noneMatch(applied -> includes(position.applied(), applied))
                    && earlier.add(position.applied());
        }

        private void addSuccessors(Position position, Deque<Position> queue) {
            for (int i : nextWrites(position.applied(), position.value())) {
                apply(i, position.applied(), position.value()).stream()
                        .map(applied -> new Position(applied, operations.get(i).applyTo(position.value())))
                        .forEach(completed.get(i) ? queue::addFirst : queue::addLast);
            }
        }

        /** Applies a write alone, and a removal also with each combination of the other removals in progress. */
        private List<BitSet> apply(int write, BitSet applied, String value) {
            List<BitSet> results = new ArrayList<>(List.of(with(applied, write)));
            if (operations.get(write).kind() == Kind.REMOVE) {
                candidates(applied, value)
                        .filter(i -> i != write
                                && completed.get(i)
                                && operations.get(i).kind() == Kind.REMOVE)
                        .forEach(i -> results.addAll(
                                results.stream().map(result -> with(result, i)).toList()));
            }
            return results;
        }

        private static boolean includes(BitSet all, BitSet part) {
            BitSet missing = (BitSet) part.clone();
            missing.andNot(all);
            return missing.isEmpty();
        }

        private static BitSet with(BitSet applied, int operation) {
            BitSet result = (BitSet) applied.clone();
            result.set(operation);
            return result;
        }

        /**
         * Applies operations that change nothing as early as possible, because applying them later has no advantage.
         */
        private void applyReadOnlyOperations(BitSet applied, String value) {
            List<Integer> readOnly;
            do {
                readOnly = candidates(applied, value)
                        .filter(i -> !operations.get(i).mayChange())
                        .boxed()
                        .toList();
                readOnly.forEach(applied::set);
            } while (!readOnly.isEmpty());
        }

        /**
         * Returns the writes that may take effect next. Of identical writes without a
         * response, one is enough.
         */
        private List<Integer> nextWrites(BitSet applied, String value) {
            List<Integer> certain = new ArrayList<>();
            Map<List<Object>, Integer> uncertain = new LinkedHashMap<>();
            candidates(applied, value).forEach(i -> {
                RegisterOperation next = operations.get(i);
                if (completed.get(i)) {
                    certain.add(i);
                } else if (!Objects.equals(next.applyTo(value), value)) {
                    uncertain.putIfAbsent(Arrays.asList(next.kind(), next.value()), i);
                }
            });
            certain.addAll(uncertain.values());
            return certain;
        }

        private IntStream candidates(BitSet applied, String value) {
            long earliestEndTime = remaining(applied).stream()
                    .mapToLong(i -> operations.get(i).endTime())
                    .min()
                    .orElse(-1);
            return IntStream.range(0, operations.size())
                    .takeWhile(i -> operations.get(i).startTime() <= earliestEndTime)
                    .filter(i -> !applied.get(i) && operations.get(i).isPossibleOn(value));
        }

        private BitSet remaining(BitSet applied) {
            BitSet remaining = (BitSet) completed.clone();
            remaining.andNot(applied);
            return remaining;
        }
    }

    /** @param applied the operations that have taken effect */
    private record Position(BitSet applied, String value) {}

    private record SearchState(BitSet remaining, String value) {}
}
