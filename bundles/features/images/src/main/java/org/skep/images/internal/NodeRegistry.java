package org.skep.images.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.skep.api.SkepException;
import org.skep.api.command.Role;
import org.skep.api.file.IoReasons;
import org.skep.api.network.Cidr;
import org.skep.api.runtime.RegistryCredentials;
import org.skep.api.runtime.ResolvedImage;
import org.skep.api.runtime.RuntimeDriver;
import org.skep.api.runtime.SwarmImageName;
import org.skep.api.runtime.SwarmRegistry;
import org.skep.daemon.ApiCertificates;
import org.skep.daemon.Endpoint;
import org.skep.daemon.KnownManagers;
import org.skep.http.Caller;
import org.skep.http.HttpServer;
import org.skep.http.SocketConnection;
import org.skep.http.SocketListener;
import org.skep.http.TlsConnection;
import org.skep.protocol.image.ManifestSummary;
import org.skep.rpc.Connections;

/** The registry on this node's loopback address. It starts to listen, on a free port, at the first login. */
@Component(
        service = {SwarmRegistry.class, NodeRegistry.class},
        immediate = true,
        reference = @Reference(name = "server", service = HttpServer.class))
public final class NodeRegistry implements SwarmRegistry {

    /** Not the loopback address of Java, which is ::1 on an IPv6-only host. */
    private static final Cidr LOOPBACK = Cidr.parseIpv4("127.0.0.1").orElseThrow();

    /** The handler authenticates each request itself, and ignores the caller of the connection. */
    private static final Caller ANONYMOUS = new Caller("registry", () -> Role.VIEWER, "local");

    private final ComponentContext context;
    private final Connections connections;
    private final KnownManagers managers;
    private final ApiCertificates certificates;
    private final RegistryLoginTable logins = new RegistryLoginTable();

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    private volatile ManagerImages manager;

    private final List<SocketListener> listeners = new ArrayList<>();

    /** The addresses of the listeners, by whether they use TLS. */
    private final Map<Boolean, String> addresses = new HashMap<>();

    private boolean closed;

    @Activate
    public NodeRegistry(
            ComponentContext context,
            @Reference Connections connections,
            @Reference KnownManagers managers,
            @Reference ApiCertificates certificates) {
        this.certificates = certificates;
        this.context = context;
        this.connections = connections;
        this.managers = managers;
    }

    @Deactivate
    synchronized void close() throws IOException {
        closed = true;
        for (SocketListener listener : listeners) {
            listener.close();
        }
    }

    @Override
    public ResolvedImage resolve(SwarmImageName image) throws InterruptedException {
        ManifestSummary manifest = images().requireImage(image);
        return new ResolvedImage(
                image.withDigest(manifest.getDigest()).toString(),
                manifest.getPlatformsList().stream()
                        .map(platform -> platform.split("/"))
                        .map(parts -> new ResolvedImage.Platform(parts[0], parts[1]))
                        .toList());
    }

    private ImageSource images() {
        ManagerImages local = manager;
        if (local != null) {
            return local.store();
        }
        List<ManagerPeer> peers = new ArrayList<>();
        for (KnownManagers.Manager known : managers.all()) {
            peers.add(new GrpcManagerPeer(known.nodeId(), connections.to(known.address())));
        }
        Collections.shuffle(peers);
        return new RemoteImages(peers);
    }

    @Override
    public SwarmRegistry.Login login() {
        return logins.create(listeningAddress(/* tls= */ false));
    }

    @Override
    public SwarmRegistry.Login tlsLogin() {
        return logins.create(listeningAddress(/* tls= */ true));
    }

    @Override
    public String caCertificate() {
        // The service returns the certificate only as one of a client's files.
        return certificates.issue("registry").files().get("ca.pem");
    }

    RegistryCredentials userCredentials(BooleanSupplier isValid) {
        return logins.createForUser(listeningAddress(/* tls= */ false), isValid).credentials();
    }

    private synchronized String listeningAddress(boolean tls) {
        if (closed) {
            throw SkepException.state(RuntimeDriver.UNAVAILABLE, "this node's registry is stopping", "try again");
        }
        return addresses.computeIfAbsent(tls, this::listen);
    }

    private String listen(boolean tls) {
        Optional<SSLContext> tlsContext =
                tls ? Optional.of(certificates.server(List.of(LOOPBACK.hostAddress()))) : Optional.empty();
        // Injecting the server would create a cycle, because the server binds the Docker API, which uses this registry.
        HttpServer server = context.locateService("server");
        RegistryHandler handler = new RegistryHandler(
                logins, this::images, () -> Optional.ofNullable(manager).map(ManagerImages::pushHandler));
        try {
            ServerSocketChannel socket = ServerSocketChannel.open();
            try {
                socket.bind(new InetSocketAddress(LOOPBACK.toInetAddress(), 0), SocketListener.BACKLOG);
            } catch (IOException e) {
                socket.close();
                throw e;
            }
            listeners.add(new SocketListener("skep-registry", socket, channel -> {
                channel.socket().setTcpNoDelay(true);
                server.serve(
                        tlsContext.isEmpty()
                                ? new SocketConnection(channel)
                                : new TlsConnection(
                                        (SSLSocket) tlsContext
                                                .get()
                                                .getSocketFactory()
                                                .createSocket(channel.socket(), null, true),
                                        channel),
                        ANONYMOUS,
                        handler);
            }));
            return new Endpoint(LOOPBACK.hostAddress(), socket.socket().getLocalPort()).toString();
        } catch (IOException e) {
            throw SkepException.resource(
                    "REGISTRY_FAILED", "cannot start this node's registry: " + IoReasons.of(e), "", e);
        }
    }
}
