package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.compose.reader.ComposeReader;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Mount;
import org.skep.protocol.ServiceSpec;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;

/** Tests how the files of a project are found and merged. */
class ProjectFilesTest {

    @Test
    void laterFilesOverride() {
        InMemoryProject files = new InMemoryProject().with("a.yaml", """
                services:
                  web:
                    image: a
                    command: one two
                    read_only: true
                    environment: {A: 1, B: 1}
                    ports: ["443:443", "443:443/udp"]
                    volumes: ["one:/data", "two:/more"]
                    cap_add: [CHOWN]
                    healthcheck: {test: first, interval: 3s}
                    logging: {driver: syslog, options: {tag: x}}
                    deploy: {replicas: 3, labels: [a=1]}
                volumes: {one: , two: }
                """).with("b.yaml", """
                services:
                  web:
                    command: three
                    read_only: false
                    environment: [B=2]
                    ports: ["443:443", "80:80"]
                    volumes: ["two:/data"]
                    cap_add: [CHOWN, KILL]
                    healthcheck: {test: second}
                    logging: {driver: json-file}
                    deploy: {replicas: 0, labels: {b: 2}}
                """);
        ServiceSpec spec =
                files.project("a.yaml", "b.yaml").services().get("web").spec();
        ContainerSpec container = spec.getTask().getContainer();

        assertThat(container.getImage()).isEqualTo("a");
        assertThat(container.getArgsList()).containsExactly("three");
        assertThat(container.getReadOnly()).isFalse();
        assertThat(container.getEnvList()).containsExactly("A=1", "B=2");
        assertThat(spec.getEndpoint().getPortsCount()).isEqualTo(3);
        assertThat(container.getMountsList()).extracting(Mount::getSource).containsExactly("shop_two", "shop_two");
        assertThat(container.getCapabilityAddList()).containsExactly("CAP_CHOWN", "CAP_KILL");
        assertThat(container.getHealthcheck().getTestList()).containsExactly("CMD-SHELL", "second");
        assertThat(container.getHealthcheck().getInterval().getSeconds()).isEqualTo(3);
        assertThat(spec.getTask().getLogDriver().getOptionsMap()).isEmpty();
        assertThat(spec.getReplicated().getReplicas()).isZero();
        assertThat(spec.getAnnotations().getLabelsMap()).containsEntry("a", "1").containsEntry("b", "2");
    }

    @Test
    void mergedOutputDescribesSameProject() {
        InMemoryProject files = InMemoryProject.compose("""
                x-all: &all {restart: always, networks: [front]}
                services:
                  web:
                    <<: *all
                    image: a
                    depends_on: [db]
                    environment: {HOME: , MODE: 0444, PRICE: "5$$"}
                    ports: ["80:80"]
                    volumes: ["data:/data:ro,nocopy", "./etc:/etc"]
                  db: {<<: *all, image: b}
                networks: {front: }
                volumes: {data: }
                """);
        Map<String, Object> tree =
                new ComposeReader(files).join(files.request(), true).tree();
        String written = new Dump(DumpSettings.builder().build()).dumpToString(tree);

        assertThat(InMemoryProject.compose(written).project()).isEqualTo(files.project());
        assertThat(written).contains("read_only: true");
    }

