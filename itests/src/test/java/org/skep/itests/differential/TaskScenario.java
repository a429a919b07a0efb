package org.skep.itests.differential;

import static org.skep.itests.cluster.support.SwarmFixture.eventually;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.skep.itests.hosts.VirtualHost;

/**
 * Runs generated services on the first host, and records how their containers are set up, what a probe in each container
 * reports, and how the tasks end.
 *
 * @param peer the host of the service that the tasks connect to
 */
record TaskScenario(ScriptRunner script, VirtualHost host, VirtualHost peer, List<HostSetting> settings, long seed) {
    private static final int SERVICES = 4;
    private static final String PROGRAM = "sh -c 'trap \"exit 0\" TERM WINCH; sleep 9999 & wait'";

    private static final List<String> IMAGE_CHANGES = List.of(
            "STOPSIGNAL SIGWINCH",
            "USER nobody",
            "VOLUME /anonymous",
            "HEALTHCHECK --interval=2s CMD true",
            "ENTRYPOINT [\"env\", \"ENTRYPOINT=image\"]");

    /** Each # is replaced with the number of the service. */
    private static final List<String> FLAGS = List.of(
            "--hostname name#",
            "--env ROLE=web --workdir /tmp",
            "--user 1000:1000 --group 50",
            "--secret source=token,uid=1000,mode=0440 --config source=settings,target=/settings",
            "--mount source=data#,target=/data --mount type=tmpfs,target=/scratch",
            "--limit-memory 64M --limit-pids 99 --ulimit nproc=500",
            "--host printer:127.0.0.9 --host docker:host-gateway",
            "--dns-search corp.test --dns-option attempts:1",
            "--log-driver logs",
            "--cap-drop MKNOD --sysctl net.core.somaxconn=99",
            "--init");

    /** The networks and ports of each service. A published ingress port requires a virtual IP. */
    private static final List<String> NETWORKS = List.of(
            "--network front --publish 900#:80",
            "--network front --endpoint-mode dnsrr --publish mode=host,published=900#,target=80",
            "--publish 900#:80",
            "");

    void run() {
        script.run("network create -d overlay --subnet 10.81.0.0/24 front");
        script.run("secret create token /etc/passwd");
        script.run("config create settings /etc/passwd");
        script.create("peer", "--network front --endpoint-mode dnsrr --constraint node.hostname==" + peer + " web:v1");
        script.create(
                "public",
                "--network front --endpoint-mode dnsrr --publish mode=host,published=8080,target=80"
                        + " --constraint node.hostname==" + host + " web:v1");
        List<String> names = IntStream.range(0, SERVICES).mapToObj(this::create).toList();
        script.awaitReplicas("peer", "1/1");
        script.awaitReplicas("public", "1/1");
        names.forEach(name -> script.awaitReplicas(name, "1/1"));
        eventually(
                "the peer is reachable",
                () -> exec("public", "timeout 2 wget -qO- http://$(ping -c 1 peer | sed -n 's/.*(\\(.*\\)):.*/\\1/p')/")
                        .contains("web v1"));
        names.parallelStream().forEach(this::recordTask);

        HostSetting.applyFirewallRule(settings, host);
        int status = peer.run("curl", "-s", "-m", "2", "http://" + host.address() + ":8080/")
                .status();
        script.transcript().add("host port", List.of(status == 0 ? "open" : "closed"));
        HostSetting.runScript(host, "reset", settings);

        recordOutcomes(
                "docker stop",
                names,
                () -> names.parallelStream()
                        .forEach(name ->
                                host.engine().docker("stop", container(name)).expectSuccess()));
        names.forEach(name -> script.run("service update --detach --force " + name));
        names.forEach(name -> script.awaitUpdate(name, "completed"));
        names.forEach(name -> script.awaitReplicas(name, "1/1"));
        recordOutcomes("engine restart", names, host.engine()::restart);
    }

    private String create(int number) {
        Choices choices = new Choices(seed * SERVICES + number);
        String name = "task" + number;
        List<String> commit = new ArrayList<>(List.of("commit"));
        choices.someOf(IMAGE_CHANGES).forEach(change -> commit.add("--change=" + change));
        String base = host.engine().docker("create", "busybox").expectSuccess().strip();
        commit.addAll(List.of(base, name));
        host.engine().docker(commit.toArray(String[]::new)).expectSuccess();
        host.engine().docker("rm", base).expectSuccess();
        String flags = String.join(" ", choices.someOf(FLAGS)) + " " + NETWORKS.get(number);
        script.create(
                name,
                flags.replace("#", Integer.toString(number))
                        + " --restart-condition on-failure --restart-delay 0s --update-monitor 1ms"
                        + " --constraint node.hostname==" + host + " " + name + " " + PROGRAM);
        return name;
    }

    private void recordTask(String name) {
        List<String> probe = exec(name, TestResources.read("probe"))
                .lines()
                .map(TaskScenario::withoutAddresses)
                .toList();
        String json = host.engine().docker("inspect", container(name)).expectSuccess();
        List<String> fields = JsonFlattener.lines(json).stream()
                .map(line -> withoutAddresses(line.substring("[].".length())))
                .filter(line -> line.matches("(Config|HostConfig|Mounts|Path|Args|AppArmorProfile)\\b.*"))
                // The engine treats an absent value like an empty value.
                .filter(line -> !line.matches(".* = (null|\"\"|false|0|\\[]|\\{})"))
                .toList();
        script.transcript().add(name + " probe", probe);
        script.transcript().add(name + " inspect", fields);
    }

    private static String withoutAddresses(String line) {
        return line.replaceAll("\\b10\\.81\\.0\\.\\d+", "FRONT")
                .replaceAll("\\b10\\.(0|60)\\.0\\.\\d+", "INGRESS")
                .replaceAll("\\b(172\\.1[78]\\.0|10\\.90\\.\\d+)\\.\\d+", "LOCAL")
                .replaceAll("\\beth\\d", "eth")
                .replaceAll("\\b\\p{XDigit}{12}(\\p{XDigit}{52})?\\b", "HEX");
    }

    /** An orchestrator gives up an ended task and creates its replacement in one step. */
    private void recordOutcomes(String event, List<String> names, Runnable action) {
        List<List<String>> before = names.stream().map(script::desiredTasks).toList();
        action.run();
        for (String name : names) {
            List<String> ended = before.get(names.indexOf(name));
            eventually(name + " has ended", () -> Collections.disjoint(script.desiredTasks(name), ended));
            script.transcript()
                    .add(
                            name + " after " + event,
                            List.of(script.desiredTasks(name).isEmpty() ? "ended" : "replaced"));
        }
    }

    private String exec(String service, String commands) {
        return host.run(
                        commands.getBytes(StandardCharsets.UTF_8),
                        Duration.ofMinutes(1),
                        List.of("docker", "exec", "-i", container(service), "sh", "-s", peer.address()))
                .out();
    }

    private String container(String service) {
        return host.engine()
                .docker("ps", "-q", "--filter", "label=com.docker.swarm.service.name=" + service)
                .expectSuccess()
                .strip();
    }
}
