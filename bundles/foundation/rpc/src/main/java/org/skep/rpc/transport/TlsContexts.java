package org.skep.rpc.transport;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.DelegatingSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import io.grpc.netty.shaded.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.internal.tcnative.SSL;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * Creates TLS 1.2 and 1.3 contexts with forward secrecy, AEAD ciphers and ALPN for HTTP/2. Each context has its own
 * session cache, so use a new context to prevent session resumption.
 *
 * <p>The provider is BoringSSL, or the JDK if the native library cannot be loaded.
 */
public final class TlsContexts {

    /** Short, because a resumed session is not verified again and could outlive its certificate. */
    private static final int SERVER_SESSION_SECONDS = 10;

    private TlsContexts() {}

    /** Creates a server context. A client certificate is optional, but an invalid one is rejected. */
    public static SslContext server(KeyManager keys, TrustManager trust) {
        SslContextBuilder builder = SslContextBuilder.forServer(keys)
                .clientAuth(ClientAuth.OPTIONAL)
                .sessionTimeout(SERVER_SESSION_SECONDS);
        return new DelegatingSslContext(build(builder, trust)) {
            @Override
            protected void initEngine(SSLEngine engine) {
                // BoringSSL accepts a TLS 1.3 ticket for two days, regardless of the session timeout.
                if (engine instanceof ReferenceCountedOpenSslEngine boringSsl) {
                    SSL.setOptions(boringSsl.sslPointer(), SSL.SSL_OP_NO_TICKET);
                }
            }
        };
    }

    /** Creates a client context with a certificate. */
    public static SslContext client(KeyManager keys, TrustManager trust) {
        return build(SslContextBuilder.forClient().keyManager(keys), trust);
    }

    /** Creates a client context without a certificate. */
    public static SslContext anonymous(TrustManager trust) {
        return build(SslContextBuilder.forClient(), trust);
    }

    private static SslContext build(SslContextBuilder builder, TrustManager trust) {
        try {
            return builder.sslProvider(OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK)
                    .trustManager(trust)
                    .protocols("TLSv1.3", "TLSv1.2")
                    .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_2))
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("cannot configure TLS: " + e.getMessage(), e);
        }
    }
}
