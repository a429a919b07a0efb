package org.skep.alerts.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.alerts.channel.Channels;
import org.skep.alerts.channel.HttpSender;
import org.skep.alerts.channel.NtfyChannel;
import org.skep.alerts.monitor.AlertMetrics;
import org.skep.alerts.monitor.AlertSection;
import org.skep.alerts.state.Alert;
import org.skep.alerts.state.Notifier;
import org.skep.alerts.testing.Receiver;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.alert.Condition;
import org.skep.api.alert.Severity;
import org.skep.api.command.Candidates;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.api.command.ShellCommand;
import org.skep.api.command.Validatable;
import org.skep.api.monitor.DashboardSection;
import org.skep.api.monitor.Metric;
import org.skep.api.swarm.RestoreOptOut;
import org.skep.api.swarm.Swarm;
import org.skep.testkit.TestSwarm;
import picocli.CommandLine;

class CommandsTest {

    private final TestSwarm swarm = new TestSwarm();
    private final Receiver receiver = new Receiver();
    private final Channels channels = new Channels();
    private final List<String> input = new ArrayList<>();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    @BeforeEach
    void addChannel() {
        channels.addChannel(new NtfyChannel(new HttpSender()));
    }

    @AfterEach
    void close() {
        receiver.close();
        swarm.close();
    }

