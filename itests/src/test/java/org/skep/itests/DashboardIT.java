package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.skep.api.testing.Requirement.CHROMIUM;
import static org.skep.api.testing.Requirement.SSH;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.skep.api.testing.FreePort;
import org.skep.api.testing.Requires;

/** Tests the dashboard in a real browser against a single-node swarm. */
@Requires({CHROMIUM, SSH})
class DashboardIT {

    private static final String MARKUP = "<img src=x onerror=document.title=1>";

    private static SkepNode node;
    private static HeadlessBrowser browser;

    @BeforeAll
    static void start() throws Exception {
        Path home = Distribution.workDirectory("dashboard");
        node = new SkepNode(home.resolve("state"), "--runtime", "process", "--ui-addr", "127.0.0.1:0");
        node.start();
        node.init();
        node.skep("plugin set alerts resolve-delay=0s").expectSuccess();
        // Without a notifier, a slow poll delays the next poll by a thousand times its duration. This notifier gets no
        // messages.
        node.skep("notifier create idle --type webhook --stack none --url http://127.0.0.1:9/")
                .expectSuccess();
        node.skep("service create --detach --name lost --constraint node.labels.zone==moon x sleep 60")
                .expectSuccess();
        String logScript = "while :; do echo '" + MARKUP + "'; sleep 1; done";
        node.skep("service", "create", "--detach", "--name", "web", "x", "sh", "-c", logScript)
                .expectSuccess();
        browser = new HeadlessBrowser(home.resolve("browser"));
        browser.retryUntilText(
                "admin", () -> browser.open(node.skep("ui").expectSuccess().strip()));
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (node != null) {
            node.close();
        }
    }

    @AfterEach
    void assertNoBrowserErrors() {
        assertThat(browser.errors()).isEmpty();
    }

    private static void navigate(String path) {
        browser.open(browser.evaluate("location.origin") + path);
    }

    @Test
    void overviewExplainsProblemsAndUpdatesLive() {
        navigate("/");
        browser.awaitText("1 manager, no fault tolerance", "The swarm has 1 problem", "lost.1: cannot be scheduled");

        node.skep("service", "update", "--detach", "--constraint-rm", "node.labels.zone==moon", "lost")
                .expectSuccess();

        browser.awaitText("The swarm is healthy");

        node.skep("service create --detach --name report --on-demand --restart-condition none x false")
                .expectSuccess();
        node.skep("service run report").expectSuccess();
        browser.awaitText("1 alert is firing", "job-failed/report");
        browser.click("Jobs");
        browser.awaitText("Run now", " ago");
        node.skep("service rm report").expectSuccess();
    }

