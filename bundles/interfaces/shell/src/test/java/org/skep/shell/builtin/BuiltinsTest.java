package org.skep.shell.builtin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.skep.shell.command.CommandEntry;
import org.skep.shell.command.CommandModel;

class BuiltinsTest {

    private final CommandEntry echo = Builtins.all().stream()
            .filter(entry -> entry.name().equals("echo"))
            .findFirst()
            .orElseThrow();

    @Test
    void reusedEchoKeepsNoText() {
        CommandModel used = echo.withModel(model -> {
            model.line().parseArgs("-n", "password");
            return model;
        });

        assertThat(((EchoBuiltin) used.command()).text()).isEqualTo("\n");
        assertThat(used.line().getParseResult().originalArgs()).isEmpty();
        assertThat(used.spec().positionalParameters().get(0).originalStringValues())
                .isEmpty();
        try (CommandEntry.Lease next = echo.open();
                CommandEntry.Lease concurrent = echo.open()) {
            assertThat(next.model()).isSameAs(used);
            assertThat(concurrent.model()).isNotSameAs(used);
        }
    }
}
