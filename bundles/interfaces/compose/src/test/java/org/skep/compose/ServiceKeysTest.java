package org.skep.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.protocol.ConfigReference;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.ContainerSpec.Ulimit;
import org.skep.protocol.EndpointSpec.ResolutionMode;
import org.skep.protocol.HealthConfig;
import org.skep.protocol.HostAccess;
import org.skep.protocol.HostAccess.DeviceRequest;
import org.skep.protocol.HostAccess.Namespace;
import org.skep.protocol.Mount;
import org.skep.protocol.NetworkAttachmentConfig;
import org.skep.protocol.PortConfig;
import org.skep.protocol.PortConfig.PublishMode;
import org.skep.protocol.Resources;
import org.skep.protocol.RestartPolicy;
import org.skep.protocol.RestartPolicy.RestartCondition;
import org.skep.protocol.SecretReference;
import org.skep.protocol.ServiceDependency;
import org.skep.protocol.ServiceDependency.Condition;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.UpdateConfig;
import org.skep.protocol.UpdateConfig.UpdateOrder;
import org.skep.protocol.value.Devices;

/** Tests how the keys of a service map to its spec. */
class ServiceKeysTest {

    @Test
    void mapsContainerKeys() {
        ContainerSpec container = InMemoryProject.compose("""
                services:
                  web:
                    image: nginx:1.27
                    command: nginx -g 'daemon off;'
                    entrypoint: [/entry, "22:22"]
                    working_dir: /srv
                    user: 1000:1000
                    hostname: "{{.Node.Hostname}}"
                    tty: yes
                    read_only: true
                    stop_grace_period: 1m30s
                    stop_signal: SIGQUIT
                    labels:
                      - a.b=c=d
                      - bare
                """).container("web");

        assertThat(container.getImage()).isEqualTo("nginx:1.27");
        assertThat(container.getArgsList()).containsExactly("nginx", "-g", "daemon off;");
        assertThat(container.getCommandList()).containsExactly("/entry", "22:22");
        assertThat(container.getDir()).isEqualTo("/srv");
        assertThat(container.getUser()).isEqualTo("1000:1000");
        assertThat(container.getHostname()).isEqualTo("{{.Node.Hostname}}");
        assertThat(container.getTty()).isTrue();
        assertThat(container.getReadOnly()).isTrue();
        assertThat(container.getStopGracePeriod())
                .isEqualTo(Duration.newBuilder().setSeconds(90).build());
        assertThat(container.getLabelsMap())
                .containsOnly(
                        Map.entry("a.b", "c=d"),
                        Map.entry("bare", ""),
                        Map.entry("com.docker.stack.namespace", "shop"));
    }

