package org.skep.protocol.session;

import io.grpc.Metadata;

/** The gRPC headers that Skep nodes add to session calls. Docker engines neither send nor read them. */
public final class SessionMetadata {

    /** The advertised address of the manager on this node, as {@code HOST:PORT}. */
    public static final Metadata.Key<String> MANAGER_ADDRESS =
            Metadata.Key.of("skep-manager-addr", Metadata.ASCII_STRING_MARSHALLER);

    /** Why the session will end: {@code stop} or {@code leave}. */
    public static final Metadata.Key<String> GOODBYE =
            Metadata.Key.of("skep-goodbye", Metadata.ASCII_STRING_MARSHALLER);

    private SessionMetadata() {}
}
