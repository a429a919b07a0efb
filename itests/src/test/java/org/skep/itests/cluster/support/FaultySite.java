package org.skep.itests.cluster.support;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.itests.bench.HttpLoadClient;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** A site for the image {@code busybox} that answers the share {@code ERRORS} of its requests with status 500. */
public final class FaultySite {
    public static final String NAME = "shop.test";
    public static final String PATH = "/cgi-bin/cart";
    public static final String SCRIPT = "mkdir -p /w/cgi-bin; cd /w; f=cgi-bin/cart; echo '#!/bin/sh' >$f;"
            + " echo '[ $((RANDOM % 100)) -lt '$ERRORS' ] && echo Status: 500 Error; echo; echo '$VERSION >>$f;"
            + " chmod +x $f; exec httpd -f";

    /** The arguments of {@code service create} for one replica that moves without downtime. */
    public static final List<String> START_FIRST = List.of(
            "--update-order=start-first",
            "--health-cmd=wget -qO- 127.0.0.1" + PATH,
            "--health-interval=1s",
            "--health-retries=30",
            "--stop-grace-period=1s",
            "--env=ERRORS=0",
            "busybox",
            "sh",
            "-c",
            SCRIPT);

    private FaultySite() {}

    /** Creates the service {@code web} from {@link #START_FIRST}, with a route. */
    public static void createRouted(SwarmFixture swarm, String flags) {
        String arguments = START_FIRST.stream()
                .map(argument -> "'" + argument.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        swarm.skep("service create -d --name web --route " + NAME + ":80,tls=off " + flags + " " + arguments);
        swarm.awaitRunning("web", 1);
    }

    /** @param update the options under {@code x-skep.update} */
    public static String stack(int version, int errorPercent, String update) {
        return """
                x-skep: {rollback-on-failure: true}
                services:
                  web:
                    image: busybox
                    command: [sh, -c, "%s"]
                    environment: {VERSION: v%d, ERRORS: "%d"}
                    stop_grace_period: 1s
                    deploy: {replicas: 3, update_config: {order: start-first, parallelism: 0, monitor: 2s}}
                    x-skep:
                      routes: ["%s:80,tls=off"]
                      update: {%s}
                """.formatted(SCRIPT.replace("$", "$$"), version, errorPercent, NAME, update);
    }

    /** Sends requests to the proxies of some hosts until the process is finished. */
    public static BackgroundProcess startLoad(VirtualHosts hosts, List<VirtualHost> targets, int port, int rate) {
        Stream<String> urls = targets.stream().map(host -> "http://" + NAME + "@" + host.address() + ":" + port + PATH);
        String[] arguments = Stream.concat(Stream.of("--rate=" + rate), urls).toArray(String[]::new);
        return BackgroundProcess.start(
                hosts.externalCommand(BackgroundProcess.javaCommand(HttpLoadClient.class, arguments)));
    }
}