    private Outcome run(ShellCommand command, String... arguments) throws InterruptedException {
        Validatable.validateAll(new CommandLine(command, new CandidatesFactory())
                .parseArgs(arguments)
                .commandSpec());
        InvocationHandler handler = (proxy, method, values) -> handleSessionCall(method);
        Object session = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Session.class}, handler);
        return command.run((Session) session);
    }

    /** Creates the completion providers, which have no default constructors. */
    private final class CandidatesFactory implements CommandLine.IFactory {

        @Override
        public <K> K create(Class<K> type) throws Exception {
            if (type.equals(ChannelTypes.class)) {
                return type.cast(new ChannelTypes(channels));
            }
            return Candidates.class.isAssignableFrom(type)
                    ? type.getConstructor(Swarm.class).newInstance(swarm.swarm())
                    : CommandLine.defaultFactory().create(type);
        }
    }

    private Object handleSessionCall(Method method) {
        return switch (method.getName()) {
            case "user" -> "ann";
            case "err" -> new PrintStream(errors, true, StandardCharsets.UTF_8);
            case "secret" -> input.remove(0);
            default -> throw new UnsupportedOperationException(method.getName());
        };
    }

    private Outcome create(String name, String type, String url) throws InterruptedException {
        return run(new NotifierCreate(swarm.swarm(), channels), name, "--type", type, "--url", url);
    }

    /** Returns every column of each row, including the hidden columns. */
    private static <T> List<String> rows(Outcome.Table<T> table) {
        List<String> lines = new ArrayList<>();
        for (T row : table.rows()) {
            lines.add(table.columns().stream()
                    .map(column -> Objects.toString(column.value().apply(row)))
                    .collect(Collectors.joining("|")));
        }
        return lines;
    }

    private List<String> list(ShellCommand command) throws InterruptedException {
        return rows((Outcome.Table<?>) run(command));
    }

    private static List<String> errorCodes(Outcome outcome) {
        List<SkepException> failures = ((Outcome.Several) outcome).failures();
        return failures.stream().map(SkepException::code).toList();
    }

    @Test
    void createsTestsAndRemovesNotifier() throws Exception {
        input.addAll(List.of(receiver.url().reveal(), "tk_1"));
        run(new NotifierCreate(swarm.swarm(), channels), "ops", "--type=ntfy", "--url", "-", "--key", "-");
        assertThat(list(new NotifierLs(swarm.swarm()))).containsExactly("ops|ntfy||Ready|0|");

        run(new NotifierTestCommand(swarm.swarm(), channels), "ops");
        assertThat(receiver.requests()).hasSize(1);
        assertThat(receiver.requests().get(0).header("Authorization")).isEqualTo("Bearer tk_1");

        Outcome removed = run(new NotifierRm(swarm.swarm()), "missing", "ops");
        assertThat(errorCodes(removed)).containsExactly(ErrorCodes.NOT_FOUND);
        assertThat(list(new NotifierLs(swarm.swarm()))).isEmpty();
    }

    @Test
    void updateKeepsTheOtherCredentialAndEnablesTheNotifier() throws Exception {
        create("ops", "ntfy", receiver.url().reveal());
        Notifier before = Notifier.named(swarm.view(), "ops");
        swarm.swarm().update(tx -> tx.put(Notifier.TYPE, "ops", before.disabled("HTTP status 403")));

        run(new NotifierUpdate(swarm.swarm(), channels), "ops", "--key", "tk_2");
        run(new NotifierTestCommand(swarm.swarm(), channels), "ops");

        assertThat(receiver.requests().get(0).header("Authorization")).isEqualTo("Bearer tk_2");
        assertThat(list(new NotifierLs(swarm.swarm()))).containsExactly("ops|ntfy||Ready|0|");
        assertThat(Notifier.named(swarm.view(), "ops").id()).isEqualTo(before.id());
    }

    @Test
    void repeatsCreationAndRemoval() throws Exception {
        for (String topic : List.of("first", "first", "second")) {
            run(
                    new NotifierCreate(swarm.swarm(), channels),
                    "--if-not-exists",
                    "ops",
                    "--type=ntfy",
                    "--url=https://ntfy.test/" + topic);
        }
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .hasLineCount(1)
                .contains("differs in: --url (")
                .doesNotContain("first", "second");
        assertThat(Notifier.named(swarm.view(), "ops").url().reveal()).endsWith("first");

        assertThat(errorCodes(run(new NotifierRm(swarm.swarm()), "--if-exists", "missing", "ops")))
                .isEmpty();
        assertThat(list(new NotifierLs(swarm.swarm()))).isEmpty();
        assertThat(errorCodes(run(new AlertUnsilence(swarm.swarm()), "--if-exists", "a/b")))
                .isEmpty();
    }

    @Test
    void removingNotifierKeepsRestoreFromRecreatingIt() throws Exception {
        create("ops", "ntfy", receiver.url().reveal());

        run(new NotifierRm(swarm.swarm()), "ops");

        assertThat(swarm.view().resources(RestoreOptOut.TYPE)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 403})
    void reportsFailedTestMessage(int status) throws Exception {
        create("ops", "ntfy", receiver.url().reveal());
        receiver.respond(status, Map.of());

        assertThatThrownBy(() -> run(new NotifierTestCommand(swarm.swarm(), channels), "ops"))
                .hasMessage("cannot send a test message to notifier ops: the receiver responded with HTTP status "
                        + status);
    }

    @Test
    void rejectsInvalidNotifiers() throws Exception {
        String url = receiver.url().reveal();
        create("ops", "ntfy", url);

        assertThatThrownBy(() -> create("ops", "ntfy", url)).hasMessageContaining("the name is in use");
        assertThatThrownBy(() -> create("a b", "ntfy", url)).hasMessageContaining("invalid notifier name");
        assertThatThrownBy(() -> create("dev", "fax", url)).hasMessageContaining("unknown notifier type 'fax'");
        assertThatThrownBy(() -> create("dev", "ntfy", "topic")).hasMessageContaining("invalid URL");
        assertThat(Notifier.all(swarm.view())).hasSize(1);
    }

    @Test
    void silencesAlertWithActionOfPanel() throws Exception {
        Condition down = new Condition("node-down", "n1", Optional.empty(), Severity.CRITICAL, "Down", Duration.ZERO);
        Alert alert = new Alert("swarm", down, Instant.EPOCH, Instant.EPOCH, true, Optional.empty(), List.of());
        swarm.swarm().update(tx -> tx.put(Alert.TYPE, alert.name(), alert));
        AlertSection section = new AlertSection(swarm.swarm());
        DashboardSection.Row row =
                section.content(DashboardSection.Page.OWN, "").rows().get(0);
        List<String> command = row.actions().get(0).command();
        assertThat(command).startsWith("alert", "silence");

        run(new AlertSilence(swarm.swarm()), command.subList(2, command.size()).toArray(String[]::new));
        assertThat(list(new AlertLs(swarm.swarm())))
                .containsExactly("node-down/n1|Silenced|critical|1970-01-01T00:00:00Z||Down");
        assertThat(list(new AlertSilences(swarm.swarm())).get(0)).matches("node-down/n1\\|2030-01-01T02:.*\\|ann\\|");
        assertThat(section.content(DashboardSection.Page.OVERVIEW, "").problem())
                .as("a silenced alert is still a problem")
                .isEqualTo("1 alert is silenced");
        Metric metric = new AlertMetrics(swarm.swarm()).metrics().get(0);
        assertThat(metric.name()).isEqualTo("alert_firing");
        assertThat(metric.labels()).containsEntry("subject", "n1");

        run(new AlertUnsilence(swarm.swarm()), "node-down/n1");
        assertThat(list(new AlertLs(swarm.swarm())).get(0)).contains("|Firing|");
    }

    @Test
    void resolvingAlertIsNoProblem() throws Exception {
        Condition down = new Condition("node-down", "n1", Optional.empty(), Severity.CRITICAL, "Down", Duration.ZERO);
        Alert alert =
                new Alert("swarm", down, Instant.EPOCH, Instant.EPOCH, true, Optional.of(Instant.EPOCH), List.of());
        swarm.swarm().update(tx -> tx.put(Alert.TYPE, alert.name(), alert));

        DashboardSection.Content content = new AlertSection(swarm.swarm()).content(DashboardSection.Page.OVERVIEW, "");

        assertThat(content.rows().get(0).cells().get(1).text()).isEqualTo("Resolving");
        assertThat(content.problem()).isEmpty();
    }

    @Test
    void rejectsInvalidSilences() throws Exception {
        assertThat(errorCodes(run(new AlertSilence(swarm.swarm()), "node-down", "a/\nb")))
                .containsExactly("INVALID_ARGUMENT", "INVALID_ARGUMENT");
        assertThatThrownBy(() -> run(new AlertSilence(swarm.swarm()), "--for", "0s", "*"))
                .hasMessage("invalid --for: 0s");
        assertThat(errorCodes(run(new AlertUnsilence(swarm.swarm()), "*"))).containsExactly(ErrorCodes.NOT_FOUND);
    }
}
