package org.skep.itests.cluster.support;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.skep.itests.bench.LoadReport;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Reboots virtual hosts on request, and sends requests to {@link FaultySite} through each host that is up. */
public final class RebootingHosts {

    private static final String REQUEST_FILE = "reboot-requested";

    private final VirtualHosts hosts;
    private final int port;
    private final int ratePerHost;
    private final Map<VirtualHost, BackgroundProcess> clients = new HashMap<>();
    private LoadReport report = new LoadReport(0, List.of());

    /** @param ratePerHost the requests per second; 0 for none */
    public RebootingHosts(VirtualHosts hosts, int port, int ratePerHost) {
        this.hosts = hosts;
        this.port = port;
        this.ratePerHost = ratePerHost;
        hosts.all().forEach(this::startClient);
    }

    /** Gives the daemon a reboot command that only creates a file, so that no test can reboot the machine. */
    public static void configure(VirtualHost host) {
        host.skepd()
                .options(
                        "--runtime",
                        "docker",
                        "--reboot-command",
                        "touch '" + host.home().resolve(REQUEST_FILE) + "'");
    }

    /** Waits until a daemon runs its reboot command, and returns that host. */
    public VirtualHost awaitRequest() {
        return SwarmFixture.awaitValue(
                        "a host is asked to reboot",
                        Duration.ofMinutes(3),
                        () -> hosts.all().stream()
                                .filter(host -> host.home()
                                        .resolve(REQUEST_FILE)
                                        .toFile()
                                        .delete())
                                .findFirst())
                .orElseThrow();
    }

    /** Like a load balancer, sends no requests from the shutdown until the host responds again. */
    public void reboot(VirtualHost host, Runnable shutDown, Runnable start) {
        stopClient(host);
        shutDown.run();
        host.powerOff();
        host.powerOn();
        host.engine().launch();
        host.engine().awaitReady();
        start.run();
        startClient(host);
    }

    public void reboot(VirtualHost host) {
        reboot(host, host.skepd()::stop, host.skepd()::start);
    }

    private void startClient(VirtualHost host) {
        if (ratePerHost > 0) {
            String url = "http://" + host.address() + ":" + port + FaultySite.PATH;
            SwarmFixture.eventually(
                    host + " serves the site",
                    () -> hosts.runExternally(
                                            new byte[0],
                                            "curl",
                                            "-sf",
                                            "-m",
                                            "3",
                                            "--noproxy",
                                            "*",
                                            "-H",
                                            "Host: " + FaultySite.NAME,
                                            url)
                                    .status()
                            == 0);
            clients.put(host, FaultySite.startLoad(hosts, List.of(host), port, ratePerHost));
        }
    }

    private void stopClient(VirtualHost host) {
        if (clients.containsKey(host)) {
            report = report.plus(LoadReport.finish(clients.remove(host)));
        }
    }

    public LoadReport stop() {
        hosts.all().forEach(this::stopClient);
        return report;
    }
}
