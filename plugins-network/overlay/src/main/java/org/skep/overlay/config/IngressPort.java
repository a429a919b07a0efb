package org.skep.overlay.config;

import java.util.Locale;
import org.skep.api.runtime.PublishedPort;

/** A port that the routing mesh publishes on every host. */
public record IngressPort(PublishedPort.Protocol protocol, int number) {

    public static IngressPort of(PublishedPort published) {
        return new IngressPort(published.protocol(), published.published());
    }

    public String protocolName() {
        return protocol.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the port in the format of {@code docker port}. */
    @Override
    public String toString() {
        return number + "/" + protocolName();
    }
}
