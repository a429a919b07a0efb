package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.cluster.support.DatabaseService;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** The rules for sources on real engines, with PostgreSQL. */
@Requires({POSTGRESQL, RSYNC, RESTIC})
abstract class SourceCases extends PostgresCases {
    SourceCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    @Test
    void databaseWaitsForItsDisk() throws IOException {
        String path = disk() + "/unmounted";
        deploy(
                "boot",
                "db: {" + DATABASE + ", volumes: ['" + path + ":/var/lib/postgresql/data'], deploy: {" + ON_WORKER
                        + "}}");
        insertRow("boot_db");
        VirtualHost host = hostOf("boot_db");

        host.powerOff();
        hosts.restoreAll();

        awaitOutput("service explain boot_db", path + " has disappeared on node " + host.name());
        host.run("test", "!", "-e", path).expectSuccess();
        mountDisk(host);
        awaitRow("boot_db");
    }

    @Test
    void directoryOnAnotherHostIsNotACopy() throws IOException {
        String path = disk() + "/everywhere";
        hosts.all().forEach(host -> host.run("mkdir", path).expectSuccess());
        String table = deploy(
                "copy",
                "db: {" + DATABASE + ", volumes: ['" + path + ":/var/lib/postgresql/data'], deploy: {" + ON_WORKER
                        + "}}");
        assertThat(table).containsPattern("keeps data +blocks +waits");
        insertRow("copy_db");
        VirtualHost host = hostOf("copy_db");
        VirtualHost other = otherWorker(host);

        assertThat(manager.skep("node drain --wait " + host.name()).expect(1).err())
                .contains(path, "--use-node");
        other.run("touch", path + "/old").expectSuccess();
        host.powerOff();
        awaitOutput("service explain copy_db", "which is down");

        other.run("cp", "-aT", host.home().resolve("own-disk/everywhere").toString(), path)
                .expectSuccess();
        swarm.skep("volume update " + path + " --use-node " + other.name());
        awaitRow("copy_db");
    }

    @Test
    void volumeOfTheImageBelowASourceSurvivesUpdatesDrainsAndRestores() throws IOException {
        deploy("nested", "db: {" + DATABASE + ", volumes: ['data:/var/lib/postgresql'], deploy: {" + ON_WORKER + "}}");
        insertRow("nested_db");

        swarm.skep("service update -q --no-resolve-image --image postgres:filled nested_db");
        awaitRow("nested_db");
        VirtualHost first = hostOf("nested_db");
        swarm.skep("node drain --wait " + first.name());
        awaitRow("nested_db");

        swarm.skep("node update --availability active " + first.name());

        swarm.skep("volume backup nested_data --mode stop --target " + DatabaseService.TARGET);
        awaitRow("nested_db");
        sql("nested_db", "delete from rows").expectSuccess();
        swarm.skep("volume restore -f nested_data");
        awaitRow("nested_db");
    }

    @Test
    void volumeThatALaterImageAddsHidesFilesOfTheSourceOnlyOnRequest() throws IOException {
        String service =
                "app: {image: '%s', command: [sleep, '600'], init: true, volumes: ['data:/var/lib/postgresql'],"
                        + " deploy: {" + ON_WORKER + "}}";
        deploy("added", service.formatted("busybox"));
        swarm.skep("task exec added_app.1 mkdir -p /var/lib/postgresql/data");
        swarm.skep("task exec added_app.1 touch /var/lib/postgresql/data/row");

        assertThat(manager.skep("service update -q --no-resolve-image --image postgres:filled added_app")
                        .expect(1)
                        .err())
                .contains("new VOLUME /var/lib/postgresql/data would hide the files");

        String withAnonymousVolume = service.replace("postgresql']", "postgresql', /var/lib/postgresql/data]");
        assertThat(deploy("added", withAnonymousVolume.formatted("postgres:filled")))
                .contains("anonymous at /var/lib/postgresql/data");
        assertThat(swarm.skep("task exec added_app.1 ls -A /var/lib/postgresql/data"))
                .isNotBlank()
                .doesNotContain("row");

        deploy("added", service.formatted("postgres:17"));
        assertThat(swarm.skep("task exec added_app.1 ls /var/lib/postgresql/data"))
                .isEqualToIgnoringNewLines("row");
    }