    @Test
    void keepsVariablesAsWritten() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    environment:
                      A: yes
                      B: 0444
                      C: 1.10
                      D: 1e3
                      E: 2020-01-02
                      F: 22:22
                      G: "null"
                      HOME:
                      UNSET:
                      EMPTY: ""
                """).variable("HOME", "/root");

        assertThat(files.container("web").getEnvList())
                .containsExactly(
                        "A=yes",
                        "B=0444",
                        "C=1.10",
                        "D=1e3",
                        "E=2020-01-02",
                        "EMPTY=",
                        "F=22:22",
                        "G=null",
                        "HOME=/root",
                        "UNSET");
    }

    @Test
    void mapsDeployKeys() {
        ServiceSpec spec = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    restart: always
                    deploy:
                      replicas: 3
                      endpoint_mode: dnsrr
                      labels: {traefik.enable: true}
                      resources:
                        limits: {cpus: 0.50, memory: 50M, pids: 100}
                        reservations: {cpus: "0.25"}
                      restart_policy: {condition: on-failure, max_attempts: 3}
                      update_config: {parallelism: 2, order: start-first}
                      placement:
                        constraints: [node.role==worker]
                        preferences: [{spread: node.labels.zone}]
                        max_replicas_per_node: 2
                """).service("web").spec();

        assertThat(spec.getAnnotations().getName()).isEqualTo("shop_web");
        assertThat(spec.getAnnotations().getLabelsMap())
                .containsEntry("traefik.enable", "true")
                .containsEntry("com.docker.stack.image", "a");
        assertThat(spec.getReplicated().getReplicas()).isEqualTo(3);
        assertThat(spec.getEndpoint().getMode()).isEqualTo(ResolutionMode.DNSRR);
        assertThat(spec.getTask().getResources().getLimits())
                .isEqualTo(Resources.newBuilder()
                        .setNanoCpus(500_000_000)
                        .setMemoryBytes(50 << 20)
                        .build());
        assertThat(spec.getTask().getContainer().getPidsLimit()).isEqualTo(100);
        assertThat(spec.getTask().getRestart())
                .isEqualTo(RestartPolicy.newBuilder()
                        .setCondition(RestartCondition.ON_FAILURE)
                        .setDelay(Duration.newBuilder().setSeconds(5))
                        .setMaxAttempts(3)
                        .build());
        assertThat(spec.getUpdate())
                .returns(2L, UpdateConfig::getParallelism)
                .returns(UpdateOrder.START_FIRST, UpdateConfig::getOrder)
                .returns(Duration.newBuilder().setSeconds(5).build(), UpdateConfig::getMonitor);
        assertThat(spec.getTask().getPlacement().getConstraintsList()).containsExactly("node.role==worker");
        assertThat(spec.getTask().getPlacement().getPreferences(0).getSpread().getSpreadDescriptor())
                .isEqualTo("node.labels.zone");
    }

    @ParameterizedTest
    @CsvSource({
        "no, NONE, 0",
        "\"no\", NONE, 0",
        "always, ANY, 0",
        "unless-stopped, ANY, 0",
        "on-failure:4, ON_FAILURE, 4"
    })
    void mapsRestartKey(String written, RestartCondition condition, long attempts) {
        RestartPolicy restart = InMemoryProject.compose("services: {web: {image: a, restart: " + written + "}}")
                .service("web")
                .spec()
                .getTask()
                .getRestart();

        assertThat(restart.getCondition()).isEqualTo(condition);
        assertThat(restart.getMaxAttempts()).isEqualTo(attempts);
    }

    @Test
    void leavesRestartPolicyUnsetByDefault() {
        assertThat(InMemoryProject.compose("services: {web: {image: a}}")
                        .service("web")
                        .spec()
                        .getTask()
                        .hasRestart())
                .isFalse();
    }

    @Test
    void mapsVersion2Keys() {
        ServiceSpec spec = InMemoryProject.compose("""
                version: "2.4"
                services:
                  web:
                    image: a
                    mem_limit: 1g
                    memswap_limit: 1.5g
                    mem_reservation: 256m
                    cpus: 1.5
                    pids_limit: -1
                    scale: 2
                """).service("web").spec();

        assertThat(spec.getTask().getResources().getLimits().getMemoryBytes()).isEqualTo(1L << 30);
        assertThat(spec.getTask().getResources().getSwapBytes().getValue()).isEqualTo(1L << 29);
        assertThat(spec.getTask().getResources().getLimits().getNanoCpus()).isEqualTo(1_500_000_000);
        assertThat(spec.getReplicated().getReplicas()).isEqualTo(2);
    }

    @Test
    void mapsHealthCheck() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  shell:
                    image: a
                    healthcheck: {test: curl -f http://localhost || exit 1, interval: 10s, retries: 5}
                  words:
                    image: a
                    healthcheck: {test: [CMD, true]}
                  none:
                    image: a
                    healthcheck: {disable: true, test: x}
                """);

        assertThat(files.container("shell").getHealthcheck())
                .returns(List.of("CMD-SHELL", "curl -f http://localhost || exit 1"), HealthConfig::getTestList)
                .returns(5, HealthConfig::getRetries);
        assertThat(files.container("words").getHealthcheck().getTestList()).containsExactly("CMD", "true");
        assertThat(files.container("none").getHealthcheck().getTestList()).containsExactly("NONE");
    }

    @ParameterizedTest
    @CsvSource({
        "80, 0:80/TCP",
        "8080:80, 8080:80/TCP",
        "53:53/udp, 53:53/UDP",
        "8000-8001:80-81, 8000:80/TCP 8001:81/TCP",
        "8000-8001:80, 8000:80/TCP 8001:80/TCP",
        "0.0.0.0:80:80, 80:80/TCP",
        "'{target: 80, published: \"8080\"}', 8080:80/TCP",
        "'{target: 80, published: 8080, protocol: udp}', 8080:80/UDP"
    })
    void publishesPorts(String written, String ports) {
        List<PortConfig> published = InMemoryProject.compose("services: {web: {image: a, ports: [" + written + "]}}")
                .service("web")
                .spec()
                .getEndpoint()
                .getPortsList();

        assertThat(published.stream()
                        .map(port -> port.getPublishedPort() + ":" + port.getTargetPort() + "/" + port.getProtocol()))
                .containsExactly(ports.split(" "));
        assertThat(published).allMatch(port -> port.getPublishMode() == PublishMode.INGRESS);
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:81:80, 127.0.0.1",
        "'\"[::1]:81:80\"', ::1",
        "'{target: 80, published: 81, host_ip: 10.0.0.1}', 10.0.0.1"
    })
    void publishesPortOnlyOnGivenAddress(String written, String address) {
        assertThat(InMemoryProject.compose("services: {web: {image: a, ports: [" + written + "]}}")
                        .service("web")
                        .spec()
                        .getEndpoint()
                        .getPortsList())
                .containsExactly(PortConfig.newBuilder()
                        .setPublishedPort(81)
                        .setTargetPort(80)
                        .setPublishMode(PublishMode.HOST)
                        .setHostIp(address)
                        .build());
    }

    @Test
    void mapsVolumeBindAndTmpfsMounts() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    volumes:
                      - /anonymous
                      - v:/v:ro,nocopy
                      - ./conf/:/conf:ro
                      - ~/docs:/docs
                      - {type: volume, source: nfs, target: /nfs, volume: {subpath: web}}
                      - {type: tmpfs, target: /cache, tmpfs: {size: 10m, mode: 0o1777}}
                    tmpfs: "/run:size=64m,mode=1770,exec,uid=1000"
                    shm_size: 128m
                volumes:
                  v:
                  nfs: {driver: local, driver_opts: {type: nfs, device: ":/export"}}
                """).variable("HOME", "/home/ann");
        Map<String, Mount> mounts = files.container("web").getMountsList().stream()
                .collect(Collectors.toMap(Mount::getTarget, mount -> mount));

        assertThat(mounts.get("/anonymous")).returns("", Mount::getSource).returns(Mount.Type.VOLUME, Mount::getType);
        assertThat(mounts.get("/v"))
                .returns("shop_v", Mount::getSource)
                .returns(true, Mount::getReadonly)
                .returns(true, mount -> mount.getVolumeOptions().getNocopy());
        assertThat(mounts.get("/conf"))
                .returns(Mount.Type.BIND, Mount::getType)
                .returns("/shop/conf", Mount::getSource)
                .returns(true, mount -> mount.getBindOptions().getCreatemountpoint());
        assertThat(mounts.get("/docs").getSource()).isEqualTo("/home/ann/docs");
        assertThat(mounts.get("/nfs").getVolumeOptions().getSubpath()).isEqualTo("web");
        assertThat(mounts.get("/nfs").getVolumeOptions().getDriverConfig().getOptionsMap())
                .containsEntry("device", ":/export");
        assertThat(mounts.get("/cache").getTmpfsOptions().getMode()).isEqualTo(01777);
        assertThat(mounts.get("/run").getTmpfsOptions())
                .returns(64L << 20, Mount.TmpfsOptions::getSizeBytes)
                .returns(01770, Mount.TmpfsOptions::getMode);
        assertThat(mounts.get("/dev/shm").getTmpfsOptions().getSizeBytes()).isEqualTo(128L << 20);
    }

    @Test
    void emptyEntrypointOverridesImageEntrypoint() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  text: {image: a, entrypoint: "", command: fish}
                  list: {image: a, entrypoint: []}
                  none: {image: a, entrypoint: }
                """);

        assertThat(files.container("text").getCommandList()).containsExactly("");
        assertThat(files.container("list").getCommandList()).containsExactly("");
        assertThat(files.container("none").getCommandList()).isEmpty();
    }

    @Test
    void mapsSecretsAndConfigs() {
        ContainerSpec container = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    secrets: [password, {source: key, target: tls.key, uid: 103, mode: 0440}]
                    configs: [{source: site, target: /etc/site.conf}]
                secrets:
                  password: {environment: PASSWORD}
                  key: {external: true, name: tls_v2}
                configs:
                  site: {content: "listen ${PORT}"}
                """)
                .variable("PASSWORD", "secret")
                .variable("PORT", "80")
                .container("web");

        assertThat(container.getSecretsList())
                .extracting(SecretReference::getSecretName)
                .containsExactly("shop_password", "tls_v2");
        assertThat(container.getSecrets(0).getFile().getName()).isEqualTo("password");
        assertThat(container.getSecrets(0).getFile().getMode()).isEqualTo(0444);
        assertThat(container.getSecrets(1).getFile().getUid()).isEqualTo("103");
        assertThat(container.getSecrets(1).getFile().getMode()).isEqualTo(0440);
        assertThat(container.getConfigsList())
                .extracting(ConfigReference::getConfigName)
                .containsExactly("shop_site");
        assertThat(container.getConfigs(0).getFile().getName()).isEqualTo("/etc/site.conf");
    }

    @Test
    void mapsNetworks() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    networks: {front: {aliases: [www], ipv4_address: 10.5.0.7}, back: }
                    links: [db:database]
                  db: {image: a, networks: [back]}
                  other: {image: a}
                  host: {image: a, network_mode: host}
                networks:
                  back:
                  front: {external: true, name: proxy}
                  unused:
                """);

        assertThat(files.service("web").spec().getTask().getNetworksList())
                .containsExactly(
                        NetworkAttachmentConfig.newBuilder()
                                .setTarget("proxy")
                                .addAliases("www")
                                .addAliases("web")
                                .addAddresses("10.5.0.7")
                                .build(),
                        NetworkAttachmentConfig.newBuilder()
                                .setTarget("shop_back")
                                .addAliases("web")
                                .build());
        assertThat(files.service("db").spec().getTask().getNetworks(0).getAliasesList())
                .containsExactly("database", "db");
        assertThat(files.service("other").spec().getTask().getNetworks(0).getTarget())
                .isEqualTo("shop_default");
        assertThat(files.service("host").spec().getTask().getNetworks(0).getTarget())
                .isEqualTo("host");
        assertThat(files.project().networks()).containsOnlyKeys("front", "back", "default");
    }

    @Test
    void keepsDottedNameAsAlias() {
        InMemoryProject files = InMemoryProject.compose("""
                services:
                  front.web: {image: a, networks: [shop.lan], depends_on: [data.db]}
                  data.db: {image: a, networks: [shop.lan, other.lan]}
                networks:
                  shop.lan:
                  other.lan: {external: true}
                """);
        ServiceSpec web = files.service("front.web").spec();

        assertThat(web.getAnnotations().getName()).isEqualTo("shop_front-web");
        assertThat(web.getDependsOn(0).getService()).isEqualTo("shop_data-db");
        assertThat(web.getTask().getNetworksList())
                .containsExactly(NetworkAttachmentConfig.newBuilder()
                        .setTarget("shop_shop-lan")
                        .addAliases("front.web")
                        .build());
        assertThat(files.service("data.db").spec().getTask().getNetworksList())
                .extracting(NetworkAttachmentConfig::getTarget)
                .containsExactly("other.lan", "shop_shop-lan");
    }

    @Test
    void treatsBridgeDriverAsUnset() {
        Project project = InMemoryProject.compose("""
                services:
                  web: {image: a, networks: [usual, own]}
                networks:
                  usual: {driver: bridge}
                  own: {driver: bridge, driver_opts: {com.docker.network.bridge.name: shop0}}
                """).project();

        assertThat(project.networks().get("usual").spec().hasDriverConfig()).isFalse();
        assertThat(project.networks().get("own").spec().getDriverConfig().getName())
                .isEqualTo("bridge");
    }

    @Test
    void mapsEmptyDnsSearch() {
        assertThat(InMemoryProject.compose("services: {web: {image: a, dns_search: ''}}")
                        .container("web")
                        .getDnsConfig()
                        .getSearchList())
                .containsExactly(".");
    }

    @Test
    void warnsAboutUnknownMountOptions() {
        assertThat(InMemoryProject.compose("services: {web: {image: a, volumes: ['/a:/b:r0']}}")
                        .problems())
                .containsExactly("compose.yaml:1:38: services.web.volumes: the option 'r0' has no effect: use ro, rw or"
                        + " nocopy");
    }

    @Test
    void mapsKernelKeys() {
        ContainerSpec container = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    cap_add: [net_admin, ALL]
                    cap_drop: CHOWN
                    ulimits: {nproc: 65535, nofile: {soft: 1024, hard: -1}}
                    sysctls: [net.core.somaxconn=1024]
                    security_opt: ["no-new-privileges:true", seccomp=unconfined]
                    extra_hosts: ["db:10.0.0.5", "gw=host-gateway", "six:[::1]"]
                    dns: 10.0.0.53
                """).container("web");

        assertThat(container.getCapabilityAddList()).containsExactly("CAP_NET_ADMIN", "ALL");
        assertThat(container.getCapabilityDropList()).containsExactly("CAP_CHOWN");
        assertThat(container.getUlimitsList())
                .containsExactly(
                        Ulimit.newBuilder()
                                .setName("nproc")
                                .setSoft(65535)
                                .setHard(65535)
                                .build(),
                        Ulimit.newBuilder()
                                .setName("nofile")
                                .setSoft(1024)
                                .setHard(-1)
                                .build());
        assertThat(container.getPrivileges().getNoNewPrivileges()).isTrue();
        assertThat(container.getHostsList()).containsExactly("10.0.0.5 db", "host-gateway gw", "::1 six");
        assertThat(container.getDnsConfig().getNameserversList()).containsExactly("10.0.0.53");
    }

    @Test
    void mapsHostAccessKeys() {
        ContainerSpec container = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    privileged: true
                    devices:
                      - /dev/fuse
                      - /dev/sda:/dev/xvda:r
                      - {source: /dev/net/tun, permissions: rw}
                    pid: host
                    ipc: shareable
                    userns_mode: host
                """).container("web");

        assertThat(container.getHost().getPrivileged()).isTrue();
        assertThat(container.getHost().getDevicesList())
                .extracting(Devices::print)
                .containsExactly("/dev/fuse:/dev/fuse:rwm", "/dev/sda:/dev/xvda:r", "/dev/net/tun:/dev/net/tun:rw");
        assertThat(container.getHost().getNamespacesList()).containsExactly(Namespace.PID, Namespace.USER);
    }

    @Test
    void hasNoHostAccessByDefault() {
        assertThat(InMemoryProject.compose("services: {web: {image: a, privileged: false, devices: [], ipc: private}}")
                        .container("web")
                        .hasHost())
                .isFalse();
    }

    @Test
    void mapsDependsOn() {
        ServiceSpec spec = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    depends_on:
                      db: {condition: service_healthy}
                      migrate: {condition: service_completed_successfully}
                      debug: {condition: service_started, required: false}
                    links: [cache]
                  db: {image: a}
                  migrate: {image: a}
                  debug: {image: a, profiles: [dev]}
                  cache: {image: a}
                """).service("web").spec();

        assertThat(spec.getDependsOnList().stream()
                        .collect(Collectors.toMap(ServiceDependency::getService, ServiceDependency::getCondition)))
                .containsOnly(
                        Map.entry("shop_db", Condition.HEALTHY),
                        Map.entry("shop_migrate", Condition.COMPLETED),
                        Map.entry("shop_cache", Condition.STARTED));
    }

    @Test
    void containerNameIsAnAliasUnlessAServiceHasThatName() {
        InMemoryProject project = InMemoryProject.compose("""
                services:
                  web: {image: a, container_name: front}
                  old: {image: a, container_name: web}
                """);

        assertThat(project.service("web").spec().getTask().getNetworks(0).getAliasesList())
                .containsExactly("front", "web");
        assertThat(project.service("old").spec().getTask().getNetworks(0).getAliasesList())
                .containsExactly("old");
    }

    @Test
    void warnsAboutAPullPolicyThatAStackDoesNotFollow() {
        assertThat(InMemoryProject.compose("""
                services:
                  web: {image: a, pull_policy: never}
                  db: {image: a, pull_policy: always}
                """).problems())
                .singleElement()
                .asString()
                .contains("web", "--resolve-image");
    }

    @Test
    void keepsComposeOnlySettings() {
        Service service = InMemoryProject.compose("""
                services:
                  web:
                    build: {context: ./web, args: [VERSION]}
                    container_name: front
                    depends_on: {db: {condition: service_healthy, restart: true}}
                    links: [cache]
                  db: {image: a}
                  cache: {image: a}
                """).variable("VERSION", "7").service("web");

        assertThat(service.spec().getTask().getContainer().getImage()).isEqualTo("shop-web");
        assertThat(service.build()).hasValueSatisfying(build -> {
            assertThat(build.context()).isEqualTo("/shop/web");
            assertThat(build.args()).containsEntry("VERSION", "7");
        });
        assertThat(service.containerName()).isEqualTo("front");
        assertThat(service.dependsOn())
                .containsOnly(
                        Map.entry("db", new Dependency(Dependency.Condition.SERVICE_HEALTHY, true, true)),
                        Map.entry("cache", new Dependency(Dependency.Condition.SERVICE_STARTED, true, false)));
    }

    @Test
    void mapsDeviceRequests() {
        HostAccess host = InMemoryProject.compose("""
                services:
                  web:
                    image: a
                    gpus: all
                    device_cgroup_rules: ["c 189:* rmw"]
                    deploy:
                      resources:
                        reservations:
                          devices: [{driver: nvidia, device_ids: ["0", "3"], capabilities: [gpu, utility]}]
                """).container("web").getHost();

        assertThat(host.getDeviceRulesList()).containsExactly("c 189:* rmw");
        assertThat(host.getRequestsList())
                .containsExactly(
                        DeviceRequest.newBuilder()
                                .setCount(-1)
                                .addCapabilities("gpu")
                                .build(),
                        DeviceRequest.newBuilder()
                                .setDriver("nvidia")
                                .addAllIds(List.of("0", "3"))
                                .addAllCapabilities(List.of("gpu", "utility"))
                                .build());
    }

    @Test
    void readsTheUmaskAndOmitsTheNameAlias() {
        InMemoryProject files = InMemoryProject.compose(
                "services: {web: {image: a, umask: 0027, networks: {default: {use_service_name_alias: false, aliases: [www]}}}}");

        assertThat(files.problems()).isEmpty();
        var task = files.project().services().get("web").spec().getTask();
        assertThat(task.getContainer().getLabelsMap()).containsEntry("org.skep.umask", "027");
        assertThat(task.getNetworks(0).getAliasesList()).containsExactly("www");
    }
}
