package org.skep.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;
import org.skep.api.network.NetworkDescription;
import org.skep.api.network.NetworkDriver;
import org.skep.api.testing.NetworkDriverContract;

class PredefinedNetworkDriverTest {

    @Nested
    class Host extends NetworkDriverContract {

        @Override
        protected NetworkDriver driver() {
            return new HostNetworkDriver();
        }

        @Override
        protected NetworkDriver restarted() {
            return driver();
        }

        @Override
        protected NetworkDescription network() {
            return named("host");
        }
    }

    @Nested
    class None extends NetworkDriverContract {

        @Override
        protected NetworkDriver driver() {
            return new NoneNetworkDriver();
        }

        @Override
        protected NetworkDriver restarted() {
            return driver();
        }

        @Override
        protected NetworkDescription network() {
            return named("none");
        }
    }

    @Test
    void returnsItsNameToRuntime() throws InterruptedException {
        assertThat(new HostNetworkDriver().ensure(named("host"))).isEqualTo("host");
        assertThat(new NoneNetworkDriver().ensure(named("none"))).isEqualTo("none");
    }

    @Test
    void allowsOnlyOneInstance() {
        assertThatThrownBy(() -> new HostNetworkDriver().validate(named("mine")))
                .isInstanceOf(SkepException.class)
                .hasMessage("only one instance of \"host\" network is allowed");
    }

    private static NetworkDescription named(String name) {
        return new NetworkDescription("id", name, Map.of(), Map.of(), List.of(), false, false);
    }
}