    @Test
    void databaseWithoutAMountKeepsItsDataOnlyInAnUpdate() throws IOException {
        assertThat(deploy("anonymous", "db: {" + DATABASE + ", deploy: {" + ON_WORKER + "}}"))
                .containsPattern("anonymous at /var/lib/postgresql/data.*keeps data +starts empty +starts empty");
        insertRow("anonymous_db");

        swarm.skep("service update -q --env-add A=1 anonymous_db");
        awaitRow("anonymous_db");
        hostOf("anonymous_db").powerOff();

        eventually(
                "the database is empty",
                () -> sql("anonymous_db", "select id from rows").err().contains("\"rows\" does not exist"));
    }

    @Test
    void servicesThatShareASourceAndAddedReplicasRunOnOneNode() throws IOException {
        String path = disk() + "/shared";
        deploy("group", """
                app: {%1$s, volumes: ['data:/d']}
                  worker: {%1$s, volumes: ['data:/d', '%2$s:/p'], deploy: {placement: {constraints: [node.hostname==host3]}}}
                  reader: {%1$s, volumes: ['%2$s:/p:ro']}""".formatted(IDLE, path));
        swarm.skep("service scale group_app=3");

        assertThat(Stream.of("app", "worker", "reader").flatMap(name -> nodesOf("group_" + name).stream()))
                .hasSize(5)
                .containsOnly("host3");
    }

    @Test
    void replicasWithLogsSpreadAndFailOver() throws IOException {
        String path = disk() + "/log";
        hosts.all().forEach(host -> host.run("mkdir", path).expectSuccess());
        deploy("logs", "web: {" + IDLE + ", volumes: ['" + path + ":/log'], deploy: {replicas: 3}}");
        assertThat(nodesOf("logs_web")).containsExactlyInAnyOrder("host1", "host2", "host3");

        hosts.get(2).powerOff();

        swarm.awaitRunning("logs_web", 3, hosts.get(2));
    }

    @Test
    void replicasRunWhereTheirFileIs() throws IOException {
        String path = disk() + "/app.conf";
        hosts.get(2).run("touch", path).expectSuccess();

        deploy("file", "web: {" + IDLE + ", volumes: ['" + path + ":/app.conf:ro'], deploy: {replicas: 3}}");

        assertThat(nodesOf("file_web")).hasSize(3).containsOnly("host2");
        Stream.of(1, 3)
                .forEach(
                        number -> hosts.get(number).run("test", "!", "-e", path).expectSuccess());
    }

    @Test
    void membersOfAClusterHaveTheirOwnRecords() throws IOException {
        deploy(
                "cluster",
                IntStream.rangeClosed(1, 3)
                        .mapToObj(number ->
                                "db%d: {%s, volumes: ['%s/member:/var/lib/postgresql/data'], deploy: {placement: {constraints: [node.hostname==host%1$d]}}}"
                                        .formatted(number, DATABASE, disk()))
                        .collect(Collectors.joining("\n  ")));

        assertThat(swarm.skep("volume data --stack cluster"))
                .containsPattern("(?s)cluster_db1 +\\S+ +host1 .*cluster_db2 +\\S+ +host2 .*cluster_db3 +\\S+ +host3 ");
        assertThat(swarm.skep("volume ls -q")).doesNotContain("member", "path-");
    }

    @Test
    void startFirstIsReportedAsTwoWriters() throws IOException {
        assertThat(deploy(
                        "order",
                        "app: {" + IDLE + ", volumes: ['data:/d'], deploy: {update_config: {order: start-first}}}"))
                .contains("two writers", "stop-first");
        List<String> before = nodesOf("order_app");

        swarm.skep("service update -q --force order_app");

        assertThat(nodesOf("order_app")).isEqualTo(before);
    }
}
