package org.skep.control.server.content;

import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.control.ConfigList;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentList;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.control.ControlGrpc;
import org.skep.protocol.control.RelabelRequest;
import org.skep.protocol.control.UpdateContentRequest;

/** Serves the Control API calls for configs. */
@Component
public final class ConfigOperations implements ControlMethods {

    private final ContentOperations<Config> store;

    @Activate
    public ConfigOperations(@Reference ManagerStore store) {
        this.store = new ContentOperations<>(ContentKind.CONFIG, store);
    }

    @Override
    public void register(MethodBindings api) {
        api.addList(ControlGrpc.getListConfigsMethod(), call -> list(), part -> ConfigList.newBuilder()
                .addAllConfigs(part)
                .build());
        api.addUnary(ControlGrpc.getGetConfigMethod(), call -> get(call.getReference()));
        api.addCreate(ControlGrpc.getCreateConfigMethod(), this::create);
        api.addAction(ControlGrpc.getRemoveConfigMethod(), call -> remove(call.getReference()));
        api.addUnary(ControlGrpc.getUpdateConfigMethod(), this::update);
        api.addAction(ControlGrpc.getRelabelConfigMethod(), this::relabel);
        api.addList(
                ControlGrpc.getGetConfigHistoryMethod(),
                call -> history(call.getReference()),
                part -> ContentList.newBuilder().addAllContents(part).build());
    }

    public List<Config> list() {
        return store.list();
    }

    public Config get(String reference) {
        return store.get(reference);
    }

    public Config create(ConfigSpec spec) {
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
