package org.skep.ingress.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.command.Validatable;
import org.skep.api.monitor.History;
import org.skep.api.monitor.Series;
import org.skep.api.monitor.SeriesKey;
import org.skep.api.swarm.ReleaseInfo;
import org.skep.api.swarm.SecretReferences.Use;
import org.skep.api.swarm.SecretValue;
import org.skep.api.swarm.Setting;
import org.skep.api.swarm.SwarmChanges;
import org.skep.api.swarm.TaskInfo;
import org.skep.ingress.PasswordController;
import org.skep.ingress.RouteController;
import org.skep.ingress.RouteExtension;
import org.skep.ingress.RouteSecrets;
import org.skep.ingress.certificate.CertificateInfo;
import org.skep.ingress.command.RouteMaintenance;
import org.skep.ingress.command.RouteTargets;
import org.skep.ingress.status.RouteStatus;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;
import picocli.CommandLine;

class RoutesTest {

    private static final int CLOSED_PORT = 81;

    private final TestSwarm swarm = new TestSwarm();
    private final TargetProbe probe = bindings -> bindings.stream()
            .filter(binding -> binding.route().port() == CLOSED_PORT)
            .collect(Collectors.toSet());
    private final RouteExtension extension = new RouteExtension(swarm.swarm(), probe);
    private final IngressSettings settings = new IngressSettings(swarm.swarm());

    @BeforeEach
    void start() {
        swarm.start(new RouteController());
    }

    @AfterEach
    void close() {
        swarm.close();
        assertThat(swarm.failures()).isEmpty();
    }

    private static TestService routed(String name, String routes) {
        return TestService.replicated(name, 1).option(Route.OPTION, routes);
    }

    private void validate(TestService service) {
        extension.validate(service.definition(), RouteValidator.definitions(swarm.view()));
    }

    private List<String> served() {
        return Site.stored(swarm.view()).stream()
                .flatMap(site -> site.bindings().stream())
                .map(binding -> binding.route().address() + " " + binding.serviceName())
                .toList();
    }

    private void finishUpdate() {
        swarm.runTasks("web");
        swarm.advance(Duration.ofMinutes(1));
        swarm.runTasks("web");
    }

    private List<TaskInfo> runningTasks(String serviceId) {
        return swarm.view().tasks(serviceId).stream()
                .filter(task -> task.state() == TaskInfo.State.RUNNING)
                .toList();
    }

    @Test
    void publishesRoutesAndReservesPortsOnlyWhileARouteExists() {
        assertThat(extension.reservedPorts(List.of())).isEmpty();

        swarm.deploy(routed("web", "a.test:80 b.test:80"));
        swarm.deploy(routed("api", "a.test/api:9000,tls=off"));

        assertThat(served()).containsExactly("a.test web", "a.test/api api", "b.test web");
        assertThat(Site.stored(swarm.view())).extracting(Site::tls).containsExactly(Tls.OFF, Tls.INTERNAL);
        assertThat(extension.reservedPorts(RouteValidator.definitions(swarm.view())))
                .containsOnlyKeys(80, 443);
        assertThat(extension.reservedPorts(List.of()))
                .as("when the last route is removed")
                .isEmpty();

        swarm.removeService("web");
        swarm.removeService("api");

        assertThat(served()).isEmpty();
        assertThat(ProxySettings.of(swarm.view())).isEmpty();
    }

    @Test
    void warnsAboutARouteBeforeTheRouteIsPublished() {
        try (TestSwarm withoutController = new TestSwarm()) {
            withoutController.setSecret("users", "ann:hunter2abcdeE");
            withoutController.deploy(routed("web", "a.test:80,auth=secret:users"));
            var view = withoutController.view();

            assertThat(RouteStatus.warnings(view, RouteTable.of(view), binding -> true))
                    .singleElement()
                    .asString()
                    .startsWith("route a.test: secret users seems to have DES hashes");
        }
    }

