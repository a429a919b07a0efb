package org.skep.access.audit;

import java.util.LinkedHashMap;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.control.access.PluginChangeListener;

/** Records the changes that plug-ins make to services, in the leader's audit log. */
@Component
public final class PluginAudit implements PluginChangeListener {

    private final Audit audit;

    @Activate
    public PluginAudit(@Reference Audit audit) {
        this.audit = audit;
    }

    @Override
    public void serviceChanged(String plugin, String user, String service, String change) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("event", "plugin-change");
        fields.put("plugin", plugin);
        fields.put("user", user);
        fields.put("service", service);
        fields.put("change", change);
        audit.record(new AuditEvent(fields));
    }
}
