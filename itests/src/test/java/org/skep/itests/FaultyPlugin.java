package org.skep.itests;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Builds versions of a plug-in with the volume driver {@code faulty}, whose data is local. */
public record FaultyPlugin(Path directory) {

    public static final String BUNDLE = "org.example.faulty";

    /**
     * Returns the path of a new jar.
     *
     * @param fault {@code none}, {@code unnamed}, {@code waits}, {@code throws when used},
     *     {@code renamed}, or a fault of {@link FaultyDriver}
     */
    public String jar(int version, String fault) {
        return new ComponentJar(
                        BUNDLE, version, "org.skep.api.node,org.skep.api.volume", FaultyDriver.class, component(fault))
                .write(directory.resolve("faulty-" + version + ".jar"));
    }

    /** Returns the path of another bundle with the same driver. */
    public String fork() {
        return new ComponentJar(
                        "fork", 1, "org.skep.api.node,org.skep.api.volume", FaultyDriver.class, component("none"))
                .write(directory.resolve("fork.jar"));
    }

    private static String component(String fault) {
        // No bundle uses this service, so the component is not activated on its own.
        boolean unused = fault.equals("throws when used");
        return """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Driver" init="2">
                  <property name="fault" value="%s"/>
                  <property name="%s" value="%s"/>
                  <property name="skep.data.local" value="true"/>
                  <service><provide interface="%s"/></service>
                  <reference name="node" interface="org.skep.api.node.NodeConfig" parameter="1" %s/>
                  <implementation class="%s"/>
                </scr:component>
                """.formatted(
                        unused ? "throws" : fault,
                        fault.equals("unnamed") ? "other" : "skep.driver",
                        fault.equals("renamed") ? "renamed" : "faulty",
                        unused ? FaultyDriver.class.getName() : "org.skep.api.volume.VolumeDriver",
                        fault.equals("waits") ? "target=\"(missing=true)\"" : "",
                        FaultyDriver.class.getName());
    }

    /** Returns the paths of a driver, and of the only version of a library that the driver accepts. */
    public List<String> withLibrary(int version, String fault) {
        String imports =
                "org.skep.api.node,org.skep.api.volume,lib;version=\"[%d,%d)\"".formatted(version, version + 1);
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        "lib",
                        "Bundle-Version",
                        version + ".0.0",
                        "Export-Package",
                        "lib;version=" + version)
                .forEach(manifest.getMainAttributes()::putValue);
        Path library = directory.resolve("lib-" + version + ".jar");
        try {
            new JarOutputStream(Files.newOutputStream(library), manifest).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.of(
                new ComponentJar(BUNDLE, version, imports, FaultyDriver.class, component(fault))
                        .write(directory.resolve("faulty-" + version + ".jar")),
                library.toString());
    }
}
