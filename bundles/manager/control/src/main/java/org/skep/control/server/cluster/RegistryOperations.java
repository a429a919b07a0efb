package org.skep.control.server.cluster;

import com.google.protobuf.ByteString;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.control.server.ControlMethods;
import org.skep.control.server.ManagerStore;
import org.skep.control.server.MethodBindings;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Annotations;
import org.skep.protocol.Ids;
import org.skep.protocol.RegistryLogins;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.control.ControlGrpc;
import org.skep.rules.RegistryAuthInjector;
import org.skep.store.Kind;

/** Serves the Control API calls that store and remove registry credentials. */
@Component
public final class RegistryOperations implements ControlMethods {

    private final ManagerStore store;

    @Activate
    public RegistryOperations(@Reference ManagerStore store) {
        this.store = store;
    }

    @Override
    public void register(MethodBindings api) {
        api.addAction(ControlGrpc.getLoginMethod(), call -> login(call.getRegistry(), call.getCredentials()));
        api.addAction(ControlGrpc.getLogoutMethod(), call -> logout(call.getRegistry()));
    }

    public void login(String registry, String credentials) {
        SecretSpec spec = SecretSpec.newBuilder()
                .setAnnotations(Annotations.newBuilder().setName(RegistryLogins.secretName(registry)))
                .setData(ByteString.copyFromUtf8(credentials))
                .build();
        store.update(tx -> {
            List<Secret> logins = RegistryAuthInjector.findLogins(registry, tx).toList();
            for (Secret stored : logins) {
                Secret.Builder changed = stored.toBuilder();
                changed.getSpecBuilder().setData(spec.getData());
                tx.update(changed.build());
            }
            if (logins.isEmpty()) {
                tx.create(Secret.newBuilder()
                        .setId(Ids.random())
                        .setInternal(true)
                        .setSpec(spec)
                        .build());
            }
            return null;
        });
    }

    public void logout(String registry) {
        store.update(tx -> {
            List<Secret> logins = RegistryAuthInjector.findLogins(registry, tx).toList();
            if (logins.isEmpty()) {
                boolean isDefault = registry.equals(RegistryLogins.DEFAULT);
                throw SkepException.user(
                        ErrorCodes.NOT_FOUND,
                        "the swarm is not logged in to "
                                + (isDefault ? "the default registry" : ErrorValues.sanitize(registry)),
                        isDefault ? "\"exit\" leaves the shell" : "");
            }
            logins.forEach(login -> tx.delete(Kind.SECRET, login.getId()));
            return null;
        });
    }
}
