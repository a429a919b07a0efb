package org.skep.itests.cluster;

import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.skep.itests.Distribution;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Deploys stacks with PostgreSQL on real engines. Each host mounts its own disk at one path. */
abstract class PostgresCases extends SharedSwarmCases {
    static final String DATABASE = """
            image: 'postgres:17', secrets: [password],
                environment: {POSTGRES_USER: test, POSTGRES_PASSWORD_FILE: /run/secrets/password}\
            """;
    private static final Pattern SERVICE_NAME = Pattern.compile("(?m)^ *(\\w+): \\{image");
    static final String IDLE = "image: busybox, command: sleep 9999, stop_grace_period: 0s";
    static final String ON_WORKER = "placement: {constraints: [node.role==worker]}";

    private static final String ADD_FILE_TO_VOLUME = """
            root=$(mktemp -d); container=$(docker create postgres:17)
            docker export $container | tar -C $root -x; docker rm -v $container
            mkdir -p $root/var/lib/postgresql/data; touch $root/var/lib/postgresql/data/README; chmod 755 $root
            tar -C $root -c . | docker import -c "ENV $(docker inspect -f '{{join .Config.Env " "}}' postgres:17)" \\
                -c 'VOLUME /var/lib/postgresql/data' -c 'STOPSIGNAL SIGINT' -c 'CMD ["start-postgres"]' - postgres:filled
            rm -r $root
            """;

    final VirtualHost manager = hosts.get(1);

    PostgresCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @BeforeAll
    void createImages() {
        String script = Distribution.sources()
                .resolve("itests/src/test/resources/org/skep/itests/cluster/shop-images")
                .toString();
        for (VirtualHost host : hosts.all()) {
            // An earlier class may have created the images.
            if (host.engine().docker("image", "inspect", "postgres:17").status() != 0) {
                host.run("sh", script, "postgres", "17").expectSuccess();
                if (swarm.workers().contains(host)) {
                    host.run("sh", "-c", ADD_FILE_TO_VOLUME).expectSuccess();
                }
            }
            mountDisk(host);
        }
    }

    @AfterEach
    void removeServices() {
        hosts.restoreAll();
        hosts.all().forEach(this::mountDisk);
        swarm.awaitHealthy();
        hosts.all().forEach(host -> swarm.skep("node update --availability active " + host.name()));
        swarm.removeAllServices();
    }

    String disk() {
        return hosts.get(1).home().resolve("mount-point").toString();
    }

    void mountDisk(VirtualHost host) {
        host.run(
                        "sh",
                        "-c",
                        "mkdir -p $0 $1 && { mountpoint -q $1 || mount --bind $0 $1; }",
                        host.home().resolve("own-disk").toString(),
                        disk())
                .expectSuccess();
    }

    /** Returns the standard error of the deploy. */
    String deploy(String stack, String services) throws IOException {
        Result result = tryDeploy(stack, services, "data: {}");
        result.expectSuccess();
        return result.err();
    }

    /** @param arguments end with the name of the stack */
    Result tryDeploy(String arguments, String services, String volumes) throws IOException {
        Path monitoring = manager.home().resolve("monitoring.yaml");
        Files.writeString(
                monitoring,
                SERVICE_NAME
                        .matcher(services)
                        .results()
                        .map(name -> name.group(1) + ": {deploy: {update_config: {monitor: 100ms}}}")
                        .collect(Collectors.joining(", ", "services: {", "}")));
        return manager.skepd()
                .shell()
                .run(
                        "stack deploy --resolve-image never -c - -c " + monitoring + " " + arguments,
                        "services:\n  " + services + "\nvolumes: {" + volumes
                                + "}\nsecrets: {password: {external: true}}\n",
                        SwarmFixture.TIMEOUT);
    }

    Result sql(String service, String statement) {
        return manager.skep(
                "task exec " + service + ".1 env PGPASSWORD=hunter2 psql -XAt -h /tmp -U test -c '" + statement + "'");
    }

    void insertRow(String service) {
        eventually(
                "the database accepts a row",
                () -> sql(service, "create table rows as select 42 as id").status() == 0);
    }

    void awaitRow(String service) {
        eventually(
                "the database has its row",
                () -> sql(service, "select id from rows").out().strip().equals("42"));
    }

    List<String> nodesOf(String service) {
        return swarm.skep("service ps -f desired-state=running --format {{.Node}} " + service)
                .lines()
                .toList();
    }

    VirtualHost hostOf(String service) {
        return swarm.host(nodesOf(service).get(0));
    }

    VirtualHost otherWorker(VirtualHost host) {
        return hosts.get(host.number() == 2 ? 3 : 2);
    }

    void awaitOutput(String command, String expected) {
        eventually(command + " prints " + expected, () -> swarm.skep(command).contains(expected));
    }
}
