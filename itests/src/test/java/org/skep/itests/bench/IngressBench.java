package org.skep.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.itests.Distribution;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * Compares HTTP routes with Traefik as a service, in front of the same two tasks and with the same certificate. Both
 * write an access log. Then measures the delay of the log, and route changes in a swarm with 1,000 routes. The first
 * host is the swarm, and the second host is the client.
 */
public final class IngressBench {

    private static final int SERVICES = 50;
    private static final int ROUTES_PER_SERVICE = 20;
    private static final int TRAEFIK_PORT = 8443;

    private static final Pattern RATE = Pattern.compile("Requests/sec: +([0-9.]+)");
    private static final Pattern P99 = Pattern.compile("99% +([0-9.]+)(us|ms|s)");
    private static final Map<String, Double> MILLIS_PER_UNIT = Map.of("us", 1e-3, "ms", 1.0, "s", 1e3);

    private final VirtualHost server;
    private final VirtualHost client;
    private final SwarmFixture swarm;
    private final boolean quick;

    private record Load(double rate, double p99Millis) {}

    private IngressBench(VirtualHosts hosts, boolean quick) {
        server = hosts.get(1);
        client = hosts.get(2);
        server.skepd().options("--runtime", "docker");
        swarm = SwarmFixture.of(List.of(server), List.of());
        this.quick = quick;
    }

    /** @param arguments the path of Traefik's executable, and {@code --quick} or {@code --full} */
    public static void main(String[] arguments) throws IOException {
        VirtualHosts hosts = VirtualHosts.of(2).withEngines();
        hosts.start("ingress");
        boolean done = false;
        try {
            IngressBench bench = new IngressBench(hosts, arguments[1].equals("--quick"));
            bench.deploy(Path.of(arguments[0]));
            bench.compareThroughput();
            bench.measureLogDelay();
            bench.measureRouteChanges();
            done = true;
        } finally {
            hosts.close(!done);
        }
    }

    private void deploy(Path traefik) throws IOException {
        Path directory = Files.createDirectories(server.home().resolve("traefik"));
        String createCertificate = "cd \"$0\" && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                + " -subj /CN=$1 -addext subjectAltName=DNS:$1 -keyout key.pem -out cert.pem && cat cert.pem key.pem";
        String pem = server.run("sh", "-c", createCertificate, directory.toString(), server.name())
                .expectSuccess();
        server.skepd()
                .shell()
                .run("secret create cert -", pem, SwarmFixture.TIMEOUT)
                .expectSuccess();
        swarm.skep("network create -d overlay bench");
        Path javaHome = Path.of(System.getProperty("java.home"));
        Path classes = Distribution.sources().resolve("itests/target/test-classes");
        swarm.skep("service create --detach --name web --replicas 2 --network bench --route "
                + server.name() + ":8080,tls=secret:cert" + mounts(javaHome, classes) + " busybox " + javaHome
                + "/bin/java -XX:+UseSerialGC -cp " + classes + " " + StaticHttpServer.class.getName() + " 8080");
        Path routes = Files.writeString(directory.resolve("routes.yaml"), """
                http:
                  routers:
                    web: {rule: "Host(`%1$s`)", service: web, tls: {}}
                  services:
                    web: {loadBalancer: {servers: [{url: "http://web:8080"}]}}
                tls:
                  certificates: [{certFile: %2$s/cert.pem, keyFile: %2$s/key.pem}]
                """.formatted(server.name(), directory));
        swarm.skep("service create --detach --name traefik --network bench"
                + " --publish mode=host,target=%1$d,published=%1$d".formatted(TRAEFIK_PORT)
                + mounts(traefik, directory) + " busybox " + traefik + " --global.checknewversion=false"
                + " --accesslog.filepath=/tmp/access.log" + " --entrypoints.https.address=:" + TRAEFIK_PORT
                + " --providers.file.filename=" + routes);
        swarm.awaitRunning("web", 2);
        for (int port : List.of(443, TRAEFIK_PORT)) {
            MultiHostBench.await(() -> responds(server.name(), "https", port));
        }
    }

    /** Makes the machine's libraries and some other paths available in a container. */
    private static String mounts(Path... paths) {
        Stream<Path> libraries = Stream.of("/usr", "/lib", "/lib64").map(Path::of);
        return Stream.concat(libraries, Stream.of(paths))
                .map(path -> " --mount type=bind,readonly,source=" + path + ",target=" + path)
                .collect(Collectors.joining());
    }