    @Test
    void followsASecretWhoseNameARouteSpellsInAnotherCase() {
        swarm.start(new PasswordController());
        swarm.setSecret("users", "ann:one\nbob:two");
        swarm.deploy(routed("web", "a.test:80,auth=secret:Users,tls=secret:Cert"));
        Passwords before = swarm.view().get(Passwords.TYPE, "Users").orElseThrow();
        SwarmChanges start = swarm.view().changesSince(Optional.empty());

        swarm.setSecret("users", "ann:one");
        swarm.setSecret("cert", "text");

        assertThat(swarm.view().get(Passwords.TYPE, "Users")).isPresent().isNotEqualTo(Optional.of(before));
        assertThat(CertificateInfo.changed(swarm.view().changesSince(Optional.of(start.position()))))
                .contains("a.test");
        assertThat(new RouteSecrets(swarm.swarm()).findServices("users")).contains(Set.of("web"));
    }

    @Test
    @Tag("slow")
    void sitesOfChangedHostNamesEqualTheWholeTable() {
        Random random = new Random(1);
        List<String> addresses = List.of("a.x.test", "b.x.test", "*.x.test", "a.x.test/api", "c.test", "invalid_");
        List<String> options = List.of(":80", ":90", ":80,tls=off", ":80,allow=10.0.0.0/8");
        for (int step = 0; step < 400; step++) {
            String name = "s" + random.nextInt(5);
            boolean exists = swarm.view().service(name).isPresent();
            switch (exists ? random.nextInt(5) : -1) {
                case 0 -> swarm.removeService(name);
                case 1, 2 -> swarm.runTasks(name);
                default ->
                    swarm.deploy(routed(
                            name,
                            random.ints(0, addresses.size())
                                    .distinct()
                                    .limit(random.nextInt(3))
                                    .mapToObj(i -> addresses.get(i) + options.get(random.nextInt(options.size())))
                                    .collect(Collectors.joining(" "))));
            }
            swarm.advance(Duration.ofSeconds(2));

            assertThat(Site.stored(swarm.view()))
                    .as("step %d", step)
                    .isEqualTo(RouteTable.of(swarm.view()).sites());
        }
    }

    @Test
    void onlyTheFirstRouteToAPortReplacesTasks() {
        String id = swarm.deploy(TestService.replicated("web", 1));
        swarm.runTasks("web");
        assertThat(runningTasks(id).get(0).addresses()).isEmpty();

        swarm.deploy(routed("web", "a.test:80"));
        finishUpdate();
        TaskInfo attached = runningTasks(id).get(0);
        assertThat(attached.addresses()).containsOnlyKeys("ingress");

        swarm.deploy(routed("web", "b.test:80 c.test/x:80"));
        finishUpdate();
        assertThat(runningTasks(id)).extracting(TaskInfo::id).containsExactly(attached.id());
    }

    @Test
    void oldTasksKeepTheirPortWhenARouteChanges() {
        swarm.deploy(routed("web", "a.test:80"));
        swarm.deploy(routed("web", "a.test:90,protocol=h2c"));

        Site.Binding binding = Site.stored(swarm.view()).get(0).bindings().get(0);
        assertThat(binding.routeFor(List.of(80))).isEqualTo(RouteParser.parse("a.test:80"));
        assertThat(binding.routeFor(List.of(80, 90))).isEqualTo(binding.route());
    }

    @Test
    void keepsThePreviousRoutesWhileAPreStartStepIsUnfinished() {
        swarm.deploy(routed("web", "a.test:80 b.test:80"));
        swarm.runTasks("web");
        List<Site> before = Site.stored(swarm.view());

        swarm.deploy(routed("web", "a.test:90 c.test:90").image("example:2").preStart("migrate"));

        assertThat(Site.stored(swarm.view())).isEqualTo(before);

        swarm.deploy(routed("web", "a.test:90 c.test:90").image("example:2"));
        assertThat(served()).containsExactly("a.test web", "b.test web", "c.test web");

        swarm.runTasks("web");
        swarm.advance(Duration.ofSeconds(1));
        assertThat(served()).containsExactly("a.test web", "c.test web");
    }

    @Test
    void onlyAServiceOfASiteChangesItsCertificate() {
        swarm.deploy(routed("web", "a.test:80"));

        assertThatThrownBy(() -> validate(routed("api", "a.test/api:80,tls=off")))
                .hasMessage("a.test already has tls=internal from service web");
        assertThatCode(() ->
                        extension.validate(routed("web", "a.test:80,tls=off").definition(), List.of()))
                .doesNotThrowAnyException();
    }

