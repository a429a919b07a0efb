package org.skep.control.server.authz;

import com.google.protobuf.Message;
import java.util.Locale;
import java.util.Optional;
import org.skep.api.command.StackScope;
import org.skep.control.Stacks;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Network;
import org.skep.protocol.Secret;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Task;
import org.skep.protocol.Volume;
import org.skep.protocol.extension.PluginResource;
import org.skep.protocol.revision.Revision;
import org.skep.store.ForwardingView;
import org.skep.store.Kind;
import org.skep.store.Transaction;

/**
 * Wraps the transaction of a user who is limited to stacks, and rejects writes outside those stacks. Reads are not
 * filtered, because the checks for conflicts and for objects in use need the whole state.
 */
public record LimitedTransaction(Transaction delegate, StackScope scope) implements Transaction, ForwardingView {

    @Override
    public void create(Message object) {
        if (!isUnchecked(object)) {
            Annotations annotations = annotations(object);
            if (isFirstVersion(object) && !(object instanceof Task)) {
                new StackNamespace(delegate, scope).checkNew(noun(object), annotations);
            } else {
                requireOwn(object);
            }
        }
        if (object instanceof Network network && network.getSpec().getIngress()) {
            throw scope.forbidden("create an ingress network");
        }
        if (object instanceof Service service) {
            new ServiceReferenceCheck(delegate, scope).check(ServiceSpec.getDefaultInstance(), service.getSpec());
        }
        delegate.create(object);
    }

    @Override
    public void update(Message object) {
        if (!isUnchecked(object)) {
            stored(object).ifPresent(before -> checkUpdate(before, object));
        }
        delegate.update(object);
    }

    private void checkUpdate(Message before, Message after) {
        // A new mount only restarts the search for the volume's data, and the mount is checked with its service.
        if (before instanceof Volume volume
                && after.equals(volume.toBuilder().setSearched(false).build())) {
            return;
        }
        requireOwn(before);
        if (!Stacks.nameOf(annotations(after)).equals(Stacks.nameOf(annotations(before)))) {
            throw scope.forbidden("change the label " + Stacks.LABEL + " of " + noun(before) + " "
                    + annotations(before).getName());
        }
        if (before instanceof Service old && after instanceof Service service) {
            new ServiceReferenceCheck(delegate, scope).check(old.getSpec(), service.getSpec());
        }
    }

    @Override
    public void delete(Kind kind, String id) {
        find(kind, id).filter(object -> !isUnchecked(object)).ifPresent(this::requireOwn);
        delegate.delete(kind, id);
    }

    /**
     * A revision is written together with its service, or by a request for its stack. Only the commands of a plug-in
     * that support limited users write the plug-in's resources.
     */
    private static boolean isUnchecked(Message object) {
        return object instanceof Revision || object instanceof PluginResource;
    }

    /** The error does not name the object, which the user may not see. */
    private void requireOwn(Message object) {
        if (!scope.includes(Stacks.nameOf(annotations(object)))) {
            throw scope.forbidden("change a " + noun(object) + " outside your stacks");
        }
    }

    /** Returns the annotations that name the object's stack; empty annotations for kinds that have no stack. */
    private Annotations annotations(Message object) {
        if (!isFirstVersion(object)) {
            return find(kind(object), contentVersion(object).getFirst())
                    .map(this::annotations)
                    .orElse(Annotations.getDefaultInstance());
        }
        return switch (object) {
            case Service service -> service.getSpec().getAnnotations();
            case Task task -> task.getServiceAnnotations();
            case Network network -> network.getSpec().getAnnotations();
            case Volume volume -> volume.getSpec().getAnnotations();
            case Secret secret -> secret.getSpec().getAnnotations();
            case Config config -> config.getSpec().getAnnotations();
            default -> Annotations.getDefaultInstance();
        };
    }

    private static boolean isFirstVersion(Message object) {
        return contentVersion(object).getFirst().isEmpty();
    }

    private static ContentVersion contentVersion(Message object) {
        if (object instanceof Secret secret) {
            return secret.getContentVersion();
        }
        return object instanceof Config config ? config.getContentVersion() : ContentVersion.getDefaultInstance();
    }

    private static String noun(Message object) {
        return object.getDescriptorForType().getName().toLowerCase(Locale.ROOT);
    }

    private static Kind kind(Message object) {
        return Kind.valueOf(noun(object).toUpperCase(Locale.ROOT));
    }

    private Optional<? extends Message> stored(Message object) {
        return find(kind(object), (String)
                object.getField(object.getDescriptorForType().findFieldByName("id")));
    }

    private Optional<? extends Message> find(Kind kind, String id) {
        return switch (kind) {
            case CLUSTER -> cluster();
            case NODE -> nodes().get(id);
            case SERVICE -> services().get(id);
            case TASK -> tasks().get(id);
            case NETWORK -> networks().get(id);
            case VOLUME -> volumes().get(id);
            case SECRET -> secrets().get(id);
            case CONFIG -> configs().get(id);
            case REVISION -> revisions().get(id);
            case PLUGIN_RESOURCE -> pluginResources().get(id);
        };
    }
}
