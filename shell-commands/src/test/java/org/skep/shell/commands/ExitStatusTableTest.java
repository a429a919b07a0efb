package org.skep.shell.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.lang.reflect.Constructor;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.Arguments;
import org.skep.api.command.ShellCommand;
import org.skep.control.plugin.ServiceOptions;
import org.skep.protocol.LogMessage;
import org.skep.shell.commands.config.ConfigUpdate;
import org.skep.shell.commands.secret.SecretUpdate;
import org.skep.shell.commands.service.ServiceCreate;
import org.skep.shell.commands.service.ServiceRollback;
import org.skep.shell.commands.service.ServiceScale;
import org.skep.shell.commands.service.ServiceUpdate;
import org.skep.shell.commands.service.ServiceWait;
import org.skep.shell.commands.stack.StackDeploy;
import org.skep.shell.commands.stack.StackRollback;
import org.skep.shell.commands.testing.ExitStatusTable;
import org.skep.shell.commands.testing.FakeFeatures;

@Tag("slow")
class ExitStatusTableTest extends ExitStatusTable {

    static Stream<Arguments> table() {
        return rows(command -> !command.isCompose());
    }

    @Override
    protected ShellCommand newCommand(Command command, InstantSource clock) throws ReflectiveOperationException {
        ServiceOptions options = List::of;
        return switch (command) {
            case SERVICE_CREATE -> create(ServiceCreate.class, control, options, List.of(), clock);
            case SERVICE_UPDATE -> create(ServiceUpdate.class, control, options, List.of(), clock);
            case STACK_DEPLOY -> create(StackDeploy.class, control, options, new FakeFeatures(), List.of(), clock);
            case SERVICE_SCALE -> create(ServiceScale.class, control, clock);
            case SERVICE_ROLLBACK -> create(ServiceRollback.class, control, clock);
            case SERVICE_WAIT -> create(ServiceWait.class, control, clock);
            case SECRET_UPDATE -> create(SecretUpdate.class, control, clock);
            case CONFIG_UPDATE -> create(ConfigUpdate.class, control, clock);
            case STACK_ROLLBACK -> create(StackRollback.class, control, clock);
            default -> throw new IllegalArgumentException(command.name());
        };
    }

    /** The constructors that take a clock are not public. */
    private static ShellCommand create(Class<? extends ShellCommand> type, Object... arguments)
            throws ReflectiveOperationException {
        Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                .filter(candidate -> List.of(candidate.getParameterTypes()).contains(InstantSource.class))
                .findFirst()
                .orElseThrow();
        constructor.setAccessible(true);
        return (ShellCommand) constructor.newInstance(arguments);
    }

    @Test
    void printsTheRootCauseWithItsLogAndThenTheServicesThatWait() throws Exception {
        Stream.of("Traceback:\n", "  no such table\n")
                .forEach(line -> control.logs.add(LogMessage.newBuilder()
                        .setData(ByteString.copyFromUtf8(line))
                        .build()));

        run(Command.STACK_DEPLOY, Subject.ONE_SHOT_DEPENDENCY, Behavior.EXITS_EARLY);

        assertThat(session.stderr().lines().dropWhile(line -> !line.startsWith("shop_db failed")))
                .containsExactly(
                        "shop_db failed: 0 of 1 tasks are running; shop_db.1: failed on node host1 at 2026-11-20T12:00:03Z:"
                                + " task: non-zero exit (3); not restarted: the restart condition is none",
                        "  Last log lines of task task1x0aaaaa:",
                        "  | Traceback:",
                        "  |   no such table",
                        "shop_app waits until shop_db has completed");
        assertThat(control.logSource).isEqualTo("task1x0aaaaaaaaaaaaaaaaaa");
    }
}