    @Test
    void mergedOutputKeepsVariablesWithoutInterpolation() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web:
                    image: "a:${TAG:-1}"
                    environment: ["A=${B}", "C=${D}"]
                    extra_hosts: {db: "${DB:-10.0.0.5}"}
                    ports: ["${PORT:-80}:8080", "443:443"]
                """);

        assertThat(new ComposeReader(files).join(files.request(), false).tree())
                .isEqualTo(Map.of(
                        "services",
                        Map.of(
                                "web",
                                Map.of(
                                        "image",
                                        "a:${TAG:-1}",
                                        "environment",
                                        Map.of("A", "${B}", "C", "${D}"),
                                        "extra_hosts",
                                        List.of("db=${DB:-10.0.0.5}"),
                                        "ports",
                                        List.of("${PORT:-80}:8080", Map.of("published", 443L, "target", 443L))))));
    }

    @Test
    void honorsResetAndOverrideTags() {
        InMemoryProject files = new InMemoryProject()
                .with("a.yaml", "services: {web: {image: a, ports: ['80:80'], environment: {A: 1, B: 1}, user: x}}")
                .with("b.yaml", """
                        x-none: &none
                          user: !reset null
                        services:
                          web:
                            <<: *none
                            ports: !override ["81:81"]
                            environment: {A: !reset }
                        """);
        ServiceSpec spec =
                files.project("a.yaml", "b.yaml").services().get("web").spec();

        assertThat(spec.getEndpoint().getPortsList()).singleElement().matches(port -> port.getTargetPort() == 81);
        assertThat(spec.getTask().getContainer().getEnvList()).containsExactly("B=1");
        assertThat(spec.getTask().getContainer().getUser()).isEmpty();
    }

    @Test
    void supportsMergeKeysAndMultipleDocuments() {
        InMemoryProject files = InMemoryProject.compose("""
                x-one: &one {image: one, user: one}
                x-two: &two {image: two, hostname: two}
                services:
                  web:
                    image: own
                    <<: [*one, *two]
                ---
                services:
                  web: {working_dir: /second}
                """);

        assertThat(files.container("web"))
                .returns("own", ContainerSpec::getImage)
                .returns("one", ContainerSpec::getUser)
                .returns("two", ContainerSpec::getHostname)
                .returns("/second", ContainerSpec::getDir);
    }

    @Test
    void includesOtherProjects() {
        InMemoryProject files = InMemoryProject.compose("""
                include:
                  - db/compose.yaml
                  - {path: [cache/a.yaml, cache/b.yaml], project_directory: ., env_file: cache/vars}
                services:
                  web: {image: a, depends_on: [db, cache]}
                  db: {hostname: mine}
                """)
                .with("db/compose.yaml", "services: {db: {image: 'db:$TAG', volumes: ['./data:/data']}}")
                .with("db/.env", "TAG=7")
                .with("cache/vars", "TAG=8")
                .with("cache/a.yaml", "services: {cache: {image: 'cache:$TAG', volumes: ['./data:/data']}}")
                .with("cache/b.yaml", "services: {cache: {user: b}}");

        assertThat(files.container("db"))
                .returns("db:7", ContainerSpec::getImage)
                .returns("mine", ContainerSpec::getHostname)
                .returns("/shop/db/data", db -> db.getMounts(0).getSource());
        assertThat(files.container("cache"))
                .returns("cache:8", ContainerSpec::getImage)
                .returns("b", ContainerSpec::getUser)
                .returns("/shop/data", cache -> cache.getMounts(0).getSource());
    }

    @Test
    void extendsServices() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web: {extends: {service: app, file: common/base.yaml}, environment: {B: 2}}
                  worker: {extends: web, command: work}
                """).with("common/base.yaml", """
                services:
                  root: {image: a, volumes: ["./x:/x"]}
                  app: {extends: root, environment: [A=1, B=1]}
                """);

        assertThat(files.container("worker"))
                .returns("a", ContainerSpec::getImage)
                .returns(List.of("work"), ContainerSpec::getArgsList)
                .returns(List.of("A=1", "B=2"), ContainerSpec::getEnvList)
                .returns("/shop/common/x", worker -> worker.getMounts(0).getSource());
    }

    @Test
    void filesIncludeAndExtendEachOther() {
        InMemoryProject files = InMemoryProject.compose("""
                include: [db.yaml]
                services:
                  base: {image: a}
                  web: {extends: {file: common.yaml, service: app}}
                """)
                .with("db.yaml", "services: {db: {extends: {file: compose.yaml, service: base}}}")
                .with("common.yaml", "{include: [log.yaml], services: {app: {extends: log}}}")
                .with("log.yaml", "services: {log: {extends: {file: base.yaml, service: root}}}")
                .with("base.yaml", "services: {root: {image: b}}");

        assertThat(files.container("db").getImage()).isEqualTo("a");
        assertThat(files.container("web").getImage()).isEqualTo("b");
    }

    @Test
    void mergedOutputRebasesPaths() {
        InMemoryProject files = InMemoryProject.compose("""
                include: [db/compose.yaml]
                services:
                  web: {extends: {file: common/base.yaml, service: app}, label_file: own}
                secrets: {pw: {labels: {a: b}}}
                """)
                .with("own", "b=2")
                .with("common/base.yaml", "services: {app: {image: a, label_file: labels}}")
                .with("common/labels", "a=1")
                .with("db/compose.yaml", """
                        services:
                          db:
                            build: .
                            env_file: vars
                            secrets: [pw]
                            volumes: ["./data:/data", "old:/old", "/etc:/etc", {type: bind, source: more, target: /more}]
                        volumes: {old: {driver: local, driver_opts: {type: none, o: bind, device: ./old}}}
                        secrets: {pw: {file: ./pw.txt}}
                        """)
                .with("db/vars", "A=1")
                .with("db/pw.txt", "secret");
        Project project = files.project();

        assertThat(project.secrets().get("pw").spec().getData().toStringUtf8()).isEqualTo("secret");
        assertThat(files.container("web").getLabelsMap())
                .containsEntry("a", "1")
                .containsEntry("b", "2");
        assertThat(project.volumes().get("old").spec().getDriver().getOptionsMap())
                .containsEntry("device", "/shop/db/old");
        for (boolean filled : List.of(true, false)) {
            Map<String, Object> tree =
                    new ComposeReader(files).join(files.request(), filled).tree();
            assertThat(tree).doesNotContainKey("include");
            String written = new Dump(DumpSettings.builder().build()).dumpToString(tree);
            assertThat(files.with("all.yaml", written).project("all.yaml")).isEqualTo(project);
        }
    }

    @Test
    void profilesSelectServices() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web: {image: a, depends_on: {debug: {required: false, condition: service_started}}}
                  debug: {image: a, profiles: [dev, test]}
                  setup: {image: a, profiles: setup, network_mode: "service:web"}
                """);

        assertThat(files.project().services()).containsOnlyKeys("web");
        assertThat(files.read(files.request().withProfiles(Set.of("test"))).services())
                .containsOnlyKeys("web", "debug");
        assertThat(files.variable("COMPOSE_PROFILES", "dev, other").project().services())
                .containsOnlyKeys("web", "debug");
        assertThat(files.read(files.request().withProfiles(Set.of("*"))).problems())
                .singleElement()
                .asString()
                .contains(
                        "services.setup.network_mode: a swarm task cannot share the network namespace of another container");
    }

    @Test
    void findsFilesWithDefaultNames() {
        InMemoryProject files = new InMemoryProject()
                .with("docker-compose.yml", "services: {web: {image: a}}")
                .with("docker-compose.override.yml", "services: {web: {user: b}}");

        assertThat(files.container("web").getUser()).isEqualTo("b");
        assertThat(files.read(ProjectRequest.of("/shop/web/src", List.of(), Map.of()))
                        .name())
                .isEqualTo("shop");
        assertThat(files.read(ProjectRequest.of("/elsewhere", List.of(), Map.of()))
                        .problems())
                .singleElement()
                .asString()
                .isEqualTo("/elsewhere: no compose.yaml found in this directory or its parents");
        assertThat(files.with("other.yaml", "services: {other: {image: a}}")
                        .variable("COMPOSE_FILE", "other.yaml:docker-compose.yml")
                        .project()
                        .services())
                .containsOnlyKeys("other", "web");
    }

    @Test
    void envFileCanSetComposeFile() {
        InMemoryProject files = new InMemoryProject()
                .with(".env", "COMPOSE_FILE=compose.yaml:deploy/prod.yaml\nTAG=1")
                .with("compose.yaml", "services: {web: {image: 'a:$TAG'}}")
                .with("deploy/prod.yaml", "services: {web: {user: b}}");

        assertThat(files.container("web"))
                .returns("a:1", ContainerSpec::getImage)
                .returns("b", ContainerSpec::getUser);
    }

    @Test
    void projectDirectoryCanDifferFromFileDirectory() {
        InMemoryProject files = new InMemoryProject()
                .with("docker/compose.yaml", "services: {web: {image: 'a:$TAG', volumes: ['./data:/data']}}")
                .with("docker/.env", "TAG=docker")
                .with("app/.env", "TAG=app");
        Project project = files.read(files.request("docker/compose.yaml").in("app"));

        assertThat(project.name()).isEqualTo("app");
        assertThat(project.services().get("web").spec().getTask().getContainer())
                .returns("a:app", ContainerSpec::getImage)
                .returns("/shop/app/data", web -> web.getMounts(0).getSource());
        assertThat(files.read(files.request().in("docker")).name()).isEqualTo("docker");
    }

    @Test
    void determinesProjectName() {
        InMemoryProject files =
                InMemoryProject.compose("{name: 'my$N', services: {web: {image: 'x/$COMPOSE_PROJECT_NAME'}}}");

        assertThat(files.variable("N", "app").container("web").getImage()).isEqualTo("x/myapp");
        assertThat(files.read(files.request().named("given"))
                        .services()
                        .get("web")
                        .spec()
                        .getAnnotations()
                        .getName())
                .isEqualTo("given_web");
        assertThat(files.variable("COMPOSE_PROJECT_NAME", "env").project().name())
                .isEqualTo("env");
        assertThat(files.read(files.request().named("a b")).problems())
                .first()
                .asString()
                .contains("'a b' is not a valid project name");
    }

    @Test
    void declaresTopLevelResources() {
        Project project = InMemoryProject.compose("""
                services: {web: {image: a, networks: [back]}}
                networks:
                  back: {internal: true, driver_opts: {encrypted: ""}, ipam: {config: [{subnet: 10.5.0.0/24}]}}
                volumes:
                  data: {labels: {a: b}}
                  old: {external: {name: before}}
                secrets:
                  key: {file: ./key.pem}
                configs:
                  site: {content: hello, name: site-v2, template_driver: golang}
                """).with("key.pem", "pem").project();

        assertThat(project.networks().get("back").spec().getInternal()).isTrue();
        assertThat(project.networks().get("back").spec().getIpam().getConfigs(0).getSubnet())
                .isEqualTo("10.5.0.0/24");
        assertThat(project.volumes().get("data").spec().getAnnotations().getLabelsMap())
                .containsOnly(Map.entry("a", "b"), Map.entry("com.docker.stack.namespace", "shop"));
        assertThat(project.volumes().get("old"))
                .returns(true, Declared::external)
                .returns("before", volume -> volume.spec().getAnnotations().getName());
        assertThat(project.secrets().get("key").spec().getData().toStringUtf8()).isEqualTo("pem");
        assertThat(project.configs().get("site").spec())
                .returns("site-v2", config -> config.getAnnotations().getName())
                .returns("golang", config -> config.getTemplating().getName())
                .returns("hello", config -> config.getData().toStringUtf8());
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.8", "'2'", "\"3.13\"", "'1.0'", "anything"})
    void acceptsEveryKeyInEveryVersion(String version) {
        assertThat(InMemoryProject.compose(
                                "version: " + version + "\nservices: {web: {image: a, init: true, cpus: 0.5}}")
                        .problems())
                .isEmpty();
    }

    @Test
    void readsVersion1Files() {
        InMemoryProject files = InMemoryProject.compose("""
                one: {image: httpd, expose: [80]}
                proxy: {image: haproxy, links: [one], ports: ["80:80"], volumes: ["./haproxy:/etc/haproxy:ro"]}
                """);

        assertThat(files.project().services()).containsOnlyKeys("one", "proxy");
        assertThat(files.service("proxy").dependsOn()).containsOnlyKeys("one");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, \uFEFF", "UTF-16LE, \uFEFF", "UTF-16BE, \uFEFF"})
    void readsCommonEncodingsAndLineEndings(String charset, String mark) {
        String text = mark + "services:\r\n  web:\r\n    image: a\r\n    hostname: größe\r\n";

        assertThat(new InMemoryProject()
                        .with("compose.yaml", text.getBytes(Charset.forName(charset)))
                        .container("web")
                        .getHostname())
                .isEqualTo("größe");
    }
}
