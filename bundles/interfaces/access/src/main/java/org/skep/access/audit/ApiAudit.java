package org.skep.access.audit;

import java.time.Duration;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.http.AnswerListener;
import org.skep.http.Exchange;

/**
 * Records HTTP requests that change something or are refused. Query strings and request bodies are not recorded,
 * because they may contain secrets.
 */
@Component
public final class ApiAudit implements AnswerListener {

    private static final Set<String> READ_ONLY_METHODS = Set.of("GET", "HEAD", "OPTIONS");

    private static final int FORBIDDEN = 403;

    private final Audit audit;

    @Activate
    public ApiAudit(@Reference Audit audit) {
        this.audit = audit;
    }

    @Override
    public void answered(Exchange exchange, int status, Duration duration) {
        if (!READ_ONLY_METHODS.contains(exchange.method()) || status == FORBIDDEN) {
            audit.record(AuditEvent.request(
                    exchange.caller().user(),
                    exchange.caller().origin(),
                    exchange.method(),
                    exchange.path(),
                    status,
                    duration));
        }
    }
}
