package org.skep.itests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.skep.api.volume.VolumeDriver;
import org.skep.daemon.SwarmBundles;

/** Changes a driver and its library in a running framework. The container requires a public class. */
@ExtendWith(FelixExtension.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("basic")
public class PluginLifecycleIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Map<String, byte[]> jars(int version, String fault) throws IOException {
        Map<String, byte[]> jars = new LinkedHashMap<>();
        for (String file : new FaultyPlugin(Path.of(System.getProperty(FelixExtension.STATE_DIRECTORY)))
                .withLibrary(version, fault)) {
            jars.put(file, Files.readAllBytes(Path.of(file)));
        }
        return jars;
    }

    private static SwarmBundles bundles(BundleContext context) {
        return WiringIT.service(context, SwarmBundles.class);
    }

    private static void assertDriver(BundleContext context, int version) throws InvalidSyntaxException {
        assertThat(context.getServiceReferences(VolumeDriver.class, "(skep.driver=faulty)"))
                .map(driver -> driver.getBundle().getVersion().getMajor())
                .containsExactly(version);
    }

    @Test
    @Order(1)
    public void installsAndUpdatesTogether(BundleContext context) throws Exception {
        WiringIT.register(context);
        for (int version : List.of(1, 2)) {
            bundles(context).install(jars(version, "none"), TIMEOUT, digest -> true);
            assertDriver(context, version);
        }
    }

    @Test
    @Order(2)
    public void refusesEachJarAlone(BundleContext context) throws Exception {
        jars(3, "none")
                .forEach(
                        (file, jar) -> assertThatThrownBy(() -> bundles(context).check(file, jar))
                                .hasMessageContaining("package lib"));
        assertDriver(context, 2);
    }

    @Test
    @Order(3)
    public void restoresBothAfterAFailedOrBlockedStart(BundleContext context) throws Exception {
        assertThatThrownBy(() -> bundles(context).install(jars(4, "throws"), TIMEOUT, digest -> true))
                .hasMessageContaining("no licence file");
        assertDriver(context, 2);

        assertThatThrownBy(() -> bundles(context).install(jars(5, "blocks"), Duration.ofSeconds(2), digest -> true))
                .hasMessageContaining("timed out");
        assertDriver(context, 2);
        assertThat(bundles(context).present().get(FaultyPlugin.BUNDLE).problem())
                .contains("timed out");
    }

    @Test
    @Order(4)
    public void removesTheLibraryOnlyAfterTheDriver(BundleContext context) throws Exception {
        assertThatThrownBy(() -> bundles(context).remove("lib")).hasMessageContaining("is needed");

        bundles(context).remove(FaultyPlugin.BUNDLE);
        bundles(context).remove("lib");

        assertThat(bundles(context).present()).isEmpty();
    }
}
