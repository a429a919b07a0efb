package org.skep.rpc.transport;

import io.grpc.Metadata;
import java.util.List;

/** The gRPC metadata keys that Skep adds to calls. */
public final class RpcHeaders {

    /**
     * "true" on a call that a manager forwards. The next three keys identify the original caller, and are empty if it
     * had no certificate.
     */
    public static final Metadata.Key<String> FORWARDED = key("forwarded_cert");

    /** The caller's node ID. */
    public static final Metadata.Key<String> FORWARDED_CN = key("forwarded_cert_cn");

    /** The caller's cluster ID. */
    public static final Metadata.Key<String> FORWARDED_ORG = key("forwarded_cert_org");

    /** The caller's role, as the certificate's organizational unit. */
    public static final Metadata.Key<String> FORWARDED_OU = key("forwarded_cert_ou");

    /** The caller's host and port. */
    public static final Metadata.Key<String> REMOTE_ADDRESS = key("remote_addr");

    /** The address of the forwarding manager. A call is forwarded only once. */
    public static final Metadata.Key<String> REDIRECT = key("redirect");

    /** The calling daemon's instance ID, which changes with each start. */
    public static final Metadata.Key<String> INSTANCE = key("skep-instance");

    /**
     * A trailer that marks a forwarded call as rejected without being executed, so that the forwarding manager can
     * retry it.
     */
    public static final Metadata.Key<String> NOT_ACCEPTED = key("skep-not-taken");

    /** The ID proposed for the object that the call creates. */
    public static final Metadata.Key<String> PROPOSED_ID = key("skep-proposed-id");

    private static final List<Metadata.Key<String>> FORWARDING_HEADERS =
            List.of(FORWARDED, FORWARDED_CN, FORWARDED_ORG, FORWARDED_OU, REMOTE_ADDRESS, REDIRECT);

    private RpcHeaders() {}

    /** Removes the headers that only a forwarding manager may set. */
    public static void removeForwardingHeaders(Metadata headers) {
        FORWARDING_HEADERS.forEach(headers::discardAll);
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
