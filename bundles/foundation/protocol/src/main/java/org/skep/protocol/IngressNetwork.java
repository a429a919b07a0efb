package org.skep.protocol;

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