    private boolean responds(String name, String scheme, int port) {
        String resolve = name + ":" + port + ":" + server.address();
        String url = scheme + "://" + name + ":" + port + "/";
        return client.run("curl", "-skf", "--noproxy", "*", "--resolve", resolve, url)
                        .status()
                == 0;
    }

    /** Alternates between the proxies, so that background load affects them equally. */
    private void compareThroughput() {
        List<Load> skep = new ArrayList<>();
        List<Load> traefik = new ArrayList<>();
        // The first round warms up the tasks.
        load(443);
        load(TRAEFIK_PORT);
        for (int round = 0; round < (quick ? 3 : 9); round++) {
            skep.add(load(443));
            traefik.add(load(TRAEFIK_PORT));
        }
        System.out.printf(
                Locale.ROOT,
                "HTTPS requests, 50 connections|%.0f|per s|%.0f%n99th percentile of their latency|%.1f|ms|%.1f%n",
                MultiHostBench.median(skep.stream().map(Load::rate).toList()),
                MultiHostBench.median(traefik.stream().map(Load::rate).toList()),
                MultiHostBench.median(skep.stream().map(Load::p99Millis).toList()),
                MultiHostBench.median(traefik.stream().map(Load::p99Millis).toList()));
    }

    private double metric(String name) {
        String socket = server.state().resolve("docker.sock").toString();
        return server.run("curl", "-sS", "--unix-socket", socket, "http://skep/metrics").lines().stream()
                .filter(line -> line.startsWith("skep_route_" + name + "_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private void measureLogDelay() {
        double lost = metric("uncounted_requests") + metric("unlogged_requests");
        double all = metric("uncounted_requests") + metric("requests");
        System.out.printf(Locale.ROOT, "requests missing from the counts or the log|%.2f|%%|%n", 100 * lost / all);
        List<String> follow = server.skepd().shell().skepCommand("route logs -f -n 1");
        try (BackgroundProcess log = BackgroundProcess.start(BackgroundProcess.killedOnEof(follow))) {
            log.readLine();
            List<Double> seconds = new ArrayList<>();
            for (int round = 0; round < (quick ? 3 : 15); round++) {
                seconds.add(MultiHostBench.timeUntil(
                        () -> responds(server.name(), "https", 443),
                        () -> log.readLine().contains(" GET ")));
            }
            System.out.printf(
                    Locale.ROOT, "request until it is in route logs -f, longest|%.2f|s|%n", Collections.max(seconds));
        }
    }

    private Load load(int port) {
        String url = "https://" + server.name() + ":" + port + "/";
        String report =
                client.run("wrk", "-t1", "-c50", "-d5s", "--latency", url).expectSuccess();
        Matcher rate = RATE.matcher(report);
        Matcher p99 = P99.matcher(report);
        if (!rate.find() || !p99.find() || report.contains("Non-2xx") || report.contains("Socket errors")) {
            throw new IllegalStateException("requests failed:\n" + report);
        }
        double millis = Double.parseDouble(p99.group(1)) * MILLIS_PER_UNIT.get(p99.group(2));
        return new Load(Double.parseDouble(rate.group(1)), millis);
    }

    private void measureRouteChanges() {
        for (int service = 0; service < SERVICES; service++) {
            String name = "idle" + service;
            String routes = IntStream.range(0, ROUTES_PER_SERVICE)
                    .mapToObj(route -> " --route " + name + "-" + route + ".test,redirect=" + server.name())
                    .collect(Collectors.joining());
            swarm.skep("service create --detach --replicas 0 --name " + name + routes + " busybox true");
        }
        MultiHostBench.await(() ->
                SwarmFixture.table(server, "certificate ls", "State").stream().allMatch(List.of("Valid")::equals));
        List<Double> seconds = new ArrayList<>();
        for (int round = 0; round < (quick ? 3 : 15); round++) {
            String name = "new" + round + ".test";
            seconds.add(MultiHostBench.timeUntil(
                    () -> swarm.skep("service update --detach --route-add " + name + ":8080 web"),
                    () -> responds(name, "https", 443)));
        }
        System.out.printf(
                Locale.ROOT, "new HTTPS route among 1,000, until served|%.2f|s|%n", MultiHostBench.median(seconds));
    }
}
