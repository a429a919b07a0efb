package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.skep.compose.reader.ComposeReader;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.PortConfig;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.SecretSpec;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.placement.HostPortRanges;
import org.skep.template.Template;

/** Single rules of Docker Compose. The expected values of env files, variables and commands are those of Compose 5.5. */
class ComposeRulesTest {

    private static Project readAsCompose(InMemoryProject files) {
        Project project = new ComposeReader(files, Dialect.COMPOSE).read(files.request());
        assertThat(project.problems()).filteredOn(Problem::fatal).isEmpty();
        return project;
    }

    private static ServiceSpec app(Project project) {
        return project.services().get("app").spec();
    }

    private static InMemoryProject withCommand(String command) {
        return InMemoryProject.compose("services: {app: {image: a, command: $COMMAND}}")
                .variable("COMMAND", command);
    }

    private static Object config(InMemoryProject files, String... path) {
        Object value = new ComposeReader(files).join(files.request(), true).tree();
        for (String key : path) {
            value = ((Map<?, ?>) value).get(key);
        }
        return value;
    }

    static Stream<Arguments> envFiles() {
        return Stream.of(
                arguments("A=#ff8800", "#ff8800"),
                arguments("A= #c", "#c"),
                arguments("A=a #c", "a"),
                arguments("A=a\t#c", "a\t#c"),
                arguments("A=\"a\"b", "a"),
                arguments("B=\"b\" A=2", "2"),
                arguments("A=\"\\a\\b\\f\\v\\0123\\012\\x41\\'\\\\n\"", "\007\b\f\013S\\12\\x41\\'\\n"),
                arguments("A='a\\\\'", "a\\\\"),
                arguments("A='a\\'b\\n'", "a'b\\n"));
    }

    @ParameterizedTest
    @MethodSource("envFiles")
    void readsEnvFiles(String line, String value) {
        InMemoryProject files = InMemoryProject.compose("services: {app: {image: a, env_file: vars}}")
                .with("vars", line + "\n");

        assertThat(files.container("app").getEnvList()).contains("A=" + value);
    }