    private static TestService inStack(String stack, String name, String routes) {
        return routed(name, routes).label("com.docker.stack.namespace", stack);
    }

    private String tls() {
        return Site.stored(swarm.view()).get(0).tls().toString();
    }

    @Test
    void otherStacksKeepTheCertificateOfARemovedService() {
        TestService blog = inStack("blog", "blog_web", "a.test:80");
        swarm.deploy(inStack("shop", "shop_web", "a.test/shop:80,tls=secret:pem"));
        swarm.deploy(blog);

        swarm.removeService("shop_web");
        swarm.changeLeader();
        assertThat(tls()).isEqualTo("secret:pem");
        assertThat(new RouteSecrets(swarm.swarm()).ofService(blog.definition()))
                .extracting(Use::secret)
                .containsExactly("pem");

        swarm.deploy(blog.option(Route.OPTION, "a.test:80,tls=off"));
        assertThat(tls()).isEqualTo("off");
    }

    @Test
    void certificateIsResetWithinAStackOrIfTheKeyIsRemoved() {
        TestService api = inStack("shop", "shop_api", "a.test/api:80,tls=off");
        swarm.deploy(api);
        swarm.deploy(inStack("shop", "shop_web", "a.test:80"));
        swarm.removeService("shop_api");
        assertThat(tls()).isEqualTo("internal");

        swarm.deploy(api);
        swarm.deploy(inStack("blog", "blog_web", "a.test/blog:80"));
        swarm.deploy(api.option(Route.OPTION, "a.test/api:80"));
        assertThat(tls()).isEqualTo("internal");
    }

    @Test
    void rejectsConflicts() {
        swarm.deploy(routed("web", "a.test:80,tls=internal"));
        swarm.set(IngressSettings.DASHBOARD, "ui.test");

        assertThatThrownBy(() -> validate(routed("api", "A.test/:81")))
                .hasMessage("route a.test is already in use by service web");
        assertThatThrownBy(() -> validate(routed("api", "b.test:80 b.test:81")))
                .hasMessage("route b.test is already in use by service api");
        assertThatThrownBy(() -> validate(routed("api", "a.test/api:80,tls=off")))
                .hasMessage("a.test already has tls=internal from service web");
        assertThatThrownBy(() -> validate(routed("api", "ui.test/api:80")))
                .hasMessage("route ui.test/api is already in use by the dashboard");
        assertThatThrownBy(() -> validate(TestService.job("job").option(Route.OPTION, "c.test:80")))
                .hasMessage("a job cannot have routes");
        assertThatThrownBy(() -> settings.validate(IngressSettings.DASHBOARD, "a.test"))
                .hasMessage("route a.test is already in use by service web");
        assertThatCode(() -> validate(routed("api", "a.test/api:80"))).doesNotThrowAnyException();
    }

    @Test
    void unvalidatedLabelsDoNotAffectRunningSites() {
        String older = swarm.deploy(TestService.replicated("older", 1));
        swarm.deploy(routed("web", "a.test:80"));

        swarm.deploy(routed("older", "a.test:80 no_host:80 b.test:80,tls=off"));
        swarm.changeLeader();

        assertThat(served()).containsExactly("a.test web", "b.test older");
        assertThat(extension.explain(older))
                .containsExactly(
                        "route b.test: No running task",
                        "route no_host:80: Ignored: invalid route 'no_host:80': 'no_host' is not a host name",
                        "route a.test: Ignored: route a.test is already in use by service web");
    }

    @Test
    void routeIsReadyOnlyIfATaskAcceptsConnections() {
        String id = swarm.deploy(routed("web", "a.test:80,tls=off b.test:81,tls=off"));
        assertThat(RouteStatus.all(swarm.view(), probe))
                .extracting(RouteStatus::status)
                .containsOnly("No running task");

        swarm.runTasks("web");

        assertThat(extension.explain(id))
                .containsExactly("route a.test: Ready", "route b.test: No task accepts connections on port 81");
    }

