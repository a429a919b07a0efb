package org.skep.docker.api.listener;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.skep.access.users.NodeUsers;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.node.NodeConfig;
import org.skep.api.util.Threads;
import org.skep.daemon.ApiCertificates;
import org.skep.daemon.Daemon;
import org.skep.http.HttpServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a TLS listener for each TCP address in {@code --api-addr}. By default, no TCP address is configured. */
@Component(
        service = {},
        immediate = true)
public final class TlsListeners {

    private static final Logger LOG = LoggerFactory.getLogger(TlsListeners.class);

    private final List<TlsListener> listeners = new ArrayList<>();
    private final ScheduledExecutorService timer = Threads.scheduler("api handshakes");

    @Activate
    public TlsListeners(
            @Reference NodeConfig config,
            @Reference Daemon daemon,
            @Reference ApiCertificates certificates,
            @Reference NodeUsers users,
            @Reference HttpServer http) {
        ServerCertificateCache serverCertificate = new ServerCertificateCache(certificates, config);
        // The TCP addresses from --api-addr.
        for (InetSocketAddress address : config.apiEndpoints().addresses()) {
            String url = "tcp://" + address.getHostString() + ":" + address.getPort();
            try {
                TlsListener listener = new TlsListener(address, serverCertificate, users, http, timer);
                listeners.add(listener);
                LOG.info("Docker API listening on tcp://{}:{}", address.getHostString(), listener.port());
            } catch (IOException e) {
                daemon.fail(
                        "cannot listen on " + url + ": " + IoReasons.of(e) + " (set another address with --api-addr)");
            } catch (SkepException e) {
                daemon.fail("cannot listen on " + url + ": " + e.line());
            }
        }
    }

    @Deactivate
    void close() {
        for (TlsListener listener : listeners) {
            try {
                listener.close();
            } catch (IOException e) {
                LOG.warn("Cannot close a TLS listener of the Docker API: {}", IoReasons.of(e));
            }
        }
        timer.shutdownNow();
    }
}
