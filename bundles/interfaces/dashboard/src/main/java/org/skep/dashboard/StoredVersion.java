package org.skep.dashboard;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.util.Sha256;
import org.skep.control.Control;
import org.skep.http.Exchange;
import org.skep.protocol.Service;
import org.skep.rules.CheckedUpdates;

/**
 * Identifies the stored revisions of the service or stack that an action changes. The text of a preview is not
 * sufficient, because that text hides values such as those of variables.
 */
record StoredVersion(Control control) {

    /** The query names the subject with {@code service} or {@code stack}. Returns an empty text without a subject. */
    String of(Exchange exchange, DashboardUser user) {
        String service = DashboardHandler.parameter(exchange, "service", "");
        String stack = DashboardHandler.parameter(exchange, "stack", "");
        if (service.isEmpty() && stack.isEmpty()) {
            return "";
        }
        try {
            String revisions = user.principal()
                    .get(() -> stack.isEmpty() ? describe(control.services().get(service)) : describeStack(stack));
            return HexFormat.of().formatHex(Sha256.of(revisions.getBytes(StandardCharsets.UTF_8)));
        } catch (SkepException e) {
            // The command reports the error, unless the command creates the stack.
            return e.code();
        }
    }

    private String describeStack(String stack) {
        return Stream.concat(
                        control.services().ofStack(stack).stream()
                                .map(StoredVersion::describe)
                                .sorted(),
                        control.stacks().history(stack).stream().map(revision -> String.valueOf(revision.getNumber())))
                .collect(Collectors.joining(","));
    }

    /** A promotion adds no revision, but changes what a rollback does. */
    private static String describe(Service service) {
        return service.getId() + "@" + service.getRevision()
                + (CheckedUpdates.isUnpromoted(service) ? " canaries" : "");
    }
}
