package org.skep.stacks;

import com.google.protobuf.ByteString;
import org.skep.api.SkepException;
import org.skep.control.server.content.ContentKind;
import org.skep.control.server.content.ContentValidator;
import org.skep.control.server.validation.NameValidator;
import org.skep.control.server.validation.ServiceValidator;
import org.skep.control.support.ControlErrors;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.stack.StackSpec;

/** Validates a stack specification without reading the cluster state. */
public final class StackValidator {

    /** The largest gRPC message that other managers accept. */
    private static final int MAX_MESSAGE_BYTES = 4_000_000;

    private static final String OVERLAY = "overlay";

    private StackValidator() {}

    public static void check(String stack, StackSpec spec) {
        NameValidator.checkDnsLabel("stack", stack);
        checkSize(stack, spec);
        spec.getSecretsList().forEach(secret -> {
            if (secret.hasDriver()) {
                throw ControlErrors.notSupported("a secret driver", "");
            }
            check(ContentKind.SECRET, secret.getAnnotations(), secret.getData(), secret.getTemplating());
        });
        spec.getConfigsList()
                .forEach(config ->
                        check(ContentKind.CONFIG, config.getAnnotations(), config.getData(), config.getTemplating()));
        spec.getServicesList()
                .forEach(service ->
                        StackErrors.withObjectName(service.getAnnotations().getName(), () -> {
                            ServiceValidator.check(service);
                            return service;
                        }));
    }

    public static void checkSize(String stack, StackSpec spec) {
        if (spec.getSerializedSize() > MAX_MESSAGE_BYTES) {
            throw SkepException.user(
                    "TOO_LARGE",
                    "stack " + stack + " has " + spec.getSerializedSize() + " bytes with its secrets and configs",
                    "at most " + MAX_MESSAGE_BYTES + ": create large configs separately and mark them as external");
        }
    }

    private static void check(ContentKind<?> kind, Annotations annotations, ByteString data, Driver templating) {
        ContentValidator.check(kind, annotations, data, templating);
    }

    /** The default driver is overlay, because a stack's services may run on any host. */
    static NetworkSpec withDefaultDriver(NetworkSpec spec) {
        if (!spec.getDriverConfig().getName().isEmpty()) {
            return spec;
        }
        NetworkSpec.Builder builder = spec.toBuilder();
        builder.getDriverConfigBuilder().setName(OVERLAY);
        return builder.build();
    }
}
