package org.skep.rules.placement;

import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.protocol.ImageName;
import org.skep.protocol.Names;
import org.skep.protocol.Service;
import org.skep.protocol.Volume;
import org.skep.rules.volume.SecondWriters;
import org.skep.store.ForwardingView;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Collects the changes of services in a transaction, and checks their result against {@link SecondWriters} and {@link
 * SourceSwitch}. Every write of a command, a client or a plug-in passes through this class.
 */
public final class DataGuard implements Transaction, ForwardingView {
    /**
     * What the user has asked for.
     *
     * @param together tests whether two services, by their names, belong together
     * @param startEmpty whether a mount with data may switch to a source that does not exist yet
     * @param onRefusal throws the error, except in a preview
     */
    public record Consent(
            Change change,
            BiPredicate<String, String> together,
            boolean startEmpty,
            Consumer<SkepException> onRefusal) {
        public static final Consumer<SkepException> REFUSE = error -> {
            throw error;
        };

        public static final Consent NONE = new Consent(Change.SINGLE_SERVICE, (_, _) -> false, false, REFUSE);

        /** For services that have already run together, with their present sources. */
        public static Consent ofExisting(BiPredicate<String, String> together) {
            return new Consent(Change.EARLIER_STATE, together, true, REFUSE);
        }

        /** @param deployed the services that a {@code docker stack deploy} has written so far; empty for other requests */
        public static Consent ofDockerDeploy(List<String> deployed) {
            return deployed.isEmpty()
                    ? NONE
                    : new Consent(
                            Change.PART_OF_DEPLOY,
                            (one, other) -> deployed.contains(one) && deployed.contains(other),
                            false,
                            REFUSE);
        }

        /** Only a file that the user has just supplied permits a pair that was excluded. */
        boolean isDeploy() {
            return change == Change.DEPLOY || change == Change.PART_OF_DEPLOY;
        }
    }

    /** Where the new specifications come from. */
    public enum Change {
        SINGLE_SERVICE,
        /** A rollback of a stack, a restore or a migration. */
        EARLIER_STATE,
        DEPLOY,
        /** Docker's client sends no file, and writes the services of a stack one at a time, in a random order. */
        PART_OF_DEPLOY
    }

    /** Aborts a transaction, which must not wait for nodes. The caller repeats the transaction with the search. */
    public static final class SearchRequired extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public final transient Set<String> names;

        private SearchRequired(Set<String> names) {
            super("the nodes must be searched first", null, false, false);
            this.names = names;
        }
    }

    private final Transaction tx;

    /** By name, the written and removed services as they were before the transaction. */
    private final Map<String, Optional<Service>> before = new LinkedHashMap<>();

    private final Set<String> createdVolumeIds = new HashSet<>();

    public DataGuard(Transaction tx) {
        this.tx = tx;
    }

    @Override
    public void create(Message object) {
        tx.create(object);
        if (object instanceof Service service) {
            before.putIfAbsent(Names.of(service), Optional.empty());
        } else if (object instanceof Volume volume) {
            createdVolumeIds.add(volume.getId());
        }
    }

    @Override
    public void update(Message object) {
        if (object instanceof Service service) {
            remember(service.getId());
        }
        tx.update(object);
    }

    @Override
    public void delete(Kind kind, String id) {
        if (kind == Kind.SERVICE) {
            remember(id);
        }
        tx.delete(kind, id);
    }

    private void remember(String serviceId) {
        tx.services().get(serviceId).ifPresent(service -> before.putIfAbsent(Names.of(service), Optional.of(service)));
    }

    @Override
    public View delegate() {
        return tx;
    }

    /**
     * Call this after the last change.
     *
     * @param visible the objects that the user may see
     * @throws SearchRequired if the check needs the nodes' reports on other sources
     */
    public void check(Consent consent, Optional<MountSearch> search, Supplier<View> visible) {
        List<Service> changed = before.keySet().stream()
                .flatMap(name -> tx.services().named(name).stream())
                .filter(service -> consent.change() == Change.PART_OF_DEPLOY
                        || !findBefore(Names.of(service)).map(Service::getSpec).equals(Optional.of(service.getSpec())))
                .toList();
        SecondWriters writers = new SecondWriters(
                tx,
                this::findBefore,
                (one, other) -> belongTogether(consent, one, other),
                (one, other) ->
                        consent.change() == Change.PART_OF_DEPLOY && SecondWriters.haveDifferentRoles(one, other));
        for (Service service : changed) {
            writers.check(service)
                    .map(conflict -> conflict.error(
                            visible.get().services().named(conflict.other()).isPresent()))
                    .ifPresent(consent.onRefusal());
        }
        List<SourceSwitch> switches = changed.stream()
                .filter(_ -> !consent.startEmpty())
                .flatMap(service -> predecessors(service)
                        .flatMap(old -> Stream.concat(
                                SourceSwitch.find(tx, old, service, createdVolumeIds),
                                consent.isDeploy() ? SourceSwitch.findOmitted(tx, old, service) : Stream.empty())))
                .filter(change -> !change.from().nodeIds().isEmpty())
                .toList();
        if (!switches.isEmpty()) {
            MountSearch found = search.orElseThrow(() -> new SearchRequired(
                    switches.stream().flatMap(SourceSwitch::names).collect(Collectors.toSet())));
            switches.stream()
                    .filter(change -> change.abandonsData(found, tx))
                    .map(SourceSwitch::error)
                    .forEach(consent.onRefusal());
        }
    }

    private boolean belongTogether(Consent consent, Service one, Service other) {
        // An application and its worker get a new image name one at a time.
        boolean together = consent.change() == Change.SINGLE_SERVICE
                ? findBefore(Names.of(one)).isPresent() && SecondWriters.haveDifferentRoles(one, other)
                : consent.together().test(Names.of(one), Names.of(other));
        return together && (consent.isDeploy() || !SecondWriters.exclude(one, other));
    }

    private Optional<Service> findBefore(String name) {
        return before.containsKey(name) ? before.get(name) : tx.services().named(name);
    }

    /** A new service succeeds the removed services with the same image name, as in a rename. */
    private Stream<Service> predecessors(Service service) {
        return findBefore(Names.of(service))
                .map(Stream::of)
                .orElseGet(() -> before.values().stream()
                        .flatMap(Optional::stream)
                        .filter(old -> tx.services().named(Names.of(old)).isEmpty()
                                && image(old).equals(image(service))));
    }

    private static String image(Service service) {
        return ImageName.repository(service.getSpec().getTask().getContainer().getImage());
    }
}
