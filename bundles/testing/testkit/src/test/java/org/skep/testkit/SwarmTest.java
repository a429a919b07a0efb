package org.skep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.swarm.Resource;
import org.skep.api.swarm.ResourceType;
import org.skep.api.swarm.ServiceInfo;
import org.skep.api.swarm.ServiceOption;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.Swarm;
import org.skep.api.swarm.SwarmTransaction;
import org.skep.api.swarm.SwarmView;
import org.skep.api.swarm.TaskInfo;
import org.skep.api.swarm.Topic;
import org.skep.api.swarm.Watch;

/** Tests the contract of {@link Swarm} on the real committer and store. */
class SwarmTest {

    public record Note(String text) {}

    private static final ResourceType<Note> NOTES = ResourceType.of("note", Note.class);
    private static final ServiceOption AUTO = ServiceOption.toggle("auto", "");

    private final TestSwarm kit = new TestSwarm();
    private final Swarm swarm = kit.swarm();

    @AfterEach
    void close() {
        kit.close();
    }

    private void put(String name, String text) {
        try {
            swarm.update(tx -> tx.put(NOTES, name, new Note(text)));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private void assertFails(String code, Consumer<SwarmTransaction> change) {
        assertThatThrownBy(() -> swarm.update(change))
                .isInstanceOfSatisfying(
                        SkepException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private ServiceInfo service(String name) {
        return kit.view().service(name).orElseThrow();
    }

    @Test
    void transactionReadsItsOwnChanges() throws Exception {
        put("a", "old");
        put("c", "kept");

        List<Resource<Note>> seen = swarm.compute(tx -> {
            tx.delete(NOTES, "a");
            tx.put(NOTES, "b/1", new Note("new"));
            return tx.resources(NOTES);
        });

        assertThat(seen).extracting(Resource::name).containsExactly("b/1", "c");
        assertThat(seen.get(0).version()).isZero();
        assertThat(swarm.view().resources(NOTES)).extracting(Resource::name).containsExactly("b/1", "c");
    }

    @Test
    void unchangedValueKeepsItsVersion() {
        put("a", "same");
        List<Resource<Note>> before = kit.view().resources(NOTES);
        put("a", "same");

        assertThat(kit.view().resources(NOTES)).isEqualTo(before);
    }

    @Test
    void repeatsTheFunctionIfAReadResourceWasCreated() throws Exception {
        swarm.update(tx -> {
            String text = tx.get(NOTES, "source").map(Note::text).orElse("missing");
            put("source", "present");
            tx.put(NOTES, "copy", new Note(text));
        });

        assertThat(kit.view().get(NOTES, "copy")).contains(new Note("present"));
    }

    @Test
    void repeatsTheFunctionIfAServiceWithTheReadNameWasCreated() throws Exception {
        swarm.update(tx -> {
            boolean exists = tx.service("web").isPresent();
            if (!exists) {
                kit.deploy(TestService.replicated("web", 1));
            }
            tx.put(NOTES, "exists", new Note("" + exists));
        });

        assertThat(kit.view().get(NOTES, "exists")).contains(new Note("true"));
    }

    @Test
    void failsAfterRepeatedConflicts() {
        AtomicInteger calls = new AtomicInteger();
        assertFails(ErrorCodes.OUT_OF_SEQUENCE, tx -> {
            tx.put(NOTES, "a", new Note("mine"));
            put("a", "other " + calls.incrementAndGet());
        });

        assertThat(calls).hasValue(10);
    }

    @Test
    void doesNotRepeatAfterAnUnknownOutcome() {
        AtomicInteger calls = new AtomicInteger();
        kit.failNextCommit(true);
        assertFails(ErrorCodes.OUTCOME_UNKNOWN, tx -> tx.put(NOTES, "a", new Note("call " + calls.incrementAndGet())));
        kit.failNextCommit(false);
        assertFails(ErrorCodes.OUTCOME_UNKNOWN, tx -> tx.delete(NOTES, "a"));

        assertThat(kit.view().get(NOTES, "a")).contains(new Note("call 1"));
    }

    @Test
    void invalidChangeWritesNothing() {
        String id = kit.deploy(TestService.replicated("web", 1));

        assertFails("NOT_ON_DEMAND", tx -> {
            tx.put(NOTES, "a", new Note(""));
            tx.event("run", "web", Map.of());
            tx.startRun(id, "test");
        });
        assertFails("INVALID_NAME", tx -> tx.put(NOTES, "a\nb", new Note("")));
        assertFails("INVALID_LABEL", tx -> tx.setLabel(id, " ", Optional.of("x")));

        assertThat(kit.view().resources(NOTES)).isEmpty();
        assertThat(kit.events()).isEmpty();
    }

    @Test
    void enforcesTheQuota() throws Exception {
        assertFails("QUOTA_EXCEEDED", tx -> tx.put(NOTES, "large", new Note("x".repeat(256 << 10))));
        swarm.update(tx -> {
            for (int i = 0; i < 10_000; i++) {
                tx.put(NOTES, "n" + i, new Note(""));
            }
        });

        assertFails("QUOTA_EXCEEDED", tx -> tx.put(NOTES, "extra", new Note("")));
        swarm.update(tx -> {
            tx.put(NOTES, "extra", new Note(""));
            tx.delete(NOTES, "n0");
        });
        assertThat(kit.view().get(NOTES, "extra")).isPresent();
    }

    @Test
    void labelsAddARevisionAndScalingDoesNot() throws Exception {
        String id = kit.deploy(TestService.replicated("web", 1).reserveCpus(0.5));

        swarm.update(tx -> {
            tx.setLabel(id, AUTO.label(), Optional.of("true"));
            tx.scale(id, 3, AUTO);
        });
        kit.runTasks("web");

        assertThat(service("web").revision()).isEqualTo(2);
        assertThat(service("web").phase()).isEqualTo(ServiceInfo.Phase.CONVERGED);
        assertThat(kit.view().tasks(id)).hasSize(3).allMatch(task -> task.state() == TaskInfo.State.RUNNING);
    }

    @Test
    void oneTransactionStartsAndStopsRuns() throws Exception {
        String id = kit.deploy(TestService.job("report").label("skep.on-demand", "true"));

        List<Long> numbers = swarm.compute(tx -> {
            long first = tx.startRun(id, "test");
            tx.stopRun(id, first, true, "too\nslow");
            return List.of(first, tx.startRun(id, "test"));
        });

        assertThat(numbers).containsExactly(1L, 2L);
        assertThat(service("report").runs())
                .extracting(run -> run.number() + " " + run.state() + " " + run.reason())
                .containsExactly("2 RUNNING ", "1 FAILED too slow");
    }

    @Test
    void reportsEqualEventsAgain() throws Exception {
        swarm.update(tx -> tx.event("scale", "web", Map.of("to", "2")));
        swarm.update(tx -> tx.event("scale", "web", Map.of("to", "2")));

        assertThat(kit.events()).hasSize(2).containsOnly(new TestSwarm.Event("scale", "web", Map.of("to", "2")));
    }

    @Test
    void watchReportsOnlyItsTopicsUntilItIsClosed() throws Exception {
        Setting level = new Setting("level", "low", "", true);
        List<String> seen = new ArrayList<>();
        Watch watch = swarm.watch(Set.of(Topic.RESOURCES), view -> seen.add(view.setting(level)));
        kit.settle();

        kit.addNode("worker1");
        swarm.update(tx -> tx.event("test", "", Map.of()));
        kit.settle();
        kit.set(level, "high");
        watch.close();
        kit.set(level, "ignored");

        assertThat(seen).containsExactly("low", "high");
    }

    @Test
    void viewsReportTasksNodesAndManagers() throws Exception {
        String id = kit.deploy(TestService.replicated("web", 1));
        kit.runTasks("web");
        String task = kit.view().tasks(id).get(0).id();
        kit.setCpu(task, 0.5);
        kit.advance(Duration.ofSeconds(2));
        assertThat(swarm.usage(List.of(task)).get(task).cpuNanos()).isEqualTo(1_000_000_000L);

        kit.exitTask(task, 3);
        String worker = kit.addNode("alpha");
        kit.setNodeDown(worker, true);
        kit.setDiskUsed(worker, 95);
        kit.setManagers(3, 2);

        SwarmView view = swarm.view();
        assertThat(view.tasks(id))
                .filteredOn(info -> info.state() == TaskInfo.State.FAILED)
                .extracting(TaskInfo::id)
                .containsExactly(task);
        assertThat(view.nodes())
                .extracting(node -> node.hostname() + " " + node.manager() + " " + node.down() + " "
                        + node.diskUsedPercent().orElse(-1))
                .containsExactly("alpha false true 95", "manager1 true false -1");
        assertThat(view.managers().reachable()).isEqualTo(2);
        assertThat(view.managers().mayFail()).isZero();
    }
}