    @Test
    void overviewShowsAFailedUpdateOnceWithTheRunningTaskAndItsAddress() {
        int port = FreePort.next();
        node.skep("service create --name site --update-monitor 1s --publish " + port + ":80 x sleep 1000")
                .expectSuccess();
        try {
            node.skep(
                            "service update --update-order start-first --health-cmd false --health-interval 1s --health-retries 1 site")
                    .expect(1);
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(node.skep("overview").out()).containsPattern("site +1/1 +stuck"));

            navigate("/");
            browser.awaitText("Alert update-paused/site");
            assertThat(browser.text()).containsOnlyOnce("update-paused/site");
            browser.awaitElement("a[href$=\":" + port + "/\"]");
        } finally {
            node.skep("service rm site").expectSuccess();
        }
    }

    @Test
    void backupsPageShowsWhatWouldBeLost() {
        navigate("/pages/backups");
        browser.awaitText("state, images and plug-ins", "Everything", "swarm backup --target");
    }

    @Test
    void stackPageShowsHistoryAndRollsBackWithPreview(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("compose.yml");
        for (String version : List.of("one", "two")) {
            Files.writeString(
                    file,
                    "services: {app: {image: 'app:" + version
                            + "', command: sleep 60, network_mode: host, deploy: {replicas: 0}}}");
            node.skep("stack deploy --resolve-image never -c " + file + " shop").expectSuccess();
        }
        node.skep("volume create --label com.docker.stack.namespace=shop shop_data")
                .expectSuccess();
        browser.retryUntilText("app:one -> app:two", () -> navigate("/stacks/shop"));
        browser.awaitText("shop_data", "Succeeded");
        browser.retryUntilText("app:two -> app:one", () -> browser.click("Roll back to this revision"));
        node.skep("service update -d --no-resolve-image --image app:hotfix shop_app")
                .expectSuccess();
        browser.retryUntilText("undoes a later update", () -> {
            navigate("/stacks/shop");
            browser.click("Roll back to this revision");
        });
        browser.retryUntilText("rolled back to 1", () -> {
            navigate("/stacks/shop");
            browser.click("Roll back to this revision");
            browser.evaluate(browser.awaitElement("dialog button.main") + ".click()");
        });
        node.skep("stack rm shop").expectSuccess();
    }

    @Test
    void servicePageHasChartsWithDeploys() {
        navigate("/services/web");
        browser.awaitText("Resource usage", "Memory", "Revision 1");
        browser.awaitElement(".chart canvas");
    }

    @Test
    void rendersUserDataAsText() {
        String self = node.skep("node", "ls", "--format", "{{.Hostname}}")
                .expectSuccess()
                .strip();
        node.skep("node", "update", "--label-add", "x=" + MARKUP, self).expectSuccess();

        navigate("/nodes/" + self);
        browser.awaitText("x=" + MARKUP);
        navigate("/services/web/logs");
        browser.awaitText(MARKUP);
        navigate("/services/" + "%3Cimg%20src=x%20onerror=document.title=1%3E");
        browser.awaitText("No such service: “" + MARKUP);
        navigate("/services/" + "%3Cimg%20src=x%20onerror=document.title=1%3E/logs");
        browser.awaitText("This service does not exist");

        assertThat(browser.evaluate("document.title")).endsWith("Skep");
    }

    @Test
    void scalesServiceAndShowsChangeInHistory() {
        browser.retryUntilText("3/3", () -> {
            navigate("/services/web");
            browser.click("Scale");
            browser.focus("dialog input");
            browser.type("3\n");
        });

        browser.retryUntilText("replicas 1 -> 3", () -> {
            navigate("/services/web");
            browser.click("History");
        });
    }

    @Test
    void allTabsAreVisibleOnAPhone() {
        browser.setWidth(390);
        try {
            navigate("/");
            browser.awaitText("Backups");

            String tabs = "[...document.querySelectorAll('#top nav a')]";
            assertThat(browser.evaluate(tabs + ".map(tab => tab.textContent).join()"))
                    .startsWith("Services,Stacks,Nodes,");
            assertThat(browser.evaluate(tabs + ".filter(tab => tab.getBoundingClientRect().left < 0"
                            + " || tab.getBoundingClientRect().right > 390).map(tab => tab.textContent).join()"))
                    .isEmpty();
        } finally {
            browser.setWidth(0);
        }
    }

    @Test
    void promotesAndDemotesNode() throws Exception {
        Path state = Distribution.workDirectory("dashboard").resolve("state");
        try (SkepNode worker = new SkepNode(state, "--runtime", "process", "--hostname", "second")) {
            worker.start();
            String token =
                    node.skep("swarm join-token -q worker").expectSuccess().strip();
            String manager = node.skep("node inspect -f {{.ManagerStatus.Addr}} self")
                    .expectSuccess()
                    .strip();
            // The node is drained, so that it takes no task of the other tests.
            worker.skep("swarm join --availability drain --listen-addr 127.0.0.1:" + FreePort.next() + " --token "
                            + token + " " + manager)
                    .expectSuccess();

            changeRole("Promote", "Demote");
            awaitManager(worker, true);
            changeRole("Demote", "Promote");
            awaitManager(worker, false);
        } finally {
            node.skep("node rm --force second");
        }
    }

    private static void changeRole(String button, String nextButton) {
        browser.retryUntilText(nextButton, () -> {
            navigate("/nodes/second");
            browser.awaitText("Availability");
            if (!browser.text().contains(nextButton)) {
                browser.click(button);
                browser.evaluate(browser.awaitElement("dialog button.main") + ".click()");
            }
        });
    }

    private static void awaitManager(SkepNode other, boolean expected) {
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(
                        other.skep("info -f {{.Swarm.ControlAvailable}}").out().strip())
                .isEqualTo(Boolean.toString(expected)));
    }

    @Test
    void consoleRunsInTask() {
        browser.retryUntilText("42 in web.", () -> {
            navigate("/services/web");
            browser.click("Console");
            browser.focus(".xterm textarea");
            browser.type("echo $((6 * 7)) in $SKEP_TASK_NAME\n");
        });
    }

    @Test
    void viewerSeesNoActionsAndCannotRunThem() throws Exception {
        Path key = node.stateDir().resolve("ssh/client_key");
        node.skep("user", "add", "bob", "--role", "viewer", "--key", key + ".pub")
                .expectSuccess();
        try (HeadlessBrowser other = new HeadlessBrowser(Distribution.workDirectory("viewer"))) {
            other.retryUntilText(
                    "viewer",
                    () -> other.open(
                            node.sshAs("bob", key, "", "ui").expectSuccess().strip()));
            other.click("Services");
            other.click("web");
            other.awaitText("web.1", "Running");
            assertThat(other.text()).doesNotContain("Scale", "Restart", "Console");

            String response = other.evaluate(
                    "fetch(localStorage.getItem('skep.place') + '/run', { method: 'POST', headers: { 'Skep-Page': '1' },"
                            + " body: 'service\\0scale\\0web=9' }).then(answer => answer.text())");

            assertThat(response).contains("needs the role operator (bob is viewer)");
        }
    }
}
