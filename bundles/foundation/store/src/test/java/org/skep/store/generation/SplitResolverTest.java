package org.skep.store.generation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.node.Endpoint;
import org.skep.api.node.KnownManagers;
import org.skep.api.node.KnownManagers.Manager;
import org.skep.protocol.generation.SignedGeneration;

/** A copy of the disk of manager a has forced a new cluster at another address. The Raft bundle simulates splits. */
class SplitResolverTest {

    private static final Generation FIRST = new Generation("origin", 0, "");
    private static final GenerationReport PRODUCTION = report(FIRST, manager("a", "a"), manager("b", "b"));
    private static final GenerationReport COPY = report(FIRST.force(Instant.EPOCH, "x"), manager("a", "copy"));

    private final Set<String> running = new HashSet<>(Set.of("a", "b"));

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void cloneDoesNotStopTheManagersOfItsOriginal(String id) throws InterruptedException {
        SplitResolver resolver = resolver(id);

        resolver.accept(COPY);
        assertThat(running).containsExactlyInAnyOrder("a", "b");

        running.remove("a");
        resolver.accept(COPY);
        assertThat(running).containsExactly("b");
    }

    @Test
    void managerThatHasMovedToAnotherAddressStopsTheOldSide() throws InterruptedException {
        running.remove("a");

        resolver("b").accept(COPY);

        assertThat(running).isEmpty();
    }

    private SplitResolver resolver(String id) {
        FakeManager node = new FakeManager(id, running);
        return new SplitResolver(node, node);
    }

    private static Manager manager(String id, String host) {
        return new Manager(id, new Endpoint(host, Endpoint.MANAGER_PORT));
    }

    private static GenerationReport report(Generation generation, Manager... managers) {
        return new GenerationReport(generation, List.of(managers), List.of(), SignedGeneration.getDefaultInstance());
    }

    private record FakeManager(String id, Set<String> running) implements SplitResolver.Node, KnownManagers {
        @Override
        public Optional<GenerationReport> ownReport() {
            return Optional.of(PRODUCTION);
        }

        @Override
        public Set<Endpoint> previousManagers() {
            return Set.of();
        }

        @Override
        public Map<Endpoint, GenerationReport> query(Set<Endpoint> managers) {
            return managers.stream()
                    .filter(address -> !address.host().equals(id) && running.contains(address.host()))
                    .collect(Collectors.toMap(address -> address, address -> PRODUCTION));
        }

        @Override
        public void passOn(GenerationReport report, Set<Endpoint> managers) {}

        @Override
        public void stepDown(Generation later) {
            running.remove(id);
        }

        @Override
        public List<Manager> all() {
            return PRODUCTION.managers();
        }

        @Override
        public void update(List<Manager> managers) {}

        @Override
        public Follower follow(Runnable listener) {
            throw new AssertionError("the resolver needs no listener");
        }
    }
}
