package org.skep.rules;

import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.Ids;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;

/** Creates the default ingress network, which carries routing mesh traffic. */
public final class IngressNetwork {

    private static final String NAME = "ingress";
    private static final String DRIVER = "overlay";

    private IngressNetwork() {}

    /** Returns the network without addresses. The allocator assigns them. */
    public static Network create() {
        return Network.newBuilder()
                .setId(Ids.random())
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName(NAME))
                        .setDriverConfig(Driver.newBuilder().setName(DRIVER))
                        .setIngress(true))
                .setSpansSwarm(true)
                .setIsolation(Network.Isolation.ISOLATED)
                .build();
    }
}
