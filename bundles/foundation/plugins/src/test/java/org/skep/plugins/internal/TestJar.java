package org.skep.plugins.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Builds bundles that contain no classes. */
final class TestJar {

    private final Manifest manifest = new Manifest();
    private String component = "";

    private TestJar() {}

    static TestJar of(String name, String version) {
        TestJar jar = new TestJar();
        jar.manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        return jar.with("Bundle-ManifestVersion", "2")
                .with("Bundle-SymbolicName", name)
                .with("Bundle-Version", version);
    }

    TestJar with(String header, String value) {
        manifest.getMainAttributes().putValue(header, value);
        return this;
    }

    TestJar exporting(String packages) {
        return with("Export-Package", packages);
    }

    TestJar importing(String packages) {
        return with("Import-Package", packages);
    }

    TestJar withDriver(Class<?> type, String name) {
        component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Driver">
                  <property name="skep.driver" value="%s"/>
                  <service><provide interface="%s"/></service>
                </scr:component>
                """.formatted(name, type.getName());
        return with("Service-Component", "OSGI-INF/*.xml");
    }

    byte[] bytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest)) {
            if (!component.isEmpty()) {
                jar.putNextEntry(new JarEntry("OSGI-INF/Driver.xml"));
                jar.write(component.getBytes(StandardCharsets.UTF_8));
            }
            jar.finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
