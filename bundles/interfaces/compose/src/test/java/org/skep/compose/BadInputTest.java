package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.util.RequestMemory;
import org.skep.compose.reader.ComposeReader;

/** Tests the messages for invalid files: one line for each problem, with its position. */
class BadInputTest {

    @Test
    void reportsAllProblemsAtOnce() {
        assertThat(InMemoryProject.compose("""
                        version: "3"
                        services:
                          web:
                            image: a
                            port: ["80:80"]
                            stop_grace_period: 10
                            replicas: 2
                            cap_add: {a: b}
                            networks: [fornt]
                            volumes: ["data:/data"]
                            secrets: [key]
                            depends_on: [db]
                          empty:
                          api: {image: a, oom_kill_disable: true, storage_opt: {}}
                        volume: {}
                        """).problems())
                .containsExactly(
                        "compose.yaml:3:3: services.web: the service depends on 'db', which does not exist",
                        "compose.yaml:5:5: services.web has no key 'port'; did you mean 'ports'?",
                        "compose.yaml:6:24: services.web.stop_grace_period: '10' is not a duration: use a number with ns,"
                                + " us, ms, s, m, h or d, such as 1m30s",
                        "compose.yaml:7:5: services.web has no key 'replicas'; it belongs under 'deploy'",
                        "compose.yaml:8:14: services.web.cap_add: expected a string or a list of strings",
                        "compose.yaml:9:16: services.web.networks.fornt: undefined network 'fornt': declare it under the top-level key"
                                + " 'networks'",
                        "compose.yaml:10:15: services.web.volumes: undefined volume 'data': declare it under the top-level key"
                                + " 'volumes'",
                        "compose.yaml:11:15: services.web.secrets: undefined secret 'key': declare it under the top-level key"
                                + " 'secrets'",
                        "compose.yaml:13:3: services.empty: the service has neither an image nor a build section",
                        "compose.yaml:14:37: services.api.oom_kill_disable: this key has no effect: swarm tasks do"
                                + " not support it",
                        "compose.yaml:15:1: a compose file has no key 'volume'; did you mean 'volumes'?");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "services: {web: {image: a, image: b}}|1:28: duplicate key 'image', first defined in line 1",
                "services:\\n\\tweb: {}|2:1: unexpected tab: indent YAML with spaces",
                "services:\\n  web:\\n    image: a\\n   user: b|4:4: wrong indentation",
                "services:\\n  web:\\n    image: a: b|3:13: unexpected second ':'",
                "services:\\n  web: *none|2:8: the anchor &none is not defined earlier in this file",
                "services: &a {web: *a}|1:20: *a is recursive: it is used inside &a",
                "services: {[a]: b}|1:12: a key must be a string",
                "services: {}|1:11: services: no services are defined",
                "{services: , x-env: {TZ: $NONE}}|1:1: the 'services' key is missing",
                "services: {a: {image: a, ulimits: {nofile: {hard: 9}}}}|1:36: services.a.ulimits.nofile: set both soft",
                "just text|1:1: not a Compose file",
                "services: [web]|1:12: services.web: the service has neither an image nor a build section",
                "services: web|1:11: services: expected a mapping",
                "services: {web: {extends: web}}|1:27: services.web.extends: extends cycle: web -> web",
                "services: {a: {image: a, depends_on: [b]}, b: {image: a, links: [a]}}|1:12: services.a: dependency cycle:"
                        + " a -> b -> a",
                "include: compose.yaml|1:10: include: expected a list",
                "include: [compose.yaml]|1:11: include: include cycle",
                "{services: {a: {image: a}}, secrets: {s: }}|1:39: secrets.s: there is no content: set 'file'",
                "{services: {a: {image: a}}, configs: {c: {content: ''}}}|1:39: configs.c: the content has 0 bytes",
                "services: {a: {image: a, deploy: {mode: global, replicas: 2}}}|1:12: services.a: replicas cannot be set for a global service",
                "services: {a: {image: a, ports: ['99999:80']}}|1:34: services.a.ports: '99999:80/tcp' is not a port: 99999"
                        + " is not within 1 to 65535",
                "services: {a: {image: a, volumes: ['x:y']}}|1:36: services.a.volumes: the target 'y' is not an absolute",
                "services: {a: {image: a, volumes_from: [b]}}|1:40: services.a.volumes_from: a swarm service cannot mount",
                "services: {a: {image: a, deploy: {placement: {constraints: [node.role]}}}}|1:60:"
                        + " services.a.deploy.placement.constraints: invalid constraint 'node.role'",
                "services: {a: {image: a, volumes: [{type: bind, target: /x}]}}|1:36: services.a.volumes: a bind mount requires",
                "services: {a: {image: a, command: 'x\u00a0y'}}|1:35: services.a.command: 'x\u00a0y' is not a command: it contains a",
                "services:\\n  a:\u00a0b\\n    image: a|3:10: no-break space in line 2",
                "services:\\n  a:\\n    image: a # \u0007x|3:1: invalid control character U+0007: delete it",
                "services:\\n  a:\\n    image: a # \u0085\u0080|3:1: invalid control character U+0080: delete it",
                "# \u007f\\nservices: {}|1:2: invalid YAML: 'DEL character",
                "```yaml\\nservices: {}|1:1: unexpected `",
                "services: {a b: {image: a}}|1:12: services.a b: 'shop_a b' is not a valid service name",
                "services: {a.b: {image: a}, a-b: {image: a}}|1:29: services.a-b: another key also has the name 'a-b' in the swarm",
                "{networks: {a-b: , a.b: }, services: {a: {image: a}}}|1:20: networks.a.b: another key also has the name 'a-b' in the",
                "services: {a: {image: '${NONE}'}}|1:23: services.a.image: the image name is empty",
                "services: {a: {image: a, tty: perhaps}}|1:31: services.a.tty: 'perhaps' is not a boolean",
                "services: {a: {image: a, command: \"sh -c 'x\"}}|1:35: services.a.command: 'sh -c 'x' is not a command: a"
                        + " quote is not closed"
            })
    void reportsEachProblemInOneLineWithPosition(String text, String problem) {
        assertThat(InMemoryProject.compose(text.replace("\\n", "\n").replace("\\t", "\t"))
                        .problems())
                .noneMatch(line -> line.contains("\n"))
                .anySatisfy(line -> assertThat(line).startsWith("compose.yaml:" + problem));
    }

    @ParameterizedTest
    @ValueSource(strings = {"image", "build"})
    void reportsInvalidImageOrBuildOnce(String key) {
        assertThat(InMemoryProject.compose("services: {a: {" + key + ": '${NONE:?which}'}}")
                        .problems())
                .containsExactly("compose.yaml:1:23: '${NONE:?which}': the variable NONE must have a value: which");
    }

    @Test
    void reportsProblemInSharedAliasOnce() {
        assertThat(InMemoryProject.compose("""
                        x-all: &all {image: a, init: perhaps, depends_on: [one, two]}
                        services:
                          a: *all
                          b: {<<: *all, depends_on: []}
                        """).problems())
                .containsExactly(
                        "compose.yaml:1:30: services.a.init: 'perhaps' is not a boolean: use true or false",
                        "compose.yaml:3:3: services.a: the service depends on 'one', which does not exist",
                        "compose.yaml:3:3: services.a: the service depends on 'two', which does not exist");
    }

    @Test
    void modeWithoutLeadingZeroIsDecimal() {
        assertThat(InMemoryProject.compose("""
                        services: {web: {image: a, secrets: [{source: s, mode: 440}]}}
                        secrets: {s: {external: true}}
                        """).problems())
                .containsExactly("compose.yaml:1:56: services.web.secrets.mode: a mode without a leading 0 is decimal:"
                        + " in octal, this mode is 0670");
    }

    @Test
    void rejectsFilesThatAreTooDeepOrTooLarge() {
        String bomb = IntStream.rangeClosed(1, 9)
                .mapToObj(level -> "l" + level + ": &l" + level + " ["
                        + ("*l" + (level - 1) + ",").repeat(10).replace("*l0", "x") + "]")
                .collect(Collectors.joining("\n"));

        assertThat(InMemoryProject.compose("a: " + "[".repeat(20_000)).problems())
                .containsExactly("compose.yaml:1:103: values are nested more than 100 levels deep");
        assertThat(InMemoryProject.compose(bomb).problems())
                .singleElement()
                .asString()
                .endsWith("the file has more than 500000 values, including aliases");
        assertThat(new InMemoryProject()
                        .with("compose.yaml", new byte[10 << 20])
                        .problems())
                .containsExactly("compose.yaml: the file is larger than 8 MiB");
        assertThat(new InMemoryProject()
                        .with("compose.yaml", new byte[] {0x7f, 'E', 'L', 'F', 0, 1})
                        .problems())
                .containsExactly("compose.yaml:1:1: it has NUL characters: save the file as UTF-8");
        assertThat(new InMemoryProject().problems("none.yaml"))
                .first()
                .isEqualTo("none.yaml: cannot read the file: no such file or directory");
    }

    /** The size of a very large real project, which must stay within the limits. */
    @Test
    void readsManyServicesWithSharedAliases() {
        String anchors = IntStream.range(0, 20)
                .mapToObj(i ->
                        "x-" + i + ": &a" + i + " {environment: &e" + i + " {A" + i + ": 1, B: 2}, restart: always}")
                .collect(Collectors.joining("\n"));
        String services = IntStream.range(0, 57)
                .mapToObj(i -> "  s" + i + ":\n    <<: [*a" + i % 20 + ", *a" + (i + 1) % 20
                        + "]\n    image: a\n    environment: {<<: *e" + i % 20 + ", C: 3}")
                .collect(Collectors.joining("\n"));

        assertThat(InMemoryProject.compose(anchors + "\nservices:\n" + services)
                        .project()
                        .services())
                .hasSize(57)
                .allSatisfy((name, service) -> assertThat(
                                service.spec().getTask().getContainer().getEnvList())
                        .hasSize(3));
    }

    @Test
    void rejectsDirectoryAsFile() {
        assertThat(new ComposeReader(new LocalFiles())
                        .read(ProjectRequest.of("/", List.of("tmp"), Map.of()).named("x"))
                        .problems())
                .first()
                .asString()
                .isEqualTo("tmp: cannot read the file: it is a directory");
    }

    @Test
    void portRangesReserveTheirMemory() {
        InMemoryProject files = InMemoryProject.compose("services: {web: {image: a, ports: ['1-65535:1-65535']}}");
        AtomicLong reserved = new AtomicLong();
        try (RequestMemory _ = RequestMemory.bind(reserved::addAndGet)) {
            files.project();
        }
        assertThat(reserved).hasValueGreaterThan(65_535L * 100);
    }

    @Test
    void mergesAFileThatHasNoProjectName() {
        Sources root = new Sources() {
            @Override
            public byte[] read(String path, int maxBytes) {
                return "services: {web: {image: a}}".getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public boolean exists(String path) {
                return path.equals("/compose.yaml");
            }
        };
        ComposeReader.Joined merged = new ComposeReader(root).join(ProjectRequest.of("/", List.of(), Map.of()), true);

        assertThat(merged.problems()).isEmpty();
        assertThat(merged.tree()).containsOnlyKeys("services");
    }
}
