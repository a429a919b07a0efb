package org.skep.control.access;

/** Receives the changes that plug-ins have made to services. The leader calls a registered service of this type. */
public interface PluginChangeListener {

    /**
     * @param user the user whose command made the change; empty for a controller
     * @param change a description without label values, such as {@code scale to 3}
     */
    void serviceChanged(String plugin, String user, String service, String change);
}
