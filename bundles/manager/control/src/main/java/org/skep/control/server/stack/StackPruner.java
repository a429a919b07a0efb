package org.skep.control.server.stack;

import com.google.protobuf.Message;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.control.Stacks;
import org.skep.control.server.InUseCheck;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentReader;
import org.skep.control.server.content.StoredContent;
import org.skep.control.server.network.NetworkReaper;
import org.skep.control.server.network.NetworkUsage;
import org.skep.control.server.secret.ContentWriter;
import org.skep.control.server.service.ServiceWriter;
import org.skep.protocol.Annotations;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.TaskState;
import org.skep.protocol.stack.StackChange;
import org.skep.protocol.stack.StackChange.Action;
import org.skep.protocol.stack.StackSpec;
import org.skep.store.Kind;
import org.skep.store.Revisions;
import org.skep.store.Transaction;

/**
 * Removes objects from a stack within one transaction. Volumes are kept, because they hold data.
 *
 * @param onRemoved called for each removed object
 */
record StackPruner(StackMembers members, Transaction tx, Consumer<StackChange> onRemoved) {

    /** Removes all services except the named services and the services of one-off commands that have not finished. */
    void removeServicesExcept(Set<String> names) {
        removeServices(service -> !names.contains(Names.of(service)) && !isActiveOneOff(service));
    }

    private void removeServices(Predicate<Service> filter) {
        for (Service service : members.services()) {
            if (filter.test(service)) {
                ServiceWriter.remove(tx, service);
                reportRemoved("service", Names.of(service), service.getId());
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

    /**
     * Removes the objects that are not in the specification and not in use. The previous specification of a service
     * counts as a use.
     *
     * @param rollbackTo the revision that a rollback restores; 0 for a deploy
     */
    void removeUnused(StackSpec kept, long rollbackTo) {
        Set<String> networks = kept.getNetworksList().stream()
                .map(spec -> spec.getAnnotations().getName())
                .collect(Collectors.toSet());
        members.networks().stream()
                .filter(network -> !network.getPendingDelete() && !networks.contains(Names.of(network)))
                .filter(network -> currentAndPreviousSpecs().noneMatch(new NetworkUsage(network, tx)::isUsedBy))
                .filter(network -> new NetworkUsage(network, tx).containers().isEmpty())
                .forEach(this::removeNetwork);
        removeUnused(ContentKind.SECRET, isRemovable(kept, rollbackTo, stack -> stack.getSecretsList().stream()
                .map(SecretSpec::getAnnotations)));
        removeUnused(ContentKind.CONFIG, isRemovable(kept, rollbackTo, stack -> stack.getConfigsList().stream()
                .map(ConfigSpec::getAnnotations)));
    }

    /** A rollback undoes only deploys. A secret that a user has added, such as the password of a route, has no other copy. */
    private Predicate<String> isRemovable(
            StackSpec kept, long rollbackTo, Function<StackSpec, Stream<Annotations>> contents) {
        Set<String> keptNames = contents.apply(kept).map(Annotations::getName).collect(Collectors.toSet());
        Set<String> deployedLater = Revisions.of(tx, Revisions.ofStack(members.stack())).stream()
                .filter(revision -> revision.getNumber() > rollbackTo)
                .flatMap(revision -> contents.apply(revision.getStack()))
                .map(Annotations::getName)
                .collect(Collectors.toSet());
        return name -> !keptNames.contains(name) && (rollbackTo == 0 || deployedLater.contains(name));
    }

    private <T extends Message> void removeUnused(ContentKind<T> kind, Predicate<String> removable) {
        ContentReader<T> contents = new ContentReader<>(kind, tx);
        Set<String> used = currentAndPreviousSpecs()
                .flatMap(spec -> contents.referencedVersionIds(spec.getTask()))
                .map(StoredContent::firstVersionId)
                .collect(Collectors.toSet());
        members.contents(kind).stream()
                .filter(content -> removable.test(content.name()) && !used.contains(content.id()))
                .forEach(content -> remove(kind, content));
    }

    private Stream<ServiceSpec> currentAndPreviousSpecs() {
        return tx.services().all().stream()
                .flatMap(service -> Stream.of(service.getSpec(), service.getPreviousSpec(), service.getRetainedSpec()));
    }

    /** @throws org.skep.api.SkepException {@code IN_USE} if an object is in use outside the stack */
    void removeAll() {
        removeServices(any -> true);
        members.contents(ContentKind.SECRET).forEach(secret -> remove(ContentKind.SECRET, secret));
        members.contents(ContentKind.CONFIG).forEach(config -> remove(ContentKind.CONFIG, config));
        for (Network network : members.networks()) {
            NetworkUsage usage = new NetworkUsage(network, tx);
            InUseCheck.check("network", Names.of(network), usage.services(), List.of());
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
