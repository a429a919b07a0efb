package org.skep.itests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.CHROMIUM;
import static org.skep.api.testing.Requirement.FAKETIME;
import static org.skep.api.testing.Requirement.HAPROXY;
import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.testing.Requires;
import org.skep.itests.ProcessRunner;
import org.skep.itests.cluster.support.BrowserWindow;
import org.skep.itests.cluster.support.HeadlessBrowser;
import org.skep.itests.cluster.support.SwarmFixture;
import org.skep.itests.hosts.VirtualHost;
import org.skep.itests.hosts.VirtualHosts;

/** Operates the dashboard in a real browser on the first host, and compares the page with the command line. */
@Requires({CHROMIUM, FAKETIME, HAPROXY})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DashboardIT {

    @RegisterExtension
    static final VirtualHosts hosts = VirtualHosts.of(3);

    private static final String MARKUP = "<img src=x onerror=document.title=1>";
    private static final String CREATE =
            "service create --no-resolve-image --quiet --update-monitor 100ms --constraint node.hostname==host1 --name ";
    private static final String LOCAL_URL = "http://127.0.0.1:8023";
    private static final String BADGE = ".title .state";

    private static VirtualHost manager;
    private static SwarmFixture swarm;
    private static Path key;
    private static HeadlessBrowser browser;
    private BrowserWindow page;

    @BeforeAll
    static void start() throws IOException {
        manager = hosts.get(1);
        // Only a daemon that starts with an offset follows a later change of its clock.
        manager.skepd().setClockOffset(Duration.ofSeconds(1));
        swarm = SwarmFixture.of(List.of(manager), List.of(hosts.get(2), hosts.get(3)));
        key = manager.home().resolve("ann");
        ProcessRunner.run(List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString()))
                .expectSuccess();
        skep("user add ann --role admin --key " + key + ".pub");
        skep("plugin set alerts resolve-delay=0s");
        // Without a notifier, a slow poll delays the next poll by a thousand times its duration. This notifier gets no
        // messages.
        skep("notifier create idle --type webhook --stack none --url http://127.0.0.1:9/");
        skep(CREATE + "web --publish 8080:80 web:v1 sh -c \"while :; do echo '" + MARKUP + "'; sleep 1; done\"");
        browser = new HeadlessBrowser(manager);
    }

    @AfterAll
    static void stop() throws IOException {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void signIn() {
        page = browser.newWindow();
        page.open(LOCAL_URL + "/#" + token("ann"));
        page.awaitText("ann admin");
    }

    @AfterEach
    void cleanUp() {
        page.close();
        if (hosts.all().stream().allMatch(VirtualHost::isOn)) {
            skep("service ls --format {{.Name}}")
                    .lines()
                    .filter(name -> !name.equals("web"))
                    .forEach(name -> skep("service rm " + name));
        }
        assertThat(browser.takeErrors()).isEmpty();
    }

    private static String skep(String line) {
        return manager.skep(line).expectSuccess().strip();
    }

    private static String token(String user) {
        String ssh =
                "ssh -p8022 -oIdentitiesOnly=yes -oStrictHostKeyChecking=no -oUserKnownHostsFile=/dev/null -i \"$0\" $1@127.0.0.1 ui";
        return manager.run("sh", "-c", ssh, key.toString(), user)
                .expectSuccess()
                .strip()
                .replaceFirst(".*#", "");
    }

    private static String replicas(String service) {
        return skep("service ls --format {{.Replicas}} --filter name=" + service);
    }

    private static String inspect(String service, String field) {
        return skep("service inspect --format '{{" + field + "}}' " + service);
    }

    /** Opens the dialog of an action, and confirms the action. */
    private void confirm(String button) {
        page.click(button);
        page.clickElement("dialog button.main");
    }

    @Test
    void overviewCountsEachProblemOnceAndUpdatesLive() throws IOException {
        skep("service create --detach --no-resolve-image --name lost --constraint node.labels.zone==moon x sleep 600");
        skep(CREATE + "site x sleep 600");
        manager.skep(
                        "service update --update-monitor 1s --update-order start-first --health-cmd false --health-interval 1s --health-retries 1 site")
                .expect(1);

        page.awaitText(
                "1 manager, no fault tolerance",
                "lost.1: cannot be scheduled",
                "Alert update-paused/site",
                "service rollback site");
        assertThat(page.text()).containsOnlyOnce("update-paused/site");
        page.awaitTextIn("h1", "The swarm has 2 problems");
        assertThat(page.text("h1")).doesNotContain("alert");
        assertThat(skep("overview")).startsWith("The swarm has 2 problems.").containsPattern("site +1/1 +stuck");
        page.saveScreenshots("problems");
        confirm("Silence for 2 hours");
        page.awaitTextIn(".problems", "Silenced");
        page.navigate("/services/site");
        page.awaitTextIn(BADGE, "Stuck");
        assertThat(page.text(".notice")).containsOnlyOnce("update paused");

        skep("service rm lost site");
        page.clickElement(".brand");
        page.awaitText("The swarm is healthy");
    }

    @Test
    void crashLoopIsAProblemWhileItsTaskRuns() throws IOException {
        Path attempts = manager.home().resolve("attempts");
        skep(CREATE + "flaky --detach --restart-delay 100ms x sh -c 'echo >>" + attempts + "; [ $(wc -l <" + attempts
                + ") -gt 3 ] && exec sleep 600; exit 1'");
        page.navigate("/services/flaky");
        eventually(
                "the fourth task runs",
                () -> attempts.toFile().length() == 4 && replicas("flaky").equals("1/1"));

        page.awaitTextIn("main", "Crash loop", "1/1", "running on node host1", "service logs flaky");
        assertThat(skep("overview")).contains("Service flaky is in a crash loop");
    }

    @Test
    void jobHasTheCountsOfTheCommandLine() {
        skep("service create --no-resolve-image --quiet --name report --on-demand x true");
        page.click("Jobs");
        confirm("Run now");
        eventually("the job has run", () -> replicas("report").contains("1/1 completed"));

        page.navigate("/services");
        page.awaitText("report Completed " + replicas("report"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void searchResultOpensTheServiceAndScaleReplacesTheNumber(boolean phone) {
        page.usePhone(phone);
        skep("volume create web_files");
        page.clickElement(".find");
        page.awaitElement("dialog.search");
        page.type("web");
        page.awaitTextIn("dialog", "web_files Volume");
        page.clickElement("dialog li a");
        page.awaitNoDialog();

        page.click("Scale");
        page.awaitTextIn("dialog", "Current revision");
        page.type("3\n");
        page.awaitTextIn(".properties", "3/3");
        assertThat(replicas("web")).isEqualTo("3/3");
        page.click("History");
        page.awaitText("replicas 1 -> 3");

        page.click("Restart");
        page.awaitElement("dialog");
        page.evaluate("history.back()");
        page.awaitNoDialog();
        skep("service scale web=1 && volume rm --force web_files");
    }

    @Test
    void updateParsesQuotesAndShowsErrorsAndNotices() throws IOException {
        skep(CREATE + "app x sleep 600");
        page.navigate("/services/app");
        page.click("Update");
        page.clickElement("input[name=flags]");
        page.type("--env-add \"GREETING=hello world\" --env-add NAME=\"ann");
        page.clickElement("dialog button.main");
        page.awaitTextIn("dialog", "a closing \" is missing");
        page.click("Cancel");

        page.click("Update");
        page.clickElement("input[name=flags]");
        page.type("--env-add \"GREETING=hello world\" --env-add NAME=\"ann\" --mount-add src=notes,dst=/n");
        page.clickElement("dialog button.main");
        page.awaitTextIn("dialog", "NODE FAILURE", "notes", "The command has succeeded");
        page.saveScreenshots("warning");
        assertThat(inspect("app", "json .Spec.TaskTemplate.ContainerSpec.Env"))
                .isEqualTo("[\"GREETING=hello world\",\"NAME=ann\"]");
        page.click("Close");

        confirm("Restart");
        eventually(
                "the service restarts",
                () -> inspect("app", ".Spec.TaskTemplate.ForceUpdate").equals("1"));
    }

    @Test
    void rollbackAsksAgainIfItsPreviewHasChanged() {
        skep(CREATE + "app app:v1 sleep 600");
        skep("service update --quiet --no-resolve-image --image app:v2 app");
        page.navigate("/services/app");
        page.click("Roll back");
        page.awaitTextIn("dialog", "app:v2 -> app:v1");
        skep("service scale --detach app=2");

        page.clickElement("dialog button.main");
        page.awaitTextIn("dialog", "the swarm has changed", "replicas 2 -> 1");
        assertThat(inspect("app", ".Spec.Mode.Replicated.Replicas")).isEqualTo("2");

        page.clickElement("dialog button.main");
        page.click("Close");
        assertThat(inspect("app", ".Spec.Mode.Replicated.Replicas")).isEqualTo("1");
    }

    /** The dry run hides values, so both rollbacks have the same text. */
    @ParameterizedTest
    @ValueSource(strings = {"/stacks/hidden", "/services/hidden_app"})
    void rollbackAsksAgainAfterAChangeThatItsPreviewHides(String path) {
        String file = "services: {app: {image: x, network_mode: host, environment: {PW: %s}, deploy: {replicas: 0}}}";
        Consumer<String> deploy = value -> manager.skepd()
                .shell()
                .run("stack deploy --resolve-image never -c - hidden", file.formatted(value), SwarmFixture.TIMEOUT)
                .expectSuccess();
        List.of("one", "two").forEach(deploy);
        page.navigate(path);
        page.click("Roll back");
        page.awaitTextIn("dialog", "env-add PW");
        deploy.accept("three");

        page.clickElement("dialog button.main");

        page.awaitTextIn("dialog", "the swarm has changed");
        assertThat(inspect("hidden_app", "json .Spec.TaskTemplate.ContainerSpec.Env"))
                .contains("PW=three");
    }

    @Test
    void abortsAndPromotesCanaries() throws IOException {
        skep(CREATE + "app --update-canary 1 app:v1 sleep 600");
        page.navigate("/services/app");
        for (String action : List.of("Abort", "Promote")) {
            skep("service update --quiet --no-resolve-image --image app:v2 app");
            page.awaitTextIn(BADGE, "Awaits promotion");
            page.saveScreenshots("canary");
            confirm(action);
            page.awaitTextIn(BADGE, "Ready");
            assertThat(inspect("app", ".Spec.TaskTemplate.ContainerSpec.Image"))
                    .isEqualTo(action.equals("Abort") ? "app:v1" : "app:v2");
            page.navigate("/services/app");
        }
    }

    @Test
    void abortAsksAgainAfterAPromotion() {
        skep(CREATE + "app --update-canary 1 app:v1 sleep 600");
        skep("service update --quiet --no-resolve-image --image app:v2 app");
        page.navigate("/services/app");
        page.click("Abort");
        page.awaitTextIn("dialog", "app:v2 -> app:v1");
        skep("service promote app");

        page.clickElement("dialog button.main");

        page.awaitTextIn("dialog", "the swarm has changed", "no canaries any more");
        assertThat(inspect("app", ".Spec.TaskTemplate.ContainerSpec.Image")).isEqualTo("app:v2");
    }

    @Test
    void deploysAndRollsBackAStack() throws IOException {
        String file = """
                services:
                  app:
                    image: app:one
                    command: sleep 600
                    network_mode: host
                    volumes: [data:/data]
                    deploy: {update_config: {monitor: 100ms}, placement: {constraints: [node.hostname==host1]}}
                volumes: {data: {}}
                """;
        page.click("Stacks");
        page.click("Deploy a stack");
        page.type("shop");
        page.clickElement("input[name=flags]");
        page.type("--resolve-image never");
        page.clickElement("textarea");
        page.paste(file.replace("command:", "comand:"));
        page.click("Preview");
        page.click("line 4");
        page.paste("    env_file: app.env");
        page.click("Preview");
        page.awaitTextIn("dialog .output", "app.env", "skep stack deploy");
        page.saveScreenshots("deploy-error");

        page.upload(Files.writeString(
                manager.home().resolve("compose.yaml"), file.replace("\n", "\r\n"), StandardCharsets.UTF_16));
        page.click("Preview");
        page.awaitTextIn("dialog .output", "+ service shop_app");
        assertThat(skep("stack ls")).doesNotContain("shop");
        page.click("Deploy");
        page.awaitTextIn("dialog .output", "Creating service shop_app", "The command has succeeded");
        page.saveScreenshots("deploy-done");
        assertThat(replicas("shop_app")).isEqualTo("1/1");

        page.click("Open the stack");
        String row = skep(
                "volume data --stack shop --format '{{.Service}} {{.Source}} {{.Node}} {{.Backup}} {{.Update}} {{.Drain}} {{.NodeFailure}}'");
        page.awaitTextIn("table[aria-label=Data]", "shop_data", row);
        manager.skepd()
                .shell()
                .run(
                        "stack deploy --resolve-image never -c - shop",
                        file.replace("app:one", "app:two"),
                        SwarmFixture.TIMEOUT)
                .expectSuccess();
        page.awaitText("app:one -> app:two", "Succeeded");
        page.saveScreenshots("stack");
        skep("service update --quiet --no-resolve-image --image app:hotfix shop_app");
        page.click("Roll back to this revision");
        page.awaitTextIn("dialog", "app:hotfix -> app:one", "undoes a later update");
        page.clickElement("dialog button.main");
        page.click("Close");
        page.awaitText("rolled back to 1");
        skep("stack rm shop");
    }

    @Test
    void blockedDrainShowsItsReasonAndTheDataThatStays() throws IOException {
        skep(CREATE.replace("host1", "host2") + "db --mount src=rows,dst=/data x sleep 600");
        page.navigate("/nodes/host2");
        page.click("Drain");
        page.awaitTextIn("dialog", "can block the drain", skep("node drain --dry-run host2"));
        page.saveScreenshots("drain-plan");
        page.clickElement("dialog button.main");

        page.awaitTextIn(BADGE, "Drain blocked");
        String reason = page.text(".notice .reason:first-child");
        assertThat(manager.skep("node drain --wait host2").expect(1).err()).contains("cannot move", reason);
        page.awaitTextIn(".notice", "1 task is still on the node: db.1", "--force");
        page.saveScreenshots("drain-blocked");

        page.click("Drain again");
        page.click("Stop the tasks at once (--force)");
        page.clickElement("dialog button.main");
        page.awaitTextIn(BADGE, "Drained, has data");
        page.awaitTextIn(".notice", "still has data of volume rows");

        confirm("Pause");
        page.awaitTextIn(BADGE, "Paused");
        confirm("Activate");
        page.awaitTextIn(BADGE, "Ready");
        assertThat(skep("node inspect --format {{.Spec.Availability}} host2")).isEqualTo("active");
    }

    @Test
    void promotionShowsItsWarning() {
        page.navigate("/nodes/host2");
        confirm("Promote");
        page.awaitTextIn("dialog", "2 managers, no fault tolerance");
        page.click("Close");
        confirm("Demote");
        page.click("Close");
        assertThat(skep("node inspect --format {{.Spec.Role}} host2")).isEqualTo("worker");
    }

    @Test
    void openLogViewsDoNotBlockAnAction() {
        List<BrowserWindow> windows =
                Stream.generate(browser::newWindow).limit(4).toList();
        for (BrowserWindow window : windows) {
            window.open(LOCAL_URL + "/services/web/logs");
            window.awaitText(MARKUP);
        }

        page.navigate("/services/web");
        page.click("Console");
        page.awaitElement(".xterm textarea");
        page.clickElement(".xterm-screen");
        page.type("echo $((6 * 7)) in $SKEP_TASK_NAME\n");
        page.awaitText("42 in web.");
        page.clickElement("input.code");
        page.type(" -c \"echo $((7 * 8)) 'in quotes'\"\n");
        page.awaitText("56 in quotes");

        assertThat(windows)
                .allMatch(window -> window.evaluate("document.visibilityState").equals("visible"));
        windows.forEach(BrowserWindow::close);
    }

    @Test
    void rendersUserDataAsText() {
        skep("node update --label-add 'x=" + MARKUP + "' host1");

        page.navigate("/nodes/host1");
        page.awaitText("x=" + MARKUP);
        page.navigate("/services/%3Cimg%20src=x%20onerror=document.title=1%3E");
        page.awaitText("No such service: “" + MARKUP);
        page.click("Archived logs");
        page.awaitText("This service does not exist");

        assertThat(page.evaluate("document.title")).endsWith("Skep");
    }

    @ParameterizedTest
    @ValueSource(ints = {390, 950, 1280})
    void pagesFitTheScreenWithAllColumns(int width) throws IOException {
        page.usePhone(width < 950);
        page.setWidth(width);
        Map<String, List<String>> texts = Map.of(
                "Skep", List.of("The swarm is healthy"),
                "Services", List.of("web:v1", manager.address() + ":8080"),
                "Stacks", List.of("Deploy a stack"),
                "Nodes", List.of(hosts.get(3).address()),
                "Tasks", List.of("web.1", "web:v1"),
                "Networks", List.of("Networks"),
                "Volumes", List.of("Volumes"),
                "Events", List.of("was created"),
                "Backups", List.of("Everything", "swarm backup --target"));
        for (Map.Entry<String, List<String>> tab : texts.entrySet()) {
            page.click(tab.getKey());
            page.awaitTextIn("main", tab.getValue().toArray(String[]::new));
            assertFits(tab.getKey(), width);
        }
        page.navigate("/services/web");
        page.awaitText("Resource usage", "Revision " + inspect("web", ".Revision") + " by", "No mount holds data");
        page.awaitElement(".chart canvas");
        assertFits("service", width);
    }

    private void assertFits(String name, int width) throws IOException {
        page.saveScreenshots(name.toLowerCase(Locale.ROOT) + "-" + width);
        assertThat(page.evaluate(
                        "[...document.querySelectorAll('#top *, td')].filter(each => each.getBoundingClientRect().right > "
                                + width + ").map(each => each.innerText).join()"))
                .as("content beyond the edge of " + name)
                .isEmpty();
    }

    @Test
    void viewerHasNoActionsAndSeesNothingAfterTheRemoval() {
        skep("user add bob --role viewer --key " + key + ".pub");
        String token = token("bob");
        page.open(LOCAL_URL + "/#" + token);
        page.awaitText("bob viewer");
        page.navigate("/services/web");
        page.awaitText("web.1", "Running");
        assertThat(page.text()).doesNotContain("Scale", "Restart", "Console");
        page.clickElement(".find");
        page.awaitElement("dialog");

        skep("user rm bob");
        page.awaitText("You are not signed in");
        assertThat(page.text()).doesNotContain("bob", "web");

        page.navigate("/services/web#" + token);
        page.awaitText("The sign-in URL was refused");
        page.navigate("/services/web#" + token("ann"));
        page.awaitText("ann admin", "web.1");
    }

    @Test
    void silentManagerIsReportedAndACanceledActionDoesNotRunLater() throws IOException {
        page.navigate("/services/web");
        page.click("Scale");
        page.awaitTextIn("dialog", "Current revision");
        String revision = inspect("web", ".Revision");
        manager.skepd().freeze();
        try {
            page.type("5\n");
            page.awaitTextIn("dialog", "Working");
            Instant deadline = Instant.now().plusSeconds(5);
            page.awaitTextIn("dialog", "Connection lost");
            page.click("Cancel");
            page.awaitTextIn(BADGE, "Unknown");
            page.saveScreenshots("connection-lost");
            eventually("the request's deadline has passed", () -> Instant.now().isAfter(deadline));
        } finally {
            manager.skepd().thaw();
        }

        page.awaitTextIn(BADGE, "Ready");
        swarm.awaitHealthy();
        assertThat(inspect("web", ".Revision")).isEqualTo(revision);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void routeFailsOverAndLostQuorumAndExpiryAreReported() throws IOException {
        List<VirtualHost> others = List.of(hosts.get(2), hosts.get(3));
        skep("node promote host2 host3");
        skep("plugin set ingress dashboard=ui.test");
        for (VirtualHost host : others) {
            Files.writeString(
                    manager.home().resolve("hosts"), host.address() + " ui.test\n", StandardOpenOption.APPEND);
            eventually(
                    host + " serves the route",
                    () -> manager.run(
                                            "curl",
                                            "-sfk",
                                            "--noproxy",
                                            "*",
                                            "--resolve",
                                            "ui.test:443:" + host.address(),
                                            "https://ui.test/")
                                    .status()
                            == 0);
        }
        try (BrowserWindow routed = browser.newWindow()) {
            routed.open("https://ui.test/nodes#" + token("ann"));
            routed.awaitText("host2 Ready", "host3 Ready");
            String connections = manager.run("ss", "-Htn", "state", "established", "dport", "=", ":443")
                    .expectSuccess();
            int used = connections.contains(others.get(0).address()) ? 0 : 1;
            assertThat(connections).doesNotContain(others.get(1 - used).address());

            others.get(used).powerOff();
            routed.awaitText("Connection lost");
            routed.awaitText(others.get(used).name() + " Down");
            assertThat(SwarmFixture.status(manager, others.get(used))).isEqualTo("Down");
            others.get(1 - used).powerOff();
        }

        for (String tab : List.of("Nodes", "Services", "Skep")) {
            page.click(tab);
            page.awaitTextIn("#connection", "The quorum is lost", "old data");
            assertThat(page.text("main")).doesNotContain("Ready", "Leader", "healthy");
        }
        page.saveScreenshots("quorum-lost");
        page.navigate("/services/other");
        page.awaitText("The quorum is lost", "is unknown");
        assertThat(skep("overview")).startsWith("The quorum is lost");

        manager.skepd().setClockOffset(Duration.ofHours(13));
        page.awaitText("You are not signed in");
    }
}
