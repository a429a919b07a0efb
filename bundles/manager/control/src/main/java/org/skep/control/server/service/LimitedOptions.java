package org.skep.control.server.service;

import java.util.List;
import java.util.Map;
import org.skep.api.command.StackScope;
import org.skep.api.swarm.LimitedChange;
import org.skep.api.swarm.ServiceDefinition;
import org.skep.api.swarm.ServiceOption;
import org.skep.control.Stacks;
import org.skep.control.server.authz.StackNamespace;
import org.skep.control.server.authz.StackView;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ServiceSpec;
import org.skep.store.View;

/** Prepares the checks of the plug-in options that a user who is limited to stacks sets. */
record LimitedOptions(View view, StackScope scope) {

    static final String LABEL_PREFIX = "skep.";

    /** Rejects a changed option that no running plug-in can check. The plug-in would apply the option later. */
    void checkDeclared(ServiceSpec spec, List<ServiceOption> options) {
        String name = spec.getAnnotations().getName();
        Map<String, String> stored = StackView.of(view, scope)
                .services()
                .named(name)
                .map(service -> service.getSpec().getAnnotations().getLabelsMap())
                .orElse(Map.of());
        spec.getAnnotations().getLabelsMap().forEach((label, value) -> {
            if (label.startsWith(LABEL_PREFIX)
                    && !value.equals(stored.get(label))
                    && options.stream().noneMatch(option -> option.label().equals(label))) {
                throw scope.forbidden("set the label " + ErrorValues.sanitize(label) + " of service " + name
                        + ", which no running plug-in checks");
            }
        });
    }

    LimitedChange change(ServiceSpec spec) {
        String stack = Stacks.nameOf(spec.getAnnotations());
        StackNamespace namespace = new StackNamespace(view, scope);
        return new LimitedChange(
                new SpecDefinition(spec),
                namespace.ownSpecs().<ServiceDefinition>map(SpecDefinition::new).toList(),
                new ServicesAfterChange(view, List.of(), namespace::isOwn).all(),
                secret -> namespace.mayUseSecret(stack, secret));
    }
}
