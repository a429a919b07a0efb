package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.RUNNING_ENGINE;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.skep.api.testing.Requires;

/** The text of a failing specification must stay out of the bug report, the daemon's log and notifications. */
@LongTest
@Timeout(600)
@Requires(RUNNING_ENGINE)
class MarkerIT {

    private static final Pattern LISTED_FIELDS = Pattern.compile(".*\\.(annotations\\.name|image|schedule)");
    private static final ComponentJar PLANT = new ComponentJar(
            "org.example.plant",
            1,
            "com.google.protobuf,io.grpc,org.skep.api,org.skep.api.command,org.skep.control,"
                    + "org.skep.protocol,org.skep.protocol.control,org.skep.protocol.revision,picocli",
            PlantMarkersCommand.class,
            """
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Plant" init="1">
              <property name="skep.command.name" value="plant"/>
              <service scope="prototype"><provide interface="org.skep.api.command.ShellCommand"/></service>
              <reference name="control" interface="org.skep.control.Control" parameter="0"/>
              <implementation class="org.skep.itests.PlantMarkersCommand"/>
            </scr:component>
            """);

    private final List<String> notifications = new CopyOnWriteArrayList<>();
    private HttpServer receiver;

    @BeforeEach
    void startReceiver() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        receiver.createContext("/", exchange -> {
            notifications.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
    }

    @AfterEach
    void stopReceiver() {
        receiver.stop(0);
    }

    @Test
    void onlyListedFieldsAppear() {
        // Both nodes wait for their alerts at the same time.
        try (SkepNode docker = node("docker");
                SkepNode process = node("process")) {
            List<String> planted = plant(docker);
            plant(process);
            assertThat(planted.stream().filter(line -> line.endsWith(" true"))).hasSizeGreaterThan(100);
            await().atMost(Duration.ofMinutes(5))
                    .pollInterval(Duration.ofSeconds(5))
                    .until(() -> hasNotified(docker) && hasNotified(process));

            String errors =
                    docker.skep("node ps --no-trunc --format {{.Error}}").expectSuccess();
            assertThat(fieldsIn(errors, planted))
                    .contains(
                            "ServiceSpec.task.container.env",
                            "ServiceSpec.task.container.command",
                            "ServiceSpec.task.container.mounts.volume_options.driver_config.options.value");
            String recorded = report(docker) + report(process) + notifications;
            assertThat(recorded).contains("unhealthy; see").doesNotContain("hunter2");
            assertThat(fieldsIn(recorded, planted)).isNotEmpty().allMatch(LISTED_FIELDS.asMatchPredicate());
        }
    }

    private static SkepNode node(String runtime) {
        return new SkepNode(
                Distribution.workDirectory("markers-" + runtime).resolve("state"),
                "--runtime",
                runtime,
                "--log-level",
                "debug");
    }

    private List<String> plant(SkepNode node) {
        node.start();
        node.init();
        node.skep("bundle", "install", PLANT.write(node.stateDir().resolveSibling("plant.jar")))
                .expectSuccess();
        node.skep("notifier create ops --type webhook --url http://127.0.0.1:"
                        + receiver.getAddress().getPort())
                .expectSuccess();
        node.skep("echo hunter2 | secret create planted - && echo hunter2 | config create planted -"
                        + " && network create -d bridge planted")
                .expectSuccess();
        return node.skep("plant").expectSuccess().lines().toList();
    }

    private static boolean hasNotified(SkepNode node) {
        String states = node.skep("alert ls --format {{.State}}").expectSuccess();
        return states.contains("Firing")
                && !states.contains("Pending")
                && node.skep("notifier ls --format {{.Queued}}")
                        .expectSuccess()
                        .strip()
                        .equals("0");
    }

    private static String report(SkepNode node) {
        String archive = node.stateDir().resolveSibling("report.tgz").toString();
        node.skep("doctor", "--archive", archive);
        return ProcessRunner.run(List.of("tar", "xzOf", archive)).expectSuccess() + node.log();
    }

    private static List<String> fieldsIn(String text, List<String> planted) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        return planted.stream()
                .map(line -> line.split(" "))
                .filter(words -> lowerCase.contains(words[0]))
                .map(words -> words[1])
                .toList();
    }
}
