package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.POSTGRESQL;
import static org.skep.api.testing.Requirement.RESTIC;
import static org.skep.api.testing.Requirement.RSYNC;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner.Result;
import org.skep.itests.cluster.support.DatabaseService;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** The three guarantees for data, and the procedures of the manual's page {@code data-changes.md}. */
@Requires({POSTGRESQL, RSYNC, RESTIC})
abstract class DataGuaranteeCases extends PostgresCases {
    private static final String DATA = "data: {}";

    DataGuaranteeCases(VirtualHosts hosts, SwarmFixture swarm) {
        super(hosts, swarm);
    }

    private static String database(String name, String mounts) {
        return name + ": {" + DATABASE + ", volumes: [" + mounts + "], deploy: {" + ON_WORKER + "}}";
    }

    private static String databaseOn(String name, String volume) {
        return database(name, "'" + volume + ":/var/lib/postgresql/data'");
    }

    private List<String> oldCopies(String service, String format) {
        return swarm.skep("old-copy ls --format '{{.Service}} " + format + "'")
                .lines()
                .filter(line -> line.startsWith(service + " "))
                .map(line -> line.substring(service.length() + 1))
                .toList();
    }

    @Test
    void renamesKeepTheRowsAndOneServer() throws IOException {
        deploy("erp", databaseOn("db", "data"));
        insertRow("erp_db");
        String fixedName = "data: {name: erp_data}";

        assertThat(tryDeploy("erp", databaseOn("postgres", "data"), DATA)
                        .expect(1)
                        .err())
                .contains("service erp_db", "--prune");
        assertThat(tryDeploy("erp-staging", databaseOn("db", "data"), fixedName)
                        .expect(1)
                        .err())
                .contains("service erp_db");
        assertThat(tryDeploy("erp", databaseOn("db", "data2"), "data2: {}")
                        .expect(1)
                        .err())
                .contains("from volume erp_data to volume erp_data2");

        tryDeploy("--prune erp", databaseOn("postgres", "data"), DATA).expectSuccess();
        awaitRow("erp_postgres");
        swarm.skep("stack rm erp");
        tryDeploy("store", databaseOn("db", "data"), fixedName).expectSuccess();
        awaitRow("store_db");
    }

    @Test
    void fileCannotOmitTheVolumeOfADatabase() throws IOException {
        tryDeploy("hr", databaseOn("db", "data"), DATA).expectSuccess();
        insertRow("hr_db");

        assertThat(tryDeploy("hr", database("db", ""), DATA).expect(1).err())
                .contains("from volume hr_data to a new, empty directory");
    }

    @Test
    void dockerClientRunsOnlyTheCopiesThatOneFileDeclares() throws IOException {
        String service = "{" + IDLE + ", volumes: ['data:/data']}";
        dockerDeploy("one: " + service + ", two: " + service).expectSuccess();
        awaitOutput("stack services --format {{.Replicas}} twins", "1/1\n1/1");

        assertThat(dockerDeploy("renamed: " + service).expect(1).err()).contains("second copy");

        dockerDeploy("changed: " + service.replace("9999", "9998")).expectSuccess();
        awaitOutput("service explain twins_changed", "the tasks wait unless one deploy declares both services");
    }

    private Result dockerDeploy(String services) throws IOException {
        Path file = Files.writeString(
                manager.home().resolve("twins.yaml"), "{services: {" + services + "}, volumes: {" + DATA + "}}");
        return manager.run(
                "docker",
                "--host",
                "unix://" + manager.state().resolve("docker.sock"),
                "stack",
                "deploy",
                "--resolve-image",
                "never",
                "-c",
                file.toString(),
                "twins");
    }

