package org.skep.shell.commands.content;

import java.util.Map;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Driver;
import org.skep.protocol.Meta;
import org.skep.protocol.Secret;

/** The parts that secrets and configs have in common. */
public record ContentSummary(
        String id, Meta meta, Annotations annotations, ContentVersion version, String driver, Driver templating) {

    public static ContentSummary of(Config config) {
        return new ContentSummary(
                config.getId(),
                config.getMeta(),
                config.getSpec().getAnnotations(),
                config.getContentVersion(),
                "",
                config.getSpec().getTemplating());
    }

    public static ContentSummary of(Secret secret) {
        return new ContentSummary(
                secret.getId(),
                secret.getMeta(),
                secret.getSpec().getAnnotations(),
                secret.getContentVersion(),
                secret.getSpec().getDriver().getName(),
                secret.getSpec().getTemplating());
    }

    public String name() {
        return annotations.getName();
    }

    Map<String, String> labels() {
        return annotations.getLabelsMap();
    }

    /** Returns the number of the newest version. The first version is stored with number 0. */
    public long versionNumber() {
        return Math.max(1, version.getNumber());
    }
}
