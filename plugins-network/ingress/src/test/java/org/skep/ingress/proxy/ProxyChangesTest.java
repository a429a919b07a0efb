package org.skep.ingress.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.skep.api.testing.Requirement.HAPROXY;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.skep.api.swarm.SecretValue;
import org.skep.api.testing.Requires;
import org.skep.ingress.certificate.HostCertificate;
import org.skep.ingress.route.CanarySplit;
import org.skep.ingress.route.Maintenance;
import org.skep.ingress.route.Passwords;

/** A change applies only the affected entries, with the same result as a complete update. */
@Requires(HAPROXY)
class ProxyChangesTest extends HaproxyFixture {

    private static final List<String> HOSTS = List.of("a.test", "*.a.test", "x.a.test", "y.a.test", "b.test");
    private static final List<String> SERVICES = List.of("web", "api", "other");
    private static final List<String> OPTIONS =
            List.of("", ",allow=192.0.2.0/24", ",auth=secret:users", ",protocol=h2c");

    @Test
    void aNewRouteAffectsOnlyItsOwnEntries() throws Exception {
        IntStream.range(0, 100).forEach(n -> route("web", "host" + n + ".test:80,tls=acme"));
        apply();
        ProxyInputs before = inputs();

        route("web", "new.test:80,tls=acme");
        certificates.put("new.test", authority.issue("new.test", Instant.now()));

        assertThat(inputs().affectedHosts(before)).containsExactly("new.test");
        assertThat(plan().routes().changedKeys()).containsExactly("new.test/");
        assertThat(plan().hosts().changedKeys()).containsExactly("new.test");
        assertThat(plan().pools().changedKeys()).isEmpty();
        apply();
        assertThat(plan().hasChanges()).isFalse();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void randomChangesLeadToTheStateOfANewPlan(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        apply();
        for (int step = 0; step < 150; step++) {
            IntStream.range(0, random.nextInt(1, 4)).forEach(n -> change(random));
            apply();
            ProxyPlan expected = newPlan();
            expected.update(inputs());
            assertLoaded(expected);
        }
    }

    private void change(SplittableRandom random) {
        String host = pick(random, HOSTS);
        String service = pick(random, SERVICES);
        EchoTask task = pick(random, List.of(first, second));
        String taskId = task.asTaskOf(service).id();
        switch (random.nextInt(12)) {
            case 0 -> bindings.remove(host);
            case 1 -> certificates.remove(host);
            case 2 -> certificates.put(host, issueByAcme(host));
            case 3 -> tasks.put(taskId, task.asTaskOf(service));
            case 4 -> splits = Map.of(service, new CanarySplit(pick(random, List.of(0, 10)), List.of(taskId)));
            case 5 -> maintenance = random.nextBoolean() ? List.of() : List.of(new Maintenance(host, "closed"));
            case 6 ->
                passwords = List.of(Passwords.of("users", Optional.of(new SecretValue("ann:" + service)), "salt"));
            // A restarted daemon reads the state of the process again.
            case 7 -> haproxy = random.nextInt(4) == 0 ? new Haproxy(files) : haproxy;
            default -> {
                String address = host + pick(random, List.of("", "/api"));
                bindings.getOrDefault(host, new ArrayList<>())
                        .removeIf(binding -> binding.route().address().equals(address));
                route(service, address + ":80,tls=acme" + pick(random, OPTIONS));
            }
        }
    }

    /** Sites share only the certificates that come from an ACME server. */
    private HostCertificate issueByAcme(String host) {
        HostCertificate issued = authority.issue(host, Instant.now());
        return new HostCertificate(
                issued.id(), "https://ca.test", issued.chain(), issued.key(), issued.notBefore(), issued.notAfter());
    }

    private static <T> T pick(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private void assertLoaded(ProxyPlan expected) throws IOException {
        ProxyState loaded = ProxyState.read(haproxy.findRunning().orElseThrow(), files);
        assertThat(loaded.entries(files.hostMap())).isEqualTo(expected.hosts().entries());
        assertThat(loaded.certificates())
                .isEqualTo(expected.certificates().entries().keySet());
        for (RuleMap map : RuleMap.values()) {
            assertThat(loaded.entries(files.map(map)))
                    .as(map.name())
                    .isEqualTo(expected.rules(map).entries());
        }

        Map<String, String> routes = new HashMap<>();
        expected.routes().entries().forEach((key, action) -> routes.put(key, action.toMapValue(loaded.backends())));
        assertThat(loaded.entries(files.routeMap())).isEqualTo(routes);

        Map<String, Integer> weights = new HashMap<>();
        expected.pools().entries().forEach((pool, servers) -> {
            for (Server server : servers) {
                weights.put(loaded.backends().get(pool) + "/" + server.name(), server.weight());
            }
        });
        loaded.weights().keySet().removeIf(name -> !loaded.servers().get(name));
        assertThat(loaded.weights()).isEqualTo(weights);
    }
}