    @Test
    void reportsALabelThatSelectsNoNode() {
        swarm.deploy(routed("web", "a.test:80"));

        swarm.set(IngressSettings.NODE_LABEL, "edge=true");

        assertThat(NodeProblem.describeAll(swarm.view()))
                .containsExactly("no node serves routes: no node has the label edge=true");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            acme-directory  | http://ca.test/dir
            acme-email      | nobody
            acme-eab-key    | not base64
            http-port       | 0
            http-port       | 443
            node-label      | edge
            trusted-proxies | 10.0.0.0/8 or always_true
            """)
    void rejectsInvalidSettings(String name, String value) {
        Setting setting = settings.settings().stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow();

        assertThatThrownBy(() -> settings.validate(setting, value))
                .hasMessageStartingWith("invalid " + name + ": " + (setting.secret() ? "the value" : "'" + value));
    }

    @Test
    void mistypedOptionKeepsTheRouteProtected() {
        swarm.deploy(routed("web", "a.test:80 a.test/admin:80,auth=secret:users"));
        swarm.deploy(routed("web", "a.test:80 a.test/admin:80,auht=secret:users"));
        assertThat(served()).containsExactly("a.test web", "a.test/admin web");

        swarm.deploy(routed("web", "a.test:80"));
        assertThat(served()).containsExactly("a.test web");
    }

    @Test
    void statusNamesAnUnusableSecretWithoutItsContent() {
        swarm.start(new PasswordController());
        swarm.deploy(routed("web", "a.test:80,tls=off,auth=secret:users"));
        swarm.runTasks("web");
        Supplier<String> status =
                () -> RouteStatus.all(swarm.view(), probe).get(0).status();
        assertThat(status.get()).isEqualTo("Refuses all requests: cannot use secret users: there is no such secret");

        swarm.setSecret("users", "\uFEFFann:one\r\n\r\nbob:two:2\r\n");
        assertThat(status.get()).isEqualTo("Ready");
        Passwords stored = swarm.view().get(Passwords.TYPE, "users").orElseThrow();
        assertThat(stored)
                .isEqualTo(Passwords.of("users", Optional.of(new SecretValue("ann:one\nbob:two:2")), stored.salt()));

        Map<String, String> causes = Map.of(
                "ann:one\nhunter2", "line 2 is not user:password",
                "ann:$apr1$hunter2", "line 1 has a hash that is damaged",
                "a\0n\0n\0:\0hunter2", "save the file as UTF-8");
        causes.forEach((content, cause) -> {
            swarm.setSecret("users", content);
            assertThat(status.get()).contains(cause).doesNotContain("hunter2");
        });
    }

    @Test
    void warnsAboutAListWithDesHashes() {
        swarm.setSecret("users", "ann:hunter2abcdeE");
        String id = swarm.deploy(routed("web", "a.test:80,auth=secret:users"));
        assertThat(String.join(" ", extension.explain(id)))
                .contains("secret users seems to have DES hashes")
                .doesNotContain("hunter2");

        swarm.setSecret("users", "ann:{PLAIN}hunter2abcdeE\nbob:two");
        assertThat(extension.explain(id)).hasSize(1);
    }

    @Test
    void explanationDoesNotCallAFailingRouteReady() {
        String id = swarm.deploy(routed("web", "a.test:80,tls=off b.test:80,tls=off"));
        swarm.runTasks("web");
        extension.bindHistory(new History() {
            @Override
            public Series read(SeriesKey key, Duration range) {
                return new Series(
                        swarm.now(),
                        Duration.ofSeconds(10),
                        List.of(key.subject().equals("a.test") ? 54.0 : 0.0));
            }

            @Override
            public List<SeriesKey> keys(String kind, String subject) {
                return List.of();
            }
        });

        assertThat(extension.explain(id))
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("route a.test: requests are failing")
                                .contains("54%"),
                        line -> assertThat(line).isEqualTo("route b.test: Ready"));
    }

    @Test
    void maintenanceSurvivesADeployAndEndsWithItsRoute() throws InterruptedException {
        swarm.deploy(routed("web", "a.test:80,tls=off a.test/api:80"));
        maintenance("A.test");
        swarm.deploy(routed("web", "a.test:80,tls=off a.test/api:80").image("other"));
        assertThat(RouteStatus.all(swarm.view(), probe))
                .extracting(RouteStatus::status)
                .containsOnly("Maintenance");
        assertThatThrownBy(() -> maintenance("--off", "a.test/api")).hasMessageContaining("on for all of a.test");
        assertThatThrownBy(() -> maintenance("b.test")).hasMessageContaining("no such route");

        maintenance("a.test/api");
        maintenance("--off", "a.test");
        assertThat(Maintenance.all(swarm.view())).isEmpty();

        maintenance("a.test");
        swarm.removeService("web");
        assertThat(Maintenance.all(swarm.view())).isEmpty();
    }

    @Test
    void onlyTheRoutesOfAStoppedServiceAreInMaintenance() {
        swarm.deploy(routed("web", "a.test:80,tls=off"));
        swarm.deploy(routed("api", "a.test/api:80"));

        swarm.setStopped("web", true);
        assertThat(Site.stored(swarm.view()).getFirst().bindings())
                .extracting(Site.Binding::stopped)
                .containsExactly(true, false);
        assertThat(RouteStatus.all(swarm.view(), probe).getFirst().status()).isEqualTo("Maintenance");

        swarm.setStopped("web", false);
        assertThat(Site.stored(swarm.view()).getFirst().bindings()).noneMatch(Site.Binding::stopped);
    }

    @Test
    void maintenancePageCanBeSetBeforeTheRouteIsPublished() throws InterruptedException {
        try (TestSwarm delayed = new TestSwarm()) {
            delayed.deploy(routed("web", "a.test:80"));

            maintenance(delayed, "a.test");
            assertThatThrownBy(() -> maintenance(delayed, "a.test/other")).hasMessageContaining("a.test/other");

            delayed.start(new RouteController());
            delayed.settle();
            assertThat(Site.stored(delayed.view())).hasSize(1);
            assertThat(Maintenance.all(delayed.view()))
                    .extracting(Maintenance::target)
                    .containsExactly("a.test");
        }
    }

    private void maintenance(String... arguments) throws InterruptedException {
        maintenance(swarm, arguments);
    }

    private static void maintenance(TestSwarm swarm, String... arguments) throws InterruptedException {
        RouteMaintenance command = new RouteMaintenance(swarm.swarm());
        CommandLine.IFactory factory = new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return type.equals(RouteTargets.class)
                        ? type.cast(new RouteTargets(swarm.swarm()))
                        : CommandLine.defaultFactory().create(type);
            }
        };
        Validatable.validateAll(
                new CommandLine(command, factory).parseArgs(arguments).commandSpec());
        command.run(null);
        swarm.settle();
    }

    @Test
    void findsAPasswordListThatChangedBeforeItsReleaseSucceeded() {
        swarm.start(new PasswordController());
        swarm.setSecret("users", "ann:old");
        swarm.deploy(routed("web", "a.test:80,auth=secret:users"));
        assertThat(changedDuring(ReleaseInfo.Result.IN_PROGRESS, true)).isFalse();

        swarm.setSecret("users", "guest:guest");
        assertThat(changedDuring(ReleaseInfo.Result.IN_PROGRESS, true)).isTrue();
        assertThat(changedDuring(ReleaseInfo.Result.FAILED, false)).isTrue();
        assertThat(changedDuring(ReleaseInfo.Result.IN_PROGRESS, false)).isFalse();
        assertThat(changedDuring(ReleaseInfo.Result.SUCCEEDED, true)).isFalse();

        swarm.advance(Duration.ofMinutes(1));
        assertThat(changedDuring(ReleaseInfo.Result.IN_PROGRESS, true)).isFalse();
    }

    private boolean changedDuring(ReleaseInfo.Result result, boolean canaries) {
        ReleaseInfo release = new ReleaseInfo(
                "shop", 2, swarm.swarm().now().minusSeconds(10), Optional.empty(), "", "", false, result, "");
        return PasswordChange.precedesSuccess(swarm.view(), "users", List.of(release), canaries);
    }
}
