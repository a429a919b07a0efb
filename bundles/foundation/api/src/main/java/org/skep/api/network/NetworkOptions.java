package org.skep.api.network;

/** The overlay driver options that managers also interpret. The names are those of Docker swarm mode. */
public final class NetworkOptions {

    /** Enables encryption of the traffic between hosts. */
    public static final String ENCRYPTED = "encrypted";

    /** The VXLAN network identifier (VNI). */
    public static final String VXLAN_ID = "com.docker.network.driver.overlay.vxlanid_list";

    private NetworkOptions() {}
}
