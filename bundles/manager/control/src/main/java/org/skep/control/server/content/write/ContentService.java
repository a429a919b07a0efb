package org.skep.control.server.content.write;

import com.google.protobuf.Message;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.server.content.ContentMethods;
import org.skep.control.server.service.ServiceExtensions;
import org.skep.protocol.control.ContentList;

/** Serves the Control API calls for secrets and configs. */
@Component
public final class ContentService implements ControlMethods {

    private final ManagerStore store;
    private final ServiceExtensions extensions;

    @Activate
    public ContentService(@Reference ManagerStore store, @Reference ServiceExtensions extensions) {
        this.extensions = extensions;
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        register(api, ContentMethods.SECRETS, ContentOperations.secrets(store, Optional.of(extensions.secrets())));
        register(api, ContentMethods.CONFIGS, ContentOperations.configs(store));
    }

    private static <T extends Message, S, L> void register(
            MethodBindings api, ContentMethods<T, S, L> methods, ContentOperations<T, S> operations) {
        api.addList(methods.list(), call -> operations.list(), methods.toChunk());
        api.addUnary(methods.get(), call -> operations.get(call.getReference()));
        api.addCreate(methods.create(), operations::create);
        api.addAction(methods.remove(), call -> operations.remove(call.getReference()));
        api.addUnary(methods.update(), operations::update);
        api.addAction(methods.relabel(), operations::relabel);
        api.addList(
                methods.history(),
                call -> operations.history(call.getReference()),
                part -> ContentList.newBuilder().addAllContents(part).build());
    }
}
