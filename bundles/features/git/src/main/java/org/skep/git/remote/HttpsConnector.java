package org.skep.git.remote;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.eclipse.jgit.transport.Transport;
import org.eclipse.jgit.transport.TransportHttp;
import org.eclipse.jgit.transport.UsernamePasswordCredentialsProvider;
import org.eclipse.jgit.transport.http.HttpConnection;
import org.eclipse.jgit.transport.http.HttpConnectionFactory;
import org.eclipse.jgit.transport.http.JDKHttpConnection;
import org.skep.api.SkepException;
import org.skep.api.file.TextLines;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** HTTPS connections that have limits, and that end when the thread is interrupted. */
final class HttpsConnector implements Connector, HttpConnectionFactory {

    private static final Logger LOG = LoggerFactory.getLogger(HttpsConnector.class);

    /** GitHub, GitLab and Gitea accept a token with any user name. */
    private static final String DEFAULT_USER = "git";

    private final Remote remote;
    private final TransferLimit limit;
    private final Duration idleTimeout;
    private final List<Socket> sockets = new ArrayList<>();
    private SSLSocketFactory socketFactory;

    HttpsConnector(Remote remote, TransferLimit limit, Duration idleTimeout) {
        this.remote = remote;
        this.limit = limit;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public void configure(Transport transport) throws IOException {
        socketFactory = new InterruptibleSockets(tlsSockets());
        ((TransportHttp) transport).setHttpConnectionFactory(this);
        remote.credentialText().ifPresent(text -> {
            String[] login = text.contains(":") ? text.split(":", 2) : new String[] {DEFAULT_USER, text};
            transport.setCredentialsProvider(new UsernamePasswordCredentialsProvider(login[0], login[1]));
            // Azure DevOps does not ask for a token with status 401.
            if (!login[0].isEmpty() && !login[1].isEmpty()) {
                ((TransportHttp) transport).setPreemptiveBasicAuthentication(login[0], login[1]);
            }
        });
    }

    private SSLSocketFactory tlsSockets() throws IOException {
        if (remote.rootCertificates().isEmpty()) {
            return (SSLSocketFactory) SSLSocketFactory.getDefault();
        }
        try {
            byte[] pem = remote.rootCertificates()
                    .get()
                    .reveal()
                    .lines()
                    .map(TextLines::stripByteOrderMark)
                    .collect(Collectors.joining("\n"))
                    .getBytes(StandardCharsets.UTF_8);
            KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
            roots.load(null, null);
            for (Certificate root :
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
                roots.setCertificateEntry("root" + roots.size(), root);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(roots);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("the secret of --git-ca-secret does not contain certificates in PEM format");
        }
    }

    @Override
    public HttpConnection create(URL url) throws IOException {
        return create(url, Proxy.NO_PROXY);
    }

    @Override
    public HttpConnection create(URL url, Proxy proxy) throws IOException {
        // JGit would send the token to the target of a redirect.
        if (!server(url).equals(server(URI.create(remote.location().url()).toURL()))) {
            throw SkepException.user(
                    "GIT_FAILED", "the server redirects to " + server(url), "use the repository's new URL");
        }
        // JGit's own connection class does not accept a socket factory, so the URL supplies the connection.
        HttpsURLConnection connection = (HttpsURLConnection) url.openConnection(proxy);
        connection.setSSLSocketFactory(socketFactory);
        connection.setConnectTimeout((int) idleTimeout.toMillis());
        connection.setReadTimeout((int) idleTimeout.toMillis());
        return new LimitedConnection(URL.of(URI.create(url.toString()), new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL ignored) {
                return connection;
            }
        }));
    }

    private static String server(URL url) {
        int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
        return url.getProtocol() + "://" + url.getHost().toLowerCase(Locale.ROOT) + ":" + port;
    }

    @Override
    public void close() {
        for (Socket socket : sockets) {
            try {
                socket.close();
            } catch (IOException e) {
                LOG.debug("Cannot close a connection to {}", remote.location(), e);
            }
        }
    }

    private final class LimitedConnection extends JDKHttpConnection {
        LimitedConnection(URL url) throws IOException {
            super(url);
        }

        @Override
        public InputStream getInputStream() throws IOException {
            if (getHeaderField("Content-Encoding") != null) {
                throw new IOException("the server has compressed its response, which was not requested");
            }
            return limit.apply(super.getInputStream());
        }

        /** A compressed response could exceed the size limit. Packs are compressed anyway. */
        @Override
        public void setRequestProperty(String key, String value) {
            super.setRequestProperty(key, key.equalsIgnoreCase("Accept-Encoding") ? "identity" : value);
        }

        /** JGit would remove the timeouts. */
        @Override
        public void setConnectTimeout(int timeout) {}

        @Override
        public void setReadTimeout(int timeout) {}
    }

    /** Makes the JDK run TLS over the socket of a channel, because only a channel reacts to an interrupt. */
    private final class InterruptibleSockets extends SSLSocketFactory {
        private final SSLSocketFactory tls;

        InterruptibleSockets(SSLSocketFactory tls) {
            this.tls = tls;
        }

        @Override
        public Socket createSocket() throws IOException {
            Socket socket = SocketChannel.open().socket();
            sockets.add(socket);
            return socket;
        }

        @Override
        public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
            sockets.add(plain);
            return tls.createSocket(plain, host, port, autoClose);
        }

        @Override
        public Socket createSocket(String host, int port) throws IOException {
            return tls.createSocket(host, port);
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
            return tls.createSocket(host, port, local, localPort);
        }

        @Override
        public Socket createSocket(InetAddress host, int port) throws IOException {
            return tls.createSocket(host, port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
            return tls.createSocket(host, port, local, localPort);
        }

        @Override
        public String[] getDefaultCipherSuites() {
            return tls.getDefaultCipherSuites();
        }

        @Override
        public String[] getSupportedCipherSuites() {
            return tls.getSupportedCipherSuites();
        }
    }
}
