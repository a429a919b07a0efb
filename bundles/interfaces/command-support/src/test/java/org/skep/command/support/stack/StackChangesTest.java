package org.skep.command.support.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.skep.control.testing.FakeSession;
import org.skep.control.testing.Fakes;
import org.skep.protocol.GlobalService;
import org.skep.protocol.stack.StackChange;

class StackChangesTest {

    @Test
    void warnsOnlyIfTheModeChanges() {
        FakeSession session = new FakeSession();
        StackChange.Builder change = StackChange.newBuilder()
                .setAction(StackChange.Action.UPDATE)
                .setName("web")
                .setBefore(Fakes.spec("web", 1))
                .setAfter(Fakes.spec("web", 2));

        StackChanges.printWarnings(List.of(change.build()), session);
        assertThat(session.stderr()).isEmpty();

        change.getAfterBuilder().setGlobal(GlobalService.getDefaultInstance());
        StackChanges.printWarnings(List.of(change.build()), session);
        assertThat(session.stderr()).contains("service web", "loses its revision history");
    }
}
