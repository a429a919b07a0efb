package org.skep.control.server.content;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ControlErrors;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.SecretList;
import org.skep.protocol.control.UpdateContentRequest;

/** Serves the Control API calls for secrets. Responses never include the data. */
@Component
public final class SecretOperations implements ControlMethods {

    private final ContentOperations<Secret> store;

    @Activate
    public SecretOperations(@Reference ManagerStore store) {
        this.store = new ContentOperations<>(ContentKind.SECRET, store);
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(ControlGrpc.getListSecretsMethod(), call -> list(), part -> SecretList.newBuilder()
                .addAllSecrets(part)
                .build());
        api.addUnary(ControlGrpc.getGetSecretMethod(), call -> get(call.getReference()));
        api.addCreate(ControlGrpc.getCreateSecretMethod(), this::create);
        api.addAction(ControlGrpc.getRemoveSecretMethod(), call -> remove(call.getReference()));
        api.addUnary(ControlGrpc.getUpdateSecretMethod(), this::update);
        api.addAction(ControlGrpc.getRelabelSecretMethod(), this::relabel);
        api.addList(
                ControlGrpc.getGetSecretHistoryMethod(),
                call -> history(call.getReference()),
                part -> ContentList.newBuilder().addAllContents(part).build());
    }

    public List<Secret> list() {
        return store.list();
    }

    public Secret get(String reference) {
        return store.get(reference);
    }

    public Secret create(SecretSpec spec) {
        if (spec.hasDriver()) {
            throw ControlErrors.notSupported("a secret driver", "");
        }
        return store.create(spec.getAnnotations(), spec.getData(), spec.getTemplating());
    }

    public ContentUpdate update(UpdateContentRequest request) {
        return store.update(request);
    }

    public void relabel(RelabelRequest request) {
        store.relabel(request);
    }

    public List<Content> history(String reference) {
        return store.history(reference);
    }

    public void remove(String reference) {
        store.remove(reference);
    }
}
