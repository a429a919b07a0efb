package org.skep.itests;

import java.nio.file.Path;

/** Builds versions of a plug-in with the volume driver {@code faulty}, whose data is local. */
public record FaultyPlugin(Path directory) {

    public static final String BUNDLE = "org.example.faulty";

    /**
     * Returns the path of a new jar.
     *
     * @param fault {@code none}, {@code unnamed}, {@code waits}, {@code throws when used}, or a fault of {@link FaultyDriver}
     */
    public String jar(int version, String fault) {
        return new ComponentJar(
                        BUNDLE, version, "org.skep.api.node,org.skep.api.volume", FaultyDriver.class, component(fault))
                .write(directory.resolve("faulty-" + version + ".jar"));
    }

    private static String component(String fault) {
        // No bundle uses this service, so the component is not activated on its own.
        boolean unused = fault.equals("throws when used");
        return """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.5.0" name="Driver" init="2">
                  <property name="fault" value="%s"/>
                  <property name="%s" value="faulty"/>
                  <property name="skep.data.local" value="true"/>
                  <service><provide interface="%s"/></service>
                  <reference name="node" interface="org.skep.api.node.NodeConfig" parameter="1" %s/>
                  <implementation class="%s"/>
                </scr:component>
                """.formatted(
                        unused ? "throws" : fault,
                        fault.equals("unnamed") ? "other" : "skep.driver",
                        unused ? FaultyDriver.class.getName() : "org.skep.api.volume.VolumeDriver",
                        fault.equals("waits") ? "target=\"(missing=true)\"" : "",
                        FaultyDriver.class.getName());
    }
}
