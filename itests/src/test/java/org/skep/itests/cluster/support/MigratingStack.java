package org.skep.itests.cluster.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.hosts.BackgroundProcess;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/**
 * The stack {@code shop} in a Docker swarm of three hosts, with a client that writes to its PostgreSQL throughout. The
 * first host is a manager, and the third host has the data. Services use DNS round-robin where possible, because swarm
 * mode's virtual IPs need IPVS.
 */
public final class MigratingStack implements AutoCloseable {
    public static final List<String> SERVICES = List.of("shop_db", "shop_front", "shop_web");

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(6);
    private static final String PASSWORD = "pw\0\n\n";

    /** The database runs the host's PostgreSQL, so that the test needs no registry. */
    private static final String STACK = """
            version: "3.8"
            services:
              db:
                image: busybox:latest
                command: [/bin/sh, /start-db]
                stop_signal: SIGINT
                volumes: ["data:/data", "/usr:/usr:ro", "/lib:/lib:ro", "/lib64:/lib64:ro"]
                configs: [{source: start, target: /start-db}]
                secrets: [{source: pw, target: db_pw, uid: "70", mode: 0400}]
                networks: [back]
                ports: [{target: 5432, published: 5432, mode: host}]
                deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.labels.disk==ssd]}}
              web:
                image: web:v1
                environment: {A: "1", A1: "2"}
                networks: {back: {aliases: [www]}, lan: {}}
                deploy:
                  mode: global
                  endpoint_mode: dnsrr
                  restart_policy: {condition: on-failure}
                  update_config: {parallelism: 0}
              front:
                image: web:v2
                ports: ["8080:80"]
                deploy: {replicas: 2, update_config: {parallelism: 0}}
            networks: {back: {driver: overlay, attachable: true}, lan: {external: true}}
            volumes: {data: {}}
            secrets: {pw: {file: ./pw.bin}}
            configs: {start: {file: ./start-db}}
            """;

    private static final String START_DATABASE = """
            set -e
            bin=$(echo /usr/lib/postgresql/*/bin)
            as='/usr/bin/setpriv --reuid 65534 --regid 65534 --clear-groups'
            chown 65534 /data
            if [ ! -d /data/pg ]; then
                $as $bin/initdb --no-sync --no-locale -A trust -U postgres /data/pg
                echo 'host all all all trust' >>/data/pg/pg_hba.conf
            fi
            exec $as $bin/postgres -D /data/pg -h '*' -k /tmp -c shared_buffers=16MB
            """;

    private static final String PSQL = "/usr/lib/postgresql/*/bin/psql -h host3 -U postgres -XqAtc";

    private final VirtualHosts hosts;
    private final VirtualHost manager;
    private final VirtualHost dataHost;
    private final Path acknowledged;
    private final BackgroundProcess writer;

    /**
     * Creates the Docker swarm, deploys the stack, and starts {@code skepd} on all hosts.
     *
     * @param secondRole the role of the second host: {@code manager} or {@code worker}
     */
    public MigratingStack(VirtualHosts hosts, String secondRole) throws IOException {
        this.hosts = hosts;
        manager = hosts.get(1);
        dataHost = hosts.get(3);
        acknowledged = manager.home().resolve("acknowledged");
        hosts.all().forEach(host -> host.skepd().options("--runtime", "docker").launch());
        docker(manager, "swarm", "init", "--advertise-addr", manager.address());
        for (VirtualHost host : List.of(hosts.get(2), dataHost)) {
            String token = docker(manager, "swarm", "join-token", "-q", host == dataHost ? "worker" : secondRole);
            docker(host, "swarm", "join", "--token", token, manager.address() + ":2377");
        }
        deploy();
        hosts.all().forEach(host -> host.skepd().awaitReady());
        writer = startWriter();
    }

    public Path composeFile() {
        return manager.home().resolve("compose.yaml");
    }

