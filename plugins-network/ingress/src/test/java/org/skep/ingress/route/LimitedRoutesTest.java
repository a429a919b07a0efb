package org.skep.ingress.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.skep.api.swarm.LimitedChange;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.testkit.TestService;
import org.skep.testkit.TestSwarm;

class LimitedRoutesTest {

    private static ServiceDefinition service(String name, String route) {
        return TestService.replicated(name, 1).option(Route.OPTION, route).definition();
    }

    private static void change(String before, String after, String other) {
        try (TestSwarm swarm = new TestSwarm()) {
            LimitedRoutes.check(
                    new LimitedChange(
                            service("own", after),
                            List.of(service("own", before)),
                            List.of(service("other", other)),
                            secret -> true),
                    swarm.view());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "k.test/shop:80|k.test/shop:80,tls=off|k.test:80",
                "k.test/shop:80|k.test/shop:80,tls=secret:own|k.test:80",
                "k.test/shop:80,tls=acme|k.test/shop:80|k.test:80",
                "k.test/shop:80,tls=acme|own.test:80|k.test:80",
                "k.test/shop:80|k.test/shop:80,hsts=true|k.test:80",
                "*.k.test:80|*.k.test:80,tls=off|www.k.test:80"
            })
    void refusesChangesThatAffectASharedHostName(String before, String after, String other) {
        assertThatThrownBy(() -> change(before, after, other)).hasMessageContaining("cannot change tls or hsts");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "k.test/shop:80,tls=off|k.test/shop:81,tls=off,sticky=true|k.test:80",
                "k.test/shop:80|k.test/shop:80,tls=internal|k.test:80",
                "k.test/shop:80,tls=off|k.test/shop:80|k.test:80,tls=off",
                "k.test/shop:80|own.test:80|k.test:80",
                "own.test:80|own.test:80,tls=off|k.test:80"
            })
    void acceptsOtherChanges(String before, String after, String other) {
        assertThatCode(() -> change(before, after, other)).doesNotThrowAnyException();
    }

    /** One deploy can remove the key from both services. */
    @Test
    void doesNotRelyOnTheKeyOfAnotherOwnService() {
        LimitedChange change = new LimitedChange(
                service("a", "k.test/a:80"),
                List.of(service("a", "k.test/a:80,tls=acme"), service("b", "k.test/b:80,tls=acme")),
                List.of(service("other", "k.test:80")),
                secret -> true);
        try (TestSwarm swarm = new TestSwarm()) {
            assertThatThrownBy(() -> LimitedRoutes.check(change, swarm.view()))
                    .hasMessageContaining("cannot change tls");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "bank.example.com:80,tls=internal|false",
                "vault.internal:80|false",
                "*.lan:80|false",
                "vault.internal:80,tls=off|true",
                "shop.example.com:80|true",
                "pr-1.shop.test:80|true",
                "old.lan/new:80|true"
            })
    void restrictedOperatorGetsOnlyPermittedNamesFromTheInternalCa(String route, boolean permitted) {
        try (TestSwarm swarm = new TestSwarm()) {
            swarm.set(IngressSettings.INTERNAL_NAMES, "wiki.lan,*.shop.test");
            swarm.deploy(TestService.replicated("web", 1).option(Route.OPTION, "old.lan:80"));

            assertThat(catchThrowable(() -> new InternalNames(swarm.view()).check(service("web", route))) == null)
                    .isEqualTo(permitted);
        }
    }
}
