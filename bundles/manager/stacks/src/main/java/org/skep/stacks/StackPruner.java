package org.skep.stacks;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.skep.control.Stacks;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.content.write.ContentWriter;
import org.skep.control.server.network.NetworkReaper;
import org.skep.control.server.network.NetworkUsage;
import org.skep.control.server.service.ServiceWriter;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.rules.SpecsInUse;
import org.skep.rules.volume.OldCopies;
import org.skep.stacks.StackObjects.Key;
import org.skep.store.Kind;
import org.skep.store.Transaction;
import org.skep.store.View;

/**
 * Removes objects from a stack within one transaction. Volumes are kept, because they hold data.
 *
 * @param onRemoved called for each removed object
 */
record StackPruner(StackMembers members, Transaction tx, Consumer<StackChange> onRemoved) {

    /** Removes the selected services, except the services of one-off commands that have not finished. */
    void pruneServices(Predicate<Key> selected) {
        removeServices(service -> selected.test(Key.service(Names.of(service))) && !isActiveOneOff(service));
    }

    private void removeServices(Predicate<Service> filter) {
        for (Service service : members.services()) {
            if (filter.test(service)) {
                ServiceWriter.remove(tx, service);
                reportRemoved("service", Names.of(service), service.getId());
                OldCopies.describeRemoval(Names.of(service), tx.tasks().ofService(service.getId()).stream())
                        .ifPresent(text -> onRemoved.accept(
                                StackChange.newBuilder().setWarning(text).build()));
            }
        }
    }

    private boolean isActiveOneOff(Service service) {
        Collection<Task> tasks = tx.tasks().ofService(service.getId());
        return service.getSpec().getAnnotations().containsLabels(Stacks.ONE_OFF_LABEL)
                && (tasks.isEmpty()
                        || tasks.stream()
                                .anyMatch(task -> task.getStatus().getState().getNumber() <= TaskState.RUNNING_VALUE));
    }

    /** Removes the selected networks, secrets and configs that neither a service nor its rollback needs. */
    void pruneUnused(Predicate<Key> selected) {
        for (Network network : members.networks()) {
            NetworkUsage usage = new NetworkUsage(network, tx);
            if (!network.getPendingDelete()
                    && selected.test(new Key("network", Names.of(network)))
                    && keptSpecs(tx, usage.candidates()).noneMatch(usage::isUsedBy)
                    && usage.containers().isEmpty()) {
                removeNetwork(network);
            }
        }
        ContentKind.ALL.forEach(kind -> members.contents(kind).stream()
                .filter(content -> selected.test(new Key(kind.noun(), content.name())))
                .filter(content -> keptSpecs(tx, new ContentReader<>(kind, tx).candidates(content.name()))
                        .noneMatch(spec -> new ContentReader<>(kind, tx).isUsedBy(spec, content.name())))
                .forEach(content -> remove(kind, content)));
    }

    /** A release records the objects that it removes, so the record of a successful release keeps no object. */
    static Stream<ServiceSpec> keptSpecs(View view, Collection<Service> services) {
        return Stream.concat(
                services.stream().flatMap(SpecsInUse::restorable), SpecsInUse.ofUnsuccessfulReleases(view));
    }

    /** @throws org.skep.api.SkepException {@code IN_USE} if an object is in use outside the stack */
    void removeAll() {
        removeServices(any -> true);
        members.contents(ContentKind.SECRET).forEach(secret -> remove(ContentKind.SECRET, secret));
        members.contents(ContentKind.CONFIG).forEach(config -> remove(ContentKind.CONFIG, config));
        for (Network network : members.networks()) {
            NetworkUsage usage = new NetworkUsage(network, tx);
            InUseCheck.check("network", Names.of(network), usage.services(), List.of());
            InUseCheck.checkRollbackTargets("network", Names.of(network), tx, usage.candidates(), usage::isUsedBy);
            InUseCheck.check("network", Names.of(network), "container", usage.containers());
            removeNetwork(network);
        }
    }

    private <T extends Message> void remove(ContentKind<T> kind, StoredContent content) {
        new ContentWriter<>(kind, tx).remove(content);
        reportRemoved(kind.noun(), content.name(), "");
    }

    /**
     * Removes a network, or marks the network for deletion if tasks still use it. {@link NetworkReaper} removes a
     * marked network later.
     */
    private void removeNetwork(Network network) {
        if (new NetworkUsage(network, tx).tasks(any -> true).isEmpty()) {
            tx.delete(Kind.NETWORK, network.getId());
        } else {
            tx.update(network.toBuilder().setPendingDelete(true).build());
        }
        reportRemoved("network", Names.of(network), "");
    }

    private void reportRemoved(String noun, String name, String id) {
        onRemoved.accept(StackChange.newBuilder()
                .setAction(Action.REMOVE)
                .setNoun(noun)
                .setName(name)
                .setId(id)
                .build());
    }
}
