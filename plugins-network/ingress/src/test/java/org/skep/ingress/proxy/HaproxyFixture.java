package org.skep.ingress.proxy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.network.NetworkMap;
import org.skep.api.testing.FreePort;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.certificate.InternalAuthority;
import org.skep.ingress.certificate.Pem;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Passwords;
import org.skep.ingress.route.ProxySettings;
import org.skep.ingress.route.Route;
import org.skep.ingress.route.RouteParser;
import org.skep.ingress.route.Site;
import org.skep.ingress.route.Tls;

/** Runs the installed HAProxy in front of two tasks. */
abstract class HaproxyFixture {

    static final int TIMEOUT_MILLIS = 30_000;
    static final String THUMBPRINT = "thumb-print_0";

    @TempDir
    Path directory;

    final InternalAuthority authority = InternalAuthority.create(Instant.now());
    final Map<String, List<Site.Binding>> bindings = new TreeMap<>();
    final Map<String, HostCertificate> certificates = new HashMap<>();
    final Map<String, NetworkMap.Task> tasks = new HashMap<>();
    final Map<String, NetworkMap.SwarmNetwork> networks = new HashMap<>();
    private final ProxyPlan plan = newPlan();
    List<String> trustedProxies = List.of();
    List<String> proxyProtocolPeers = List.of();
    String clientIpHeader = "";
    List<Passwords> passwords = List.of();
    Map<String, CanarySplit> splits = Map.of();
    List<Maintenance> maintenance = List.of();
    int httpPort;
    int httpsPort;
    EchoTask first;
    EchoTask second;
    ProxyFiles files;
    Haproxy haproxy;

    @BeforeEach
    void start() throws IOException {
        first = new EchoTask("first");
        second = new EchoTask("second");
        httpPort = FreePort.next();
        httpsPort = httpPort + 1;
        files = new ProxyFiles(directory.resolve("proxy"));
        haproxy = new Haproxy(files);
        tasks.put("first", first.asTaskOf("web"));
        tasks.put("second", second.asTaskOf("api"));
        route("web", "a.test:80");
    }

    @AfterEach
    void stop() throws IOException {
        new Haproxy(files).stop();
        first.close();
        second.close();
    }

    void route(String service, String text) {
        Route route = RouteParser.parse(text);
        bindings.computeIfAbsent(route.host(), host -> new ArrayList<>())
                .add(new Site.Binding(service, service, route));
    }

    void apply() throws IOException, InterruptedException {
        haproxy.apply(plan());
    }

    static ProxyPlan newPlan() {
        return new ProxyPlan("127.0.0.1:8023", Optional.empty());
    }

    ProxyPlan plan() {
        plan.update(inputs());
        return plan;
    }

    ProxyInputs inputs() {
        Map<String, Site> sites = new HashMap<>();
        bindings.forEach((host, all) ->
                sites.put(host, new Site(host, all.get(0).route().tls().orElse(Tls.OFF), all)));
        String loopback = InetAddress.getLoopbackAddress().getHostAddress();
        NetworkMap.Host host = new NetworkMap.Host("node", "node", loopback, Map.of(), "");
        NetworkMap map =
                new NetworkMap("node", Map.copyOf(networks), Map.of("node", host), Map.of(), Map.copyOf(tasks));
        ProxySettings settings = new ProxySettings(
                httpPort, httpsPort, trustedProxies, proxyProtocolPeers, clientIpHeader, THUMBPRINT, true, List.of());
        ProxyInputs.Common common =
                new ProxyInputs.Common(settings, map, Optional.empty(), splits, passwords, maintenance);
        return new ProxyInputs(common, sites, Map.copyOf(certificates));
    }

    List<Path> sockets() throws IOException {
        try (Stream<Path> all = Files.list(files.directory())) {
            return all.filter(path -> path.toString().endsWith(".sock")).toList();
        }
    }

    static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        return socket;
    }

    static String request(Socket socket, String host, String path, String headers) throws IOException {
        try (socket) {
            EchoTask.write(socket, "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + headers);
            EchoTask.write(socket, "Connection: close\r\n\r\n");
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    String get(String host, String path) throws IOException {
        return request(connect(httpPort), host, path, "");
    }

    /** Returns a new context each time, so that no session is resumed. */
    SSLContext tlsContext() throws IOException, GeneralSecurityException {
        KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
        roots.load(null, null);
        roots.setCertificateEntry(
                "ca", Pem.certificates(authority.certificate()).get(0));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(roots);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    SSLSocket connectWithTls(String host) throws IOException, GeneralSecurityException {
        return (SSLSocket) tlsContext().getSocketFactory().createSocket(connect(httpsPort), host, httpsPort, true);
    }

    String presentedChain(String host) throws IOException, GeneralSecurityException {
        try (SSLSocket socket = connectWithTls(host)) {
            socket.startHandshake();
            return Pem.encode(List.of((X509Certificate) socket.getSession().getPeerCertificates()[0]));
        }
    }
}