    @Test
    void reportsTextAfterAQuoteWithoutShowingIt() {
        InMemoryProject files = InMemoryProject.compose("services: {app: {image: a, env_file: vars}}")
                .with("vars", "A=\"a\"b\nB='it''s'\n");

        assertThat(files.problems())
                .containsExactly(
                        "vars:1:1: the text after the closing quote is not part of the value",
                        "vars:2:1: there is text after the closing quote: put the whole value in one pair of quotes");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "${S:-{\"a\":1}}|set",
                "${U:-{\"a\":1}}|{\"a\":1}",
                "${S:-{}}x|setx",
                "${U:-{}}x|{}x",
                "${U:-{a}x|{ax",
                "${U:-{{.N}}}x|{{.N}}x",
                "${S:-$${x}}y|sety",
                "${S:-${a.b}}|set"
            })
    void countsBracesInDefaults(String written, String value) {
        InMemoryProject files = InMemoryProject.compose("services: {app: {image: a, user: '" + written + "'}}")
                .variable("S", "set");

        assertThat(files.container("app").getUser()).isEqualTo(value);
    }

    static Stream<Arguments> commands() {
        return Stream.of(
                arguments("sh -c \"X=inner; echo \\$X\"", List.of("sh", "-c", "X=inner; echo $X")),
                arguments("a \"\\`\\\n\\d\\n\" '\\n'", List.of("a", "`\nd\n", "\\n")),
                arguments("a $(b \"c d\") `e f`", List.of("a", "$(b \"c d\")", "`e f`")),
                arguments("a '' #b", List.of("a", "", "#b")),
                arguments("a && b", List.of("a")),
                arguments("a 2>x", List.of("a")));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void splitsCommands(String command, List<String> words) {
        assertThat(app(readAsCompose(withCommand(command)))
                        .getTask()
                        .getContainer()
                        .getArgsList())
                .containsExactlyElementsOf(words);
    }

    @Test
    void shellOperatorsEndACommandOnlyUnderCompose() {
        InMemoryProject files = withCommand("a && b`");

        assertThat(readAsCompose(files).problems()).singleElement().asString().contains("the command ends before '&'");
        assertThat(files.container("app").getArgsList()).containsExactly("a", "&&", "b`");
    }

    @Test
    void laterFilesRemoveCommandsAndReplaceEntries() {
        InMemoryProject files = InMemoryProject.compose("""
                        services:
                          db: {image: a}
                          app:
                            image: a
                            command: sleep 600
                            entrypoint: [init]
                            user: ann
                            tmpfs: ["/t:size=1m"]
                            volumes: ["/a:/v", "/b:/v"]
                            devices: ["/dev/a:/dev/x"]
                            secrets: [one]
                            depends_on: {db: {condition: service_healthy}}
                        secrets: {one: {external: true}, two: {external: true}}
                        """).with("compose.override.yaml", """
                        services:
                          app:
                            command: null
                            entrypoint: null
                            user: null
                            tmpfs: "/t:size=2m"
                            devices: ["/dev/b:/dev/x"]
                            secrets: [{source: two, target: /run/secrets/one}]
                            depends_on: [db]
                        """);

        ContainerSpec container = files.container("app");

        assertThat(container.getArgsList()).isEmpty();
        assertThat(container.getCommandList()).isEmpty();
        assertThat(container.getUser()).isEqualTo("ann");
        assertThat(container.getMountsList())
                .extracting(Mount::getTarget, Mount::getSource)
                .containsExactly(tuple("/v", "/b"), tuple("/t", ""));
        assertThat(container.getMounts(1).getTmpfsOptions().getSizeBytes()).isEqualTo(2L << 20);
        assertThat(container.getHost().getDevicesList())
                .singleElement()
                .matches(device -> device.getSource().equals("/dev/b"));
        assertThat(container.getSecretsList())
                .singleElement()
                .matches(secret -> secret.getSecretName().equals("two"));
        assertThat(files.service("app").dependsOn().get("db").condition())
                .isEqualTo(Dependency.Condition.SERVICE_STARTED);
    }

    @Test
    void aSecretCanBeAFileAndSeveralVariables() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  app:
                    image: a
                    secrets: [one, {source: one, x-skep: {env: A}}, {source: one, x-skep: {env: B}}]
                secrets: {one: {external: true}, two: {external: true}}
                """)
                .with("compose.override.yaml", "services: {app: {secrets: [{source: two, x-skep: {env: B}}]}}");

        assertThat(files.container("app").getSecretsList())
                .extracting(secret ->
                        secret.getSecretName() + ":" + secret.getFile().getName() + ":" + secret.getEnv())
                .containsExactly("one:one:", "one::A", "two::B");
    }

    @Test
    void aVariableWithoutAValueHidesThatOfAnEnvFile() {
        InMemoryProject files = InMemoryProject.compose("services: {app: {image: a, environment: [A], env_file: vars}}")
                .with("vars", "A=1");

        assertThat(files.container("app").getEnvList()).containsExactly("A");
    }

    @Test
    void theFirstIncludeOfAFileWins() {
        InMemoryProject files = InMemoryProject.compose("include: [{path: a.yaml, env_file: vars}, b.yaml]")
                .with("vars", "NAME=given")
                .with("a.yaml", "services: {app: {image: '${NAME:-default}'}}")
                .with("b.yaml", "{include: [a.yaml], services: {other: {image: b}}}");

        assertThat(files.container("app").getImage()).isEqualTo("given");
    }

    @Test
    void refusesAMountWithAnEmptySource() {
        InMemoryProject files = InMemoryProject.compose("services: {app: {image: a, volumes: ['${DATA}:/data']}}");

        assertThat(files.read(files.request()).problems())
                .filteredOn(Problem::fatal)
                .singleElement()
                .asString()
                .contains("there is no source before the colon in ':/data', expanded from '${DATA}:/data'");
    }

    @Test
    void bracesAreTemplatesOnlyInStacks() {
        InMemoryProject files =
                InMemoryProject.compose("services: {app: {image: a, environment: {SUBJECT: 'Hello {{ .Name }}'}}}");

        assertThat(readAsCompose(files).problems()).isEmpty();
        assertThat(files.read(files.request()).sound()).isFalse();
        assertThat(files.problems())
                .singleElement()
                .asString()
                .startsWith("compose.yaml:1:51: services.app.environment: SUBJECT: invalid template")
                .endsWith("for literal braces, write {{\"{{\"}}");
    }

    @Test
    void shortensLongNames() {
        String key = "k".repeat(70);
        Project project = readAsCompose(InMemoryProject.compose("services: {" + key + "1: {image: a, depends_on: ["
                + key + "2]}, " + key + "2: {image: a, networks: [" + key + "]}}\nnetworks: {" + key + ": }"));

        ServiceSpec first = project.services().get(key + "1").spec();
        String second =
                project.services().get(key + "2").spec().getAnnotations().getName();
        assertThat(first.getAnnotations().getName())
                .hasSize(63)
                .startsWith("shop_kkk")
                .isNotEqualTo(second);
        assertThat(first.getDependsOn(0).getService()).isEqualTo(second);
        assertThat(first.getTask().getNetworks(0).getAliasesList()).containsExactly(key + "1");
        assertThat(project.networks().get(key).spec().getAnnotations().getName())
                .hasSize(63);
    }

    @Test
    void onlyDeployedServicesNeedTheirSecrets() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  app: {image: a}
                  tool: {image: a, profiles: [tools], secrets: [key, token]}
                secrets: {key: {file: ./key.txt}, token: {environment: TOKEN}}
                """);

        assertThat(files.project().secrets()).isEmpty();

        files.variable("COMPOSE_PROFILES", "tools");
        ComposeReader reader = new ComposeReader(files);
        assertThat(reader.read(files.request()).problems())
                .filteredOn(Problem::fatal)
                .extracting(Problem::message)
                .containsExactly(
                        "secrets.key.file: cannot read './key.txt': no such file or directory",
                        "secrets.token.environment: the variable 'TOKEN' is not set");
        assertThat(reader.inspect(files.request()).sound()).isTrue();
        assertThat(reader.join(files.request(), true).problems()).hasSize(2).noneMatch(Problem::fatal);
    }

    @Test
    void anEmptySecretIsATemplateWithoutOutput() {
        InMemoryProject files = InMemoryProject.compose(
                        "{services: {app: {image: a, secrets: [key]}}, secrets: {key: {file: key}}}")
                .with("key", "");

        SecretSpec secret = readAsCompose(files).secrets().get("key").spec();

        assertThat(secret.getTemplating().getName()).isEqualTo("golang");
        assertThat(Template.parse(secret.getData().toStringUtf8()).render(Map.of()))
                .isEmpty();
    }

    @Test
    void publishesAPortOnceAndNamesRanges() {
        InMemoryProject files = InMemoryProject.compose(
                "services: {app: {image: a, ports: ['0.0.0.0:8080:80', '[::]:8080:80', '9000-9001:90']}}");

        ServiceSpec spec = app(readAsCompose(files));

        assertThat(spec.getEndpoint().getPortsList())
                .extracting(PortConfig::getPublishedPort)
                .containsExactly(8080, 9000, 9001);
        assertThat(spec.getAnnotations().getLabelsMap()).containsEntry(HostPortRanges.LABEL, "9000-9001:90/tcp");
        assertThat(app(files.project()).getAnnotations().getLabelsMap()).doesNotContainKey(HostPortRanges.LABEL);
    }

    @Test
    void acceptsWhatComposeAccepts() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  app:
                    build: {no_cache_filter: [test]}
                    pull_refresh_after: 1h
                    security_opt: ["apparmor:docker-default"]
                    deploy: {restart_policy: {condition: "no"}}
                """);

        assertThat(files.service("app").spec().getTask().getRestart().getCondition())
                .isEqualTo(RestartCondition.NONE);
        assertThat(files.problems()).hasSize(2).allMatch(problem -> problem.contains("this key has no effect"));
    }

    @Test
    void configUsesTheLongSyntaxOfCompose() {
        InMemoryProject files = InMemoryProject.compose("""
                        include: [db/compose.yaml]
                        services:
                          app:
                            image: a
                            user: ${ID:-1000}
                            env_file: vars
                            depends_on: [db]
                            ports: ["3000-3001:4000-4001", ":81:80"]
                            volumes: ["data:/data:nocopy", "/m:/m:rslave"]
                        volumes: {data: }
                        """)
                .with("vars", "A='$1'")
                .with("db/compose.yaml", "services: {db: {build: {target: x}}}");

        assertThat(config(files, "services", "db", "build", "context")).isEqualTo("./db");
        assertThat(config(files, "services", "app"))
                .isEqualTo(Map.of(
                        "image", "a",
                        "user", "1000",
                        "environment", Map.of("A", "$$1"),
                        "depends_on", Map.of("db", Map.of("condition", "service_started")),
                        "ports",
                                List.of(
                                        Map.of("published", 3000L, "target", 4000L),
                                        Map.of("published", 3001L, "target", 4001L),
                                        Map.of("published", 81L, "target", 80L)),
                        "volumes",
                                List.of(
                                        Map.of(
                                                "type",
                                                "volume",
                                                "source",
                                                "data",
                                                "target",
                                                "/data",
                                                "volume",
                                                Map.of("nocopy", true)),
                                        Map.of(
                                                "type",
                                                "bind",
                                                "source",
                                                "/m",
                                                "target",
                                                "/m",
                                                "bind",
                                                Map.of("propagation", "rslave", "create_host_path", true)))));
    }
}
