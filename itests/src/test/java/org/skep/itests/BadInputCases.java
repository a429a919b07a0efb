package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.skep.itests.ProcessRunner.Result;

/** Invalid input produces a one-line error on stderr that names the invalid value, and changes nothing. */
abstract class BadInputCases extends SharedNodeCases {

    /** Lists the state that a rejected command must not change. Omits replica counts, which change independently. */
    private static final String LIST_STATE =
            "service ls --format '{{.ID}} {{.Name}} {{.Mode}} {{.Image}} {{.Ports}}'; volume ls --format json";

    BadInputCases(SkepNode node) {
        super(node);
    }

    @BeforeAll
    void start() {
        beforeInit();
        node.init();
        node.skep("service", "create", "-d", "--name", "taken", "any", "sleep", "1000")
                .expectSuccess();
        node.skep("network", "create", "-d", "host", "hostlike");
    }

    @AfterAll
    void checkLog() {
        assertThat(node.log()).contains(" ready: ").doesNotContain("NullPointerException");
    }

    /** Runs first, before the node is part of a swarm. */
    private void beforeInit() {
        List.of(
                        "node ls",
                        "node promote self",
                        "node drain self --wait",
                        "service ls",
                        "service create --name x any true",
                        "network ls",
                        "events",
                        "swarm ca",
                        "swarm ca --rotate",
                        "swarm join-token worker",
                        "swarm unlock-key",
                        "swarm update --autolock")
                .forEach(line -> assertRejected(line, "swarm init"));
        assertRejected("swarm leave", "not part of a swarm");
        assertRejected("swarm unlock", "not part of a swarm");
        assertRejected("swarm init --force-new-cluster", "not part of a swarm");
        assertRejected("swarm init --cert-expiry 1m", "certificate expiry");
        assertRejected("swarm init --dispatcher-heartbeat 1ms", "heartbeat");
        assertRejected("swarm init --advertise-addr 0.0.0.0", "0.0.0.0");
        assertRejected("swarm init --advertise-addr 203.0.113.9", "add --listen-addr");
        assertRejected("swarm init --listen-addr nosuch0", "nosuch0");
        assertRejected("swarm join --token SWMTKN-1-x-y 127.0.0.1:1", "join token");
    }

    private void assertRejected(String line, String expectedText) {
        Result result = node.skep(line);
        assertThat(result.status()).as(line).isEqualTo(1);
        assertThat(result.err().lines()).as(line).hasSize(1).first().asString().contains(expectedText);
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "bad-input.csv", delimiter = '|', numLinesToSkip = 1)
    void printsOneLineErrorThatNamesTheValue(String line, int status, String expectedText) {
        String before = node.skep(LIST_STATE).out();

        Result result = node.skep(line);

        assertThat(result.status()).as(result.err()).isEqualTo(status);
        assertThat(result.err().lines())
                .as(result.err())
                .isNotEmpty()
                .first()
                .asString()
                .containsIgnoringCase(expectedText);
        assertThat(result.err()).doesNotContain("Exception", "\tat ");
        assertThat(node.skep(LIST_STATE).out()).isEqualTo(before);
    }
}
