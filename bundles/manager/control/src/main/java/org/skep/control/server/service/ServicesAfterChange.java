package org.skep.control.server.service;

import java.util.AbstractCollection;
import java.util.AbstractList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.swarm.Index;
import org.skep.api.swarm.Indexed;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.control.Stacks;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.SpecsInUse;
import org.skep.store.TableIndex;
import org.skep.store.View;

/** Presents the services to plug-ins as they will be after a change, with the old revisions that may still serve. */
final class ServicesAfterChange {

    private final View view;
    private final List<ServiceDefinition> written;
    private final Predicate<ServiceSpec> removed;
    private final Set<String> writtenNames;
    private final Set<String> writtenStacks;
    private final Map<Index<ServiceDefinition>, Indexed<ServiceDefinition>> writtenByIndex = new ConcurrentHashMap<>();

    /**
     * @param specs the services that the change creates or updates
     * @param removed selects the existing services that the change removes
     */
    ServicesAfterChange(View view, List<ServiceSpec> specs, Predicate<ServiceSpec> removed) {
        this.view = view;
        this.removed = removed;
        written = specs.stream().<ServiceDefinition>map(SpecDefinition::new).toList();
        writtenNames = written.stream().map(ServiceDefinition::name).collect(Collectors.toSet());
        writtenStacks = written.stream().flatMap(spec -> spec.stack().stream()).collect(Collectors.toSet());
    }

    List<ServiceDefinition> all() {
        return new LazyList(service -> true);
    }

    List<ServiceDefinition> without(String name) {
        return new LazyList(service -> !service.name().equals(name));
    }

    private Stream<ServiceDefinition> unchanged(Stream<Service> services) {
        return remaining(services.flatMap(service -> Stream.concat(
                Stream.of(service.getSpec()), SpecsInUse.required(view, service).filter(this::keepsAddresses))));
    }

    private Stream<ServiceDefinition> ofReleases() {
        return remaining(SpecsInUse.ofUnsuccessfulReleases(view).filter(this::keepsAddresses));
    }

    /** Old revisions keep their addresses, except that an address can move within a stack. */
    private boolean keepsAddresses(ServiceSpec old) {
        String stack = Stacks.nameOf(old.getAnnotations());
        return stack.isEmpty() || !writtenStacks.contains(stack);
    }

    private Stream<ServiceDefinition> remaining(Stream<ServiceSpec> specs) {
        return specs.filter(spec -> !writtenNames.contains(spec.getAnnotations().getName()) && !removed.test(spec))
                .map(SpecDefinition::new);
    }

    private Indexed<ServiceDefinition> by(Index<ServiceDefinition> index) {
        Function<Service, Stream<String>> keys =
                service -> SpecsInUse.required(service).map(SpecDefinition::new).flatMap(index::keys);
        Indexed<Service> stored = view.services().by(new TableIndex<>(index, "", keys));
        Indexed<ServiceDefinition> changed = writtenByIndex.computeIfAbsent(index, first -> index.on(written));
        Indexed<ServiceDefinition> ofReleases = index.on(ofReleases().toList());
        return new Indexed<>(
                new KeyUnion(stored.keys(), List.of(changed.keys(), ofReleases.keys())),
                key -> Stream.concat(
                                unchanged(stored.get(key))
                                        .filter(service -> index.keys(service).anyMatch(key::equals)),
                                Stream.concat(ofReleases.get(key), changed.get(key)))
                        .distinct());
    }

    /** Counts the keys without copying the keys of the stored services. */
    private static final class KeyUnion extends AbstractCollection<String> {

        private final Collection<String> stored;
        private final List<Collection<String>> others;

        KeyUnion(Collection<String> stored, List<Collection<String>> others) {
            this.stored = stored;
            this.others = others;
        }

        private Stream<String> additional() {
            return others.stream().flatMap(Collection::stream).distinct().filter(key -> !stored.contains(key));
        }

        @Override
        public Iterator<String> iterator() {
            return Stream.concat(stored.stream(), additional()).sorted().iterator();
        }

        @Override
        public int size() {
            return stored.size() + (int) additional().count();
        }
    }

    /** Builds the elements on first use, because most extensions use an index or do not read the other services. */
    private final class LazyList extends AbstractList<ServiceDefinition> implements Index.Source<ServiceDefinition> {

        private final Predicate<ServiceDefinition> filter;
        private List<ServiceDefinition> elements;

        LazyList(Predicate<ServiceDefinition> filter) {
            this.filter = filter;
        }

        @Override
        public Indexed<ServiceDefinition> by(Index<ServiceDefinition> index) {
            return ServicesAfterChange.this.by(index).transform(services -> services.filter(filter));
        }

        private synchronized List<ServiceDefinition> elements() {
            if (elements == null) {
                elements = Stream.of(unchanged(view.services().all().stream()), ofReleases(), written.stream())
                        .flatMap(Function.identity())
                        .distinct()
                        .filter(filter)
                        .toList();
            }
            return elements;
        }

        @Override
        public ServiceDefinition get(int index) {
            return elements().get(index);
        }

        @Override
        public int size() {
            return elements().size();
        }
    }
}
