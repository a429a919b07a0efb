package org.skep.api.network;

/** The driver options that managers also interpret. */
public final class NetworkOptions {

    /** Enables encryption of the traffic between hosts. */
    public static final String ENCRYPTED = "encrypted";

    /** The VXLAN network identifier (VNI). */
    public static final String VXLAN_ID = "com.docker.network.driver.overlay.vxlanid_list";

    /** The value of {@code --config-from}: a network in each host's engine that has the options and the subnets. */
    public static final String CONFIG_FROM = "config-from";

    private NetworkOptions() {}
}
