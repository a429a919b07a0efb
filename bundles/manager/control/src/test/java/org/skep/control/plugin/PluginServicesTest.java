package org.skep.control.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.skep.control.server.ManagerFixture.assertRefused;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.skep.api.SkepException;

class PluginServicesTest {

    private static final String SERVICE = "service";

    private final PluginServices<String> services = new PluginServices<>(Duration.ofMinutes(1));

    private static PluginService<String> addTo(PluginServices<String> services) {
        services.add("org.example", SERVICE);
        return services.all().get(0);
    }

    @Test
    void sortsServicesByOwner() {
        services.add("org.b", "first");
        services.add("org.a", "second");

        assertThat(services.all().stream().map(service -> service.owner())).containsExactly("org.a", "org.b");
    }

    @Test
    void passesOnErrorsForUsersAndWrapsOtherFailures() {
        PluginService<String> service = addTo(services);
        SkepException refusal = SkepException.user("INVALID", "refused", "");

        assertThatThrownBy(() -> service.start(any -> {
                            throw refusal;
                        })
                        .getOrCancel())
                .isSameAs(refusal);
        assertRefused(
                "PLUGIN_FAILED",
                "plug-in org.example failed",
                () -> service.start(any -> {
                            throw new NoClassDefFoundError("Missing");
                        })
                        .getOrCancel());
        assertThat(service.start(String::length).getOrCancel()).isEqualTo(SERVICE.length());
    }

    @Test
    void startsNoSecondCallWhileACallHangs() {
        PluginService<String> service = addTo(new PluginServices<>(Duration.ofMillis(10)));
        Semaphore release = new Semaphore(0);
        AtomicBoolean secondCallRan = new AtomicBoolean();
        PluginService<String>.Call<String> hung = service.start(text -> {
            release.acquireUninterruptibly();
            return text;
        });

        assertRefused("PLUGIN_FAILED", "did not respond", hung::get);
        assertRefused(
                "PLUGIN_FAILED",
                "did not respond",
                () -> service.start(any -> secondCallRan.getAndSet(true)).getOrCancel());

        // Calls run in order, so the cancelled call would have run before this call.
        Semaphore done = new Semaphore(0);
        service.start(text -> {
            done.release();
            return text;
        });
        release.release();
        done.acquireUninterruptibly();
        assertThat(secondCallRan).isFalse();
        assertThat(hung.get()).isEqualTo(SERVICE);
    }

    @Test
    void failsCallsAfterRemoval() {
        PluginService<String> service = addTo(services);

        services.remove(SERVICE);

        assertThat(services.all()).isEmpty();
        assertRefused(
                "PLUGIN_FAILED",
                "was stopped",
                () -> service.start(String::length).getOrCancel());
    }
}
