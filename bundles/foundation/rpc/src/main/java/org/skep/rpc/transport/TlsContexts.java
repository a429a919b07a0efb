package org.skep.rpc.transport;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2SecurityUtil;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Creates TLS 1.2 and 1.3 contexts with forward secrecy, AEAD ciphers and ALPN for HTTP/2. Each context has its own
 * session cache, so use a new context to prevent session resumption.
 *
 * <p>The gRPC and Netty builders are not used, because those builders first generate keys to probe the JDK's
 * capabilities.
 */
public final class TlsContexts {

    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    /** Short, because a resumed session is not verified again and could outlive its certificate. */
    private static final int SERVER_SESSION_SECONDS = 10;

    private TlsContexts() {}

    /** Creates a server context. A client certificate is optional, but an invalid one is rejected. */
    public static SslContext server(KeyManager keys, TrustManager trust) {
        SSLContext context = context(new KeyManager[] {keys}, trust);
        context.getServerSessionContext().setSessionTimeout(SERVER_SESSION_SECONDS);
        return http2(context, false, ClientAuth.OPTIONAL);
    }

    /** Creates a client context with a certificate. */
    public static SslContext client(KeyManager keys, TrustManager trust) {
        return http2(context(new KeyManager[] {keys}, trust), true, ClientAuth.NONE);
    }

    /** Creates a client context without a certificate. */
    public static SslContext anonymous(TrustManager trust) {
        return http2(context(new KeyManager[0], trust), true, ClientAuth.NONE);
    }

    private static SSLContext context(KeyManager[] keys, TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no usable TLS provider", e);
        }
    }

    private static SslContext http2(SSLContext context, boolean isClient, ClientAuth clientAuth) {
        return new JdkSslContext(
                context,
                isClient,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                new ApplicationProtocolConfig(
                        Protocol.ALPN,
                        SelectorFailureBehavior.NO_ADVERTISE,
                        SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2),
                clientAuth,
                PROTOCOLS,
                false);
    }
}
