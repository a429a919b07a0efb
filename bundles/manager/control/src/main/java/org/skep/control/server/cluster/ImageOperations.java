package org.skep.control.server.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.runtime.ImageBuild;
import org.skep.api.runtime.NodeImages;
import org.skep.api.runtime.NodeRuntime;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.control.Images;
import org.skep.control.server.ManagerStore;
import org.skep.control.support.DynamicReference;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.Secret;
import org.skep.rules.RegistryAuthInjector;

/** Queries registries through this node's runtime, with the credentials from this manager's copy of the state. */
@Component(service = ImageOperations.class)
public final class ImageOperations implements Images {

    private final ManagerStore store;
    private final DynamicReference<NodeRuntime> runtime = new DynamicReference<>(() -> {});

    @Activate
    public ImageOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindRuntime(NodeRuntime service) {
        runtime.bind(service);
    }

    void unbindRuntime(NodeRuntime service) {
        runtime.unbind(service);
    }

    @Override
    public Optional<ResolvedImage> resolve(String image, boolean withLogin) {
        String authHeader = withLogin ? findAuthHeader(image) : "";
        return runtime.get().flatMap(present -> present.driver().resolve(image, authHeader));
    }

    @Override
    public void pull(String image, NodeImages nodeImages) throws InterruptedException {
        nodeImages.pull(image, findAuthHeader(image));
    }

    @Override
    public void build(ImageBuild build, NodeImages nodeImages, Consumer<String> output) throws InterruptedException {
        String prefix = RegistryLogins.secretName("");
        Map<String, String> auths = new HashMap<>();
        for (Secret secret : store.localView().secrets().all()) {
            String name = secret.getSpec().getAnnotations().getName();
            if (name.startsWith(prefix)) {
                String registry = name.substring(prefix.length());
                auths.put(registry, RegistryLogins.header(secret));
            }
        }
        auths.keySet().removeAll(RegistryLogins.names(RegistryLogins.DEFAULT));
        findRegistryHeader(RegistryLogins.DEFAULT).ifPresent(header -> auths.put("", header));
        nodeImages.build(build, auths, output);
    }

    private String findAuthHeader(String image) {
        return findRegistryHeader(RegistryLogins.registryOf(image)).orElse("");
    }

    private Optional<String> findRegistryHeader(String registry) {
        return RegistryAuthInjector.findLogins(registry, store.localView())
                .findFirst()
                .map(RegistryLogins::header);
    }

    @Override
    public boolean hasOtherLogin(String registry, String credentials) {
        return RegistryAuthInjector.findLogins(registry, store.localView())
                .anyMatch(login -> !login.getSpec().getData().toStringUtf8().equals(credentials));
    }

    @Override
    public Optional<RegistryCredentials> verify(RegistryCredentials credentials) {
        return runtime.get().flatMap(present -> present.driver().verify(credentials));
    }
}
