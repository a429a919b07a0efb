package org.skep.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.skep.api.swarm.ResourceType;

/** Tests the transactions of a plug-in while the state exceeds the managers' capacity. */
class FullManagersTest {

    public record Note(String text) {}

    private static final ResourceType<Note> NOTES = ResourceType.of("note", Note.class);
    private static final String EXCEEDED = "does not fit in the managers' memory";

    private final TestSwarm swarm = new TestSwarm();
    private String serviceId;

    @BeforeEach
    void fillManagers() {
        serviceId = swarm.deploy(TestService.replicated("web", 1));
        swarm.setManagerHeap((48L << 20) + 4096);
    }

    @AfterEach
    void close() {
        swarm.close();
    }

    private void putNotes(int from, int to, String text) throws InterruptedException {
        swarm.swarm().update(tx -> {
            for (int i = from; i < to; i++) {
                tx.put(NOTES, "note" + i, new Note(text));
            }
        });
    }

    @Test
    void reserveLimitsNumberOfResources() throws Exception {
        putNotes(0, 1_000, "a");

        assertThatThrownBy(() -> putNotes(1_000, 1_001, "a")).hasMessageContaining(EXCEEDED);
        assertThat(swarm.view().resources(NOTES)).hasSize(1_000);
    }

    @Test
    void reserveLimitsSizeOfResources() throws Exception {
        String text = "a".repeat(200_000);
        putNotes(0, 5, text);

        assertThatThrownBy(() -> putNotes(5, 6, text)).hasMessageContaining(EXCEEDED);
    }

    @Test
    void reserveDoesNotApplyToServices() {
        assertThatThrownBy(() -> swarm.swarm().update(tx -> tx.setLabel(serviceId, "team", Optional.of("shop"))))
                .hasMessageContaining(EXCEEDED);
    }
}