    /** The machine has one version of PostgreSQL, which stands for both versions. */
    @Test
    void dumpMovesTheRowsToANewVolume() throws IOException {
        String volumes = "data: {}, data2: {}";
        tryDeploy("major", databaseOn("db", "data") + "\n  " + databaseOn("next", "data2"), volumes)
                .expectSuccess();
        insertRow("major_db");
        eventually("the new server runs", () -> sql("major_next", "select 1").status() == 0);

        String client = ".1 env PGPASSWORD=hunter2 PGHOST=/tmp PGUSER=test ";
        String dump = swarm.skep("task exec major_db" + client + "pg_dumpall");
        manager.skepd()
                .shell()
                .run("task exec -i major_next" + client + "psql", dump, SwarmFixture.TIMEOUT)
                .expectSuccess();
        sql("major_db", "delete from rows").expectSuccess();
        tryDeploy("--prune major", databaseOn("db", "data2"), volumes).expectSuccess();

        awaitRow("major_db");
    }

    @Test
    void backupFillsAStagingCopyAndAnOldCopyBlocksNoMove() throws IOException {
        deploy("crm", databaseOn("db", "data"));
        insertRow("crm_db");
        VirtualHost first = hostOf("crm_db");
        String restore = " -f --target " + DatabaseService.TARGET + " --to "
                + otherWorker(first).name();
        swarm.skep("volume backup crm_data --mode stop --target " + DatabaseService.TARGET);

        swarm.skep("volume create staging_data");
        swarm.skep("volume restore staging_data --from crm_data" + restore);
        deploy("staging", databaseOn("db", "data"));
        awaitRow("staging_db");

        swarm.skep("volume restore crm_data" + restore);
        awaitRow("crm_db");
        swarm.skep("volume move crm_data --to " + first.name());
        awaitRow("crm_db");
        eventually(
                "the first node has the old copy",
                () -> oldCopies("crm_db", "{{.Node}}").equals(List.of(first.name())));
        swarm.skep("old-copy rm -f " + oldCopies("crm_db", "{{.ID}}").getFirst());
        assertThat(first.engine().docker("volume", "ls", "-q").expectSuccess())
                .contains("crm_data")
                .doesNotContain("old-copy");
    }

    @Test
    void anonymousVolumeOutlastsStopsAndDrains() throws IOException {
        deploy("wiki", database("db", ""));
        insertRow("wiki_db");
        VirtualHost first = hostOf("wiki_db");

        assertThat(manager.skep("service scale wiki_db=0").expect(0).err()).contains("old-copy ls");
        eventually(
                "the replica is an old copy",
                () -> oldCopies("wiki_db", "{{.Reason}}").equals(List.of("replica removed")));
        swarm.skep("service scale wiki_db=1");
        awaitRow("wiki_db");
        swarm.skep("stack stop wiki");
        swarm.skep("stack start wiki");
        awaitRow("wiki_db");

        swarm.skep("node drain --wait " + first.name());
        swarm.skep("node update --availability active " + first.name());
        eventually(
                "the drain has left an old copy",
                () -> oldCopies("wiki_db", "{{.Reason}}").equals(List.of("replica moved")));
        swarm.skep("old-copy recover " + oldCopies("wiki_db", "{{.ID}}").getFirst() + " rescued_data");
        deploy("rescued", databaseOn("db", "data"));
        awaitRow("rescued_db");
    }

    @Test
    void anonymousVolumeWithTheDatabaseBlocksTheMoveOfANamedVolume() throws IOException {
        deploy("outside", database("db", "'data:/unused'"));
        insertRow("outside_db");

        assertThat(manager.skep("volume move outside_data --to "
                                + otherWorker(hostOf("outside_db")).name())
                        .expect(1)
                        .err())
                .contains("anonymous volume at /var/lib/postgresql/data");

        awaitRow("outside_db");
    }

    @Test
    void copyOfAVolumeThatHasAlwaysBeenEmptyHasNotDisappeared() throws IOException {
        deploy("empty", "app: {" + IDLE + ", volumes: ['data:/uploads']}");
        VirtualHost host = hostOf("empty_app");
        swarm.skep("service scale empty_app=0");
        String volume = host.home().resolve("docker/volumes/empty_data").toString();

        host.run("sh", "-ec", "mv $0 $0.old; rsync -aHX $0.old/ $0; rm -r $0.old", volume)
                .expectSuccess();

        swarm.skep("service scale empty_app=1");
        assertThat(hostOf("empty_app")).isEqualTo(host);
    }
}
