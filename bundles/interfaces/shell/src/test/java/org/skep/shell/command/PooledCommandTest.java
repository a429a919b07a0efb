package org.skep.shell.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.ComponentServiceObjects;
import org.skep.api.SkepException;
import org.skep.api.command.Outcome;
import org.skep.api.command.Role;
import org.skep.api.command.Secret;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.shell.model.DynamicFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

class PooledCommandTest {

    private final FakeServiceObjects services = new FakeServiceObjects(Run::new);
    private final PooledCommand run = services.named("run");

    @Test
    void reusesInstance() {
        Run first = parse("--env", "A=1", "-e", "B=2", "--replicas", "3", "--detach", "--label", "x", "image", "arg");
        assertThat(first.parsedValues()).isEqualTo("[A=1, B=2] 3 true [x] image [arg]");

        Run second = parse("other");

        assertThat(second).isSameAs(first);
        assertThat(second.parsedValues()).isEqualTo("[] 1 false [none] other []");
        assertThat(parse("-e", "C=3", "third").parsedValues()).isEqualTo("[C=3] 1 false [none] third []");
    }

    @Test
    void resetsInstanceAfterUsageError() {
        assertThatThrownBy(() -> parse("--env", "A=1", "--replicas", "many", "image"))
                .isInstanceOf(ParameterException.class);

        assertThat(parse("image").parsedValues()).isEqualTo("[] 1 false [none] image []");
        assertThat(services.created).hasSize(1);
    }

    @Test
    void usesSeparateInstancesConcurrently() {
        try (var one = run.open();
                var other = run.open()) {
            assertThat(one.command()).isNotSameAs(other.command());
        }
        assertThat(services.released).isEmpty();
    }

    @Test
    void discardsInstanceAfterRenderingHelp() {
        try (var lease = run.open()) {
            assertThat(lease.model().usage(80)).startsWith("Usage: run");
        }
        assertThat(services.released).isEqualTo(services.created).hasSize(1);
    }

    @Test
    void discardsInstanceThatAcceptsSecrets() {
        FakeServiceObjects secretive = new FakeServiceObjects(Login::new);
        try (var lease = secretive.named("login").open()) {
            lease.model().line().parseArgs("--password", "x");
        }
        assertThat(secretive.released).isEqualTo(secretive.created).hasSize(1);
    }

    @Test
    void replacesInstanceWithOutdatedFlags() {
        Run first = parse("image");
        first.currentFlags = false;

        Run second = parse("image");

        assertThat(second).isNotSameAs(first);
        assertThat(services.released).containsExactly(first);
    }

    @Test
    void releasesAllInstancesOnUnregister() {
        CommandEntry.Lease running = run.open();
        parse("idle");
        assertThat(services.created).hasSize(2);

        run.close();
        assertThat(services.released).hasSize(1).doesNotContain((ShellCommand) running.command());

        running.close();
        assertThat(services.released).containsExactlyInAnyOrderElementsOf(services.created);
    }

    @Test
    void reportsUnavailableCommand() {
        services.unregistered = true;
        assertThatThrownBy(run::open)
                .isInstanceOf(SkepException.class)
                .hasMessageContaining("'run' is not available at the moment");
    }

    private Run parse(String... arguments) {
        try (var lease = run.open()) {
            lease.model().line().parseArgs(arguments);
            return (Run) lease.command();
        }
    }

    /** Records the instances that are created and released. */
    private static final class FakeServiceObjects implements ComponentServiceObjects<ShellCommand> {

        private final Supplier<ShellCommand> factory;
        private final List<ShellCommand> created = new ArrayList<>();
        private final List<ShellCommand> released = new ArrayList<>();
        private boolean unregistered;

        FakeServiceObjects(Supplier<ShellCommand> factory) {
            this.factory = factory;
        }

        PooledCommand named(String name) {
            return new PooledCommand(List.of(name), Role.VIEWER, false, this, type -> List.of());
        }

        @Override
        public ShellCommand getService() {
            if (unregistered) {
                return null;
            }
            created.add(factory.get());
            return created.getLast();
        }

        @Override
        public void ungetService(ShellCommand service) {
            released.add(service);
        }

        @Override
        public ServiceReference<ShellCommand> getServiceReference() {
            throw new UnsupportedOperationException();
        }
    }

    static final class Labels {
        @Option(names = "--label")
        private List<String> labels = List.of("none");
    }

    @Command(description = "Run")
    static final class Run implements ShellCommand, DynamicFlags {
        private boolean currentFlags = true;

        @Option(names = {"-e", "--env"})
        private List<String> env = new ArrayList<>();

        @Option(names = "--replicas")
        private int replicas = 1;

        @Option(names = "--detach")
        private boolean detach;

        @Mixin
        private Labels labels = new Labels();

        @Parameters(index = "0")
        private String image;

        @Parameters(index = "1..*", arity = "0..*")
        private List<String> args = List.of();

        @Override
        public boolean hasCurrentFlags() {
            return currentFlags;
        }

        String parsedValues() {
            return env + " " + replicas + " " + detach + " " + labels.labels + " " + image + " " + args;
        }

        @Override
        public Outcome run(Session session) {
            return Outcome.text(parsedValues());
        }
    }

    @Command(description = "Log in")
    static final class Login implements ShellCommand {
        @Secret
        @Option(names = "--password")
        private String password;

        @Override
        public Outcome run(Session session) {
            return Outcome.done();
        }
    }
}
