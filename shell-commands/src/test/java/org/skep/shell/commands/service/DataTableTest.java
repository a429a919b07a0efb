package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.ShellCommand;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.FakeControl;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.control.ListDataRowsRequest;
import org.skep.protocol.volume.DataRow;
import org.skep.protocol.volume.DataRow.Result;
import org.skep.shell.commands.volume.VolumeDataCommand;

/** Tests the commands that print rows of the data table. */
class DataTableTest {
    private static final InstantSource CLOCK = InstantSource.fixed(Fakes.NOW);
    private static final DataRow DATABASE = DataRow.newBuilder()
            .setService("web")
            .setSource("db")
            .setTarget("/db")
            .addNodes("host1")
            .setBackup(DataRow.Backup.SWARM_SCHEDULE)
            .setDrain(Result.MOVES)
            .setFailure(Result.WAITS)
            .setRemedy("restore it")
            .build();
    private static final String TABLE = """
            SERVICE   SOURCE   NODE    BACKUP        UPDATE       DRAIN   NODE FAILURE
            web       db       host1   yes (swarm)   keeps data   moves   waits

            db: restore it
            """;

    private final FakeControl control = new FakeControl();
    private final FakeSession session = new FakeSession();
    private final List<ListDataRowsRequest> requests = new ArrayList<>();

    @BeforeEach
    void addService() {
        control.services.add(Fakes.service("web", 1));
    }

    /** The leader sends one of the tables for each call. */
    private void givenTables(List<List<DataRow>> tables) {
        Deque<List<DataRow>> remaining = new ArrayDeque<>(tables);
        control.dataRows = request -> {
            requests.add(request);
            return remaining.remove();
        };
    }

    private String run(ShellCommand command, String... words) {
        return CommandRunner.print(CommandRunner.run(command, session, words));
    }

    private ServiceUpdate update() {
        return new ServiceUpdate(control, List::of, List.of(), CLOCK);
    }

    private ServiceCreate create() {
        return new ServiceCreate(control, List::of, List.of(), CLOCK);
    }

    @Test
    void printsRowsAndEachRemedyOnce() {
        DataRow.Builder logs = DATABASE.toBuilder()
                .setType(DataRow.Type.HOST_PATH)
                .setSource("/log\u001b[2J")
                .clearBackup()
                .setSeparate(true)
                .setDrain(Result.STARTS_EMPTY)
                .setRemedy("copy /log\n");
        IntStream.range(1, 100).forEach(i -> logs.addNodes("node" + i));
        givenTables(List.of(List.of(
                DATABASE,
                DATABASE.toBuilder().setService("job").clearNodes().build(),
                logs.build(),
                DataRow.newBuilder()
                        .setService("web")
                        .setSource("nfs")
                        .setShared(true)
                        .build())));

        assertThat(run(new VolumeDataCommand(control), "--stack", "shop")).isEqualTo("""
                SERVICE  SOURCE    NODE                  BACKUP       UPDATE      DRAIN         NODE FAILURE
                web      db        host1                 yes (swarm)  keeps data  moves         waits
                job      db        not chosen yet        yes (swarm)  keeps data  moves         waits
                web      /log?[2J  100 nodes (separate)  no           keeps data  starts empty  waits
                web      nfs       shared                no           keeps data  keeps data    keeps data

                db: restore it
                /log?[2J: copy /log?""");
        assertThat(requests).extracting(ListDataRowsRequest::getStack).containsExactly("shop");
    }

    @Test
    void jsonHasNoLinesBelowTheTable() {
        givenTables(List.of(List.of(DATABASE)));

        assertThat(CommandRunner.run(new VolumeDataCommand(control), session, "--format", "json", "web"))
                .isInstanceOf(Outcome.Table.class);
        assertThat(requests.get(0).getServicesList()).containsExactly("web");
    }

    @Test
    void refusesStackWithServices() {
        assertThatThrownBy(() -> run(new VolumeDataCommand(control), "--stack", "shop", "web"))
                .hasMessageContaining("--stack cannot be combined");
    }

    @Test
    void createPrintsAllRowsWithOneCall() {
        givenTables(List.of(List.of(DATABASE)));

        run(create(), "-d", "--name", "new", "postgres");

        assertThat(session.stderr()).endsWith(TABLE);
    }

    @Test
    void updatePrintsOnlyChangedRows() {
        DataRow other = DATABASE.toBuilder().setSource("other").build();
        givenTables(List.of(
                List.of(DATABASE.toBuilder().setDrain(Result.BLOCKS).build(), other),
                List.of(DATABASE, other.toBuilder().setNodes(0, "host2").build())));

        run(update(), "-d", "--force", "web");

        assertThat(session.stderr()).isEqualTo(TABLE);
    }

    @Test
    void scalePrintsChangedRows() {
        givenTables(List.of(List.of(DATABASE.toBuilder().setSeparate(true).build()), List.of(DATABASE)));

        run(new ServiceScale(control, CLOCK), "-d", "web=1");

        assertThat(session.stderr()).isEqualTo(TABLE);
    }

    @Test
    void printsRowsAfterFailedWait() {
        givenTables(List.of(List.of(), List.of(DATABASE)));
        control.changes = id -> {
            assertThat(requests).as("the calls before the wait").hasSize(1);
            throw SkepException.state(ErrorCodes.NO_LEADER, "the wait has failed", "");
        };

        assertThatThrownBy(() -> run(update(), "--force", "web")).hasMessageContaining("the wait has failed");
        assertThat(session.stderr()).endsWith(TABLE);
    }

    @Test
    void quietDeploysDoNotReadTheTable() {
        givenTables(List.of());

        run(create(), "-d", "-q", "--name", "new", "postgres");
        run(update(), "-d", "-q", "--force", "web");
        run(new ServiceScale(control, CLOCK), "-d", "-q", "web=2");

        assertThat(requests).isEmpty();
    }

    @Test
    void deploySucceedsWithAWarningWithoutTheTable() {
        control.dataRows = request -> {
            requests.add(request);
            throw SkepException.state(ErrorCodes.NO_LEADER, "leader does not support this request", "");
        };

        assertThat(run(update(), "-d", "--force", "web")).isEqualTo("web");
        assertThat(session.stderr()).startsWith("warning: cannot check what happens to the data: leader does not");
        assertThat(requests).hasSize(2);
    }

    @Test
    void explainShowsTheRows() {
        givenTables(List.of(List.of(DATABASE)));

        assertThat(run(new ServiceExplain(control), "web"))
                .endsWith("uses volume db (node: host1, backup: yes (swarm), update: keeps data, drain: moves,"
                        + " node failure: waits)");
    }
}