    private void deploy() throws IOException {
        addDiskLabel(dataHost);
        for (VirtualHost host : hosts.all()) {
            docker(
                    host,
                    "network",
                    "create",
                    "--config-only",
                    "-o",
                    "parent=eth0",
                    "--subnet",
                    "192.0.2.0/24",
                    "--ip-range",
                    "192.0.2." + 16 * host.number() + "/28",
                    "eth");
        }
        docker(manager, "network", "create", "-d", "macvlan", "--scope", "swarm", "--config-from", "eth", "lan");
        Files.writeString(composeFile(), STACK);
        Files.writeString(composeFile().resolveSibling("start-db"), START_DATABASE);
        Files.writeString(composeFile().resolveSibling("pw.bin"), PASSWORD);
        // A manager may not have the new network yet when the client creates the first service.
        eventually("the stack is deployed", () -> {
            docker(
                    manager,
                    "stack",
                    "deploy",
                    "--resolve-image",
                    "never",
                    "-c",
                    composeFile().toString(),
                    "shop");
            return true;
        });
        eventually("the database has a table", () -> {
            sql("create table if not exists entries (id int)");
            return true;
        });
        eventually(
                "all tasks run",
                () -> docker(manager, "service", "ls", "--format", "{{.Name}} {{.Replicas}}")
                        .lines()
                        .collect(Collectors.toSet())
                        .equals(Set.of("shop_db 1/1", "shop_front 2/2", "shop_web 3/3")));
    }

    /** Makes the database's constraint also allow the hosts that do not have the data. */
    public void allowDatabaseOnAllHosts() {
        addDiskLabel(manager);
        addDiskLabel(hosts.get(2));
    }

    private void addDiskLabel(VirtualHost host) {
        // The update conflicts with status updates of a node that has just joined.
        eventually("the label is set", () -> {
            docker(manager, "node", "update", "--label-add", "disk=ssd", host.name());
            return true;
        });
    }

    private BackgroundProcess startWriter() throws IOException {
        Files.createFile(acknowledged);
        String loop = "i=0; while sleep 0.2; do i=$((i + 1)); PGCONNECT_TIMEOUT=2 timeout 10 " + PSQL
                + " \"insert into entries values ($i)\" 2>/dev/null && echo $i >>" + acknowledged + "; done";
        return BackgroundProcess.start(manager.command(BackgroundProcess.killedOnEof(List.of("sh", "-c", loop))));
    }

    /** Runs {@code swarm migrate --prepare}, and the join commands that it prints. */
    public void prepare() {
        String refusals = migrate("--prepare").expect(1).err();
        for (VirtualHost host : List.of(hosts.get(2), dataHost)) {
            Matcher join = Pattern.compile("node " + host.name() + " has no .* skep (swarm join .*)")
                    .matcher(refusals);
            assertThat(join.find()).as(refusals).isTrue();
            Result joined = host.skep(join.group(1));
            if (!joined.err().contains("in the background")) {
                joined.expectSuccess();
            }
        }
        awaitReadyToMigrate();
    }

    public void awaitReadyToMigrate() {
        eventually("all checks pass", () -> migrate("--dry-run").expectSuccess().contains("Ready to migrate"));
    }

    /** Runs {@code swarm migrate} on the first host. */
    public Result migrate(String options) {
        return manager.skepd().shell().run("swarm migrate " + options, "", COMMAND_TIMEOUT);
    }

    /** Checks the acknowledged rows, the volume, the secret and the overlay network, on whichever side runs the stack. */
    public void assertWorking() {
        // The first additional row may have been inserted before this call.
        int before = acknowledgedRows().size();
        eventually("the client writes rows", () -> acknowledgedRows().size() > before + 1);
        List<String> expected = acknowledgedRows();
        assertThat(sql("select id from entries").lines()).containsAll(expected);
        for (VirtualHost host : hosts.all()) {
            assertThat(docker(host, "volume", "ls", "-q", "--filter", "name=shop_data"))
                    .as("the volume on " + host)
                    .isEqualTo(host == dataHost ? "shop_data" : "");
        }
        List<String> containers = docker(
                        dataHost, "ps", "-q", "--filter", "label=com.docker.swarm.service.name=shop_db")
                .lines()
                .toList();
        assertThat(containers).hasSize(1);
        String database = containers.get(0);
        assertThat(docker(dataHost, "exec", database, "/bin/base64", "/run/secrets/db_pw"))
                .isEqualTo(Base64.getEncoder().encodeToString(PASSWORD.getBytes(StandardCharsets.UTF_8)));
        eventually(
                "the overlay network works",
                () -> docker(dataHost, "exec", database, "/bin/timeout", "3", "/bin/wget", "-qO-", "http://www/")
                        .startsWith("web v1"));
    }

    private List<String> acknowledgedRows() {
        try {
            return Files.readAllLines(acknowledged);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String sql(String statement) {
        return manager.run("sh", "-c", PSQL + " '" + statement + "'").expectSuccess();
    }

    public static String docker(VirtualHost host, String... arguments) {
        return host.engine().docker(arguments).expectSuccess().strip();
    }

    @Override
    public void close() {
        writer.close();
    }
}
