package org.skep.shell.commands.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.skep.api.command.Outcome;
import org.skep.command.support.field.SpecChanges;
import org.skep.control.testing.CommandRunner;
import org.skep.control.testing.Fakes;
import org.skep.protocol.Annotations;
import org.skep.protocol.Network;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.ServiceSpec;

/** Tests the output of {@code inspect}, {@code --pretty} and {@code history} for a service that uses every flag. */
class EveryFieldTest {

    private static final String LINE = """
            --name web --replicas 3 --replicas-max-per-node 3 --constraint node.role==manager \
            --placement-pref spread=node.labels.zone --placement-strategy binpack \
            --depends-on db:healthy \
            --workdir /srv --user 1000:1000 --group audio --hostname web-{{.Task.Slot}} --tty --init \
            --stop-signal SIGINT --stop-grace-period 30s --entrypoint sh --with-registry-auth --no-resolve-image \
            --env B=line --env-file app.env --label tier=front --label a --container-label x=y \
            --log-driver json-file --log-opt max-size=1m --log-opt labels=a --mount source=data,target=/data \
            --mount type=tmpfs,target=/tmp,tmpfs-size=64m \
            --secret key --config source=app.conf,target=/etc/app.conf,uid=1,gid=2,mode=0440 \
            --publish mode=host,published=8080,target=80 --network front --endpoint-mode dnsrr \
            --dns 10.0.0.1 --dns-option ndots:2 --dns-search example.test --host db:10.0.0.5 \
            --limit-cpu 0.5 --limit-memory 64m --limit-pids 7 --reserve-cpu .25 --reserve-memory 32m \
            --memory-swap 1g --memory-swappiness 0 --generic-resource gpu=2 \
            --read-only --cap-add net_admin --cap-drop ALL --isolation process --sysctl net.core.somaxconn=9 \
            --sysctl kernel.shmmax=1 --ulimit nofile=1:2 --oom-score-adj -5 \
            --privileged --device /dev/fuse --host-namespace pid \
            --restart-condition on-failure --restart-delay 1s --restart-max-attempts 4 --restart-window 1m \
            --health-cmd true --health-interval 5s --health-timeout 1s --health-start-period 3s \
            --health-start-interval 100ms --health-retries 2 \
            --update-parallelism 2 --update-delay 1s --update-monitor 9s --update-max-failure-ratio 0.25 \
            --update-failure-action rollback --update-order start-first --update-max-wait 1m \
            --rollback-parallelism 0 --rollback-delay 2s --rollback-monitor 8s --rollback-max-failure-ratio 0.5 \
            --rollback-failure-action continue --rollback-order start-first --rollback-max-wait 2m""";

    /** Flags that do not change the spec, or that conflict with other flags. */
    private static final Set<String> EXCLUDED_FLAGS = Set.of(
            "--detach",
            "--wait",
            "--timeout",
            "--if-not-exists",
            "--quiet",
            "--mode",
            "--max-concurrent",
            "--no-healthcheck");

    private final ServiceFlagRunner lines = new ServiceFlagRunner();

    @Test
    void commandLineUsesEveryFlag() {
        assertThat(CommandRunner.commandLine(lines.create()).getCommandSpec().options())
                .filteredOn(option -> !option.hidden() && !EXCLUDED_FLAGS.contains(option.longestName()))
                .allSatisfy(option -> assertThat(LINE + " ").contains(option.longestName() + " "));
    }

    @Test
    void outputShowsEveryField() throws IOException {
        lines.session.file("app.env", "A=file\nB=file\n");
        lines.control.networks.add(Network.newBuilder()
                .setId("n1")
                .setSpec(NetworkSpec.newBuilder()
                        .setAnnotations(Annotations.newBuilder().setName("front")))
                .build());
        ServiceSpec spec = lines.created((LINE + " alpine:3 a b").split(" "));
        lines.control.services.clear();
        lines.control.services.add(
                Fakes.service("web", 1).toBuilder().setSpec(spec).build());

        String shown = String.join(
                "\n",
                String.join("\n", inspected().toList()),
                CommandRunner.print(inspect("--pretty", "web")),
                String.join("\n", SpecChanges.between(Fakes.spec("web", 1), spec)),
                "");
        try (InputStream expected = getClass().getResourceAsStream("every-field.txt")) {
            assertThat(shown).isEqualTo(new String(expected.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    private Outcome inspect(String... words) {
        return CommandRunner.run(
                new ServiceInspect(lines.control, List::of, InstantSource.fixed(Fakes.NOW)), lines.session, words);
    }

    private Stream<String> inspected() {
        Map<?, ?> service =
                (Map<?, ?>) ((Outcome.Objects) inspect("web")).objects().get(0);
        return leaves("Spec", service.get("Spec"));
    }

    /** Flattens a tree to its values, each with its path. */
    private static Stream<String> leaves(String path, Object value) {
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            return map.entrySet().stream().flatMap(entry -> leaves(path + "." + entry.getKey(), entry.getValue()));
        }
        return value instanceof List<?> list && list.stream().allMatch(Map.class::isInstance)
                ? list.stream().flatMap(element -> leaves(path + "[]", element))
                : Stream.of(path + " " + value);
    }
}
