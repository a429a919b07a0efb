package org.skep.control.server.authz;

import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.Set;
import org.skep.api.command.StackScope;
import org.skep.api.network.PredefinedNetworks;
import org.skep.control.Stacks;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.StoredContent;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.Names;
import org.skep.protocol.Network;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Volume;
import org.skep.protocol.revision.Revision;
import org.skep.rules.Revisions;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.ForwardingView;
import org.skep.store.Kind;
import org.skep.store.Table;
import org.skep.store.TaskTable;
import org.skep.store.View;

/**
 * The state as a user who is limited to stacks sees it: the nodes, the predefined networks, the objects of the user's
 * stacks, and the objects outside any stack that the user's services already use.
 *
 * <p>An object belongs to the stack in its stored label. {@link LimitedTransaction} keeps a limited user from setting
 * or removing the label of another stack.
 */
public final class StackView implements ForwardingView {

    private final View view;
    private final StackScope scope;

    /** Computed on first use, because most objects belong to a stack. */
    private volatile Set<Reference> references;

    private record Reference(Kind kind, String name) {}

    private StackView(View view, StackScope scope) {
        this.view = view;
        this.scope = scope;
    }

    public static View of(View view, StackScope scope) {
        return scope.isLimited() ? new StackView(view, scope) : view;
    }

    public static StackScope scopeOf(View view) {
        return view instanceof StackView limited ? limited.scope : StackScope.ALL;
    }

    /** Returns the part of a transaction's state that the transaction's user may refer to. */
    public static View visiblePart(View view) {
        return view instanceof LimitedTransaction tx ? of(tx.delegate(), tx.scope()) : view;
    }

    @Override
    public View delegate() {
        return view;
    }

    @Override
    public Table<Service> services() {
        return new FilteredTable<>(
                view.services(), service -> isOwn(service.getSpec().getAnnotations()));
    }

    @Override
    public TaskTable tasks() {
        return new FilteredTable.OfTasks(view.tasks(), task -> isOwn(task.getServiceAnnotations()));
    }

    @Override
    public Table<Network> networks() {
        return new FilteredTable<>(
                view.networks(),
                network -> network.getSpec().getIngress()
                        || network.getSpec().getAnnotations().containsLabels(PredefinedNetworks.LABEL)
                        || isVisible(network.getSpec().getAnnotations(), Kind.NETWORK));
    }

    @Override
    public Table<Volume> volumes() {
        return new FilteredTable<>(
                view.volumes(),
                volume -> isVisible(volume.getSpec().getAnnotations(), Kind.VOLUME) || isMountedOutsideStack(volume));
    }

    @Override
    public Table<Secret> secrets() {
        return contents(ContentKind.SECRET);
    }

    @Override
    public Table<Config> configs() {
        return contents(ContentKind.CONFIG);
    }

    /** Only the first version of a secret or config has labels. */
    private <T extends Message> Table<T> contents(ContentKind<T> kind) {
        Table<T> table = kind.table().apply(view);
        return new FilteredTable<>(
                table,
                version -> table.get(StoredContent.firstVersionId(
                                kind.read().apply(version).id()))
                        .map(kind.read())
                        .filter(first -> isVisible(first.annotations(), kind.kind()))
                        .isPresent());
    }

    @Override
    public Table<Revision> revisions() {
        return new FilteredTable<>(
                view.revisions(),
                revision -> revision.getServiceId().isEmpty()
                        ? scope.includes(Revisions.stackOf(revision))
                        : services().get(revision.getServiceId()).isPresent());
    }

    private boolean isOwn(Annotations annotations) {
        return scope.includes(Stacks.nameOf(annotations));
    }

    private boolean isVisible(Annotations annotations, Kind kind) {
        return Stacks.nameOf(annotations).isEmpty()
                ? references().contains(new Reference(kind, annotations.getName()))
                : isOwn(annotations);
    }

    private boolean isMountedOutsideStack(Volume volume) {
        VolumeUse use = new VolumeUse(view);
        return Stacks.nameOf(volume.getSpec().getAnnotations()).isEmpty()
                && use.candidates(volume).stream()
                        .anyMatch(service ->
                                isOwn(service.getSpec().getAnnotations()) && use.isMountedBy(service, volume));
    }

    private Set<Reference> references() {
        Set<Reference> known = references;
        if (known != null) {
            return known;
        }
        Set<Reference> all = new HashSet<>();
        for (ServiceSpec spec : new StackNamespace(view, scope).ownSpecs().toList()) {
            spec.getTask()
                    .getNetworksList()
                    .forEach(network -> all.add(new Reference(
                            Kind.NETWORK,
                            view.networks()
                                    .get(network.getTarget())
                                    .map(Names::of)
                                    .orElse(network.getTarget()))));
            ContentKind.ALL.forEach(kind ->
                    kind.references(spec).forEach(content -> all.add(new Reference(kind.kind(), content.name()))));
            VolumeUse.mounts(spec.getTask()).forEach(mount -> all.add(new Reference(Kind.VOLUME, mount.getSource())));
        }
        references = all;
        return all;
    }
}
