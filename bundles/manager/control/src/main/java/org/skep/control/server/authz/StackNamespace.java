package org.skep.control.server.authz;

import java.util.Locale;
import java.util.stream.Stream;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.command.StackScope;
import org.skep.api.swarm.Indexed;
import org.skep.control.Stacks;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Annotations;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.rules.Dependents;
import org.skep.rules.SpecsInUse;
import org.skep.store.TableIndex;
import org.skep.store.View;

/**
 * Decides which unused names a limited user may take. Without this rule, the user could create a volume that another
 * stack adopts later, or mount a volume that exists only in an engine. The owner of an existing object never depends on
 * the object's name.
 */
public record StackNamespace(View view, StackScope scope) {
    private static final TableIndex<Service> BY_STACK =
            SpecsInUse.index(spec -> Stream.of(Stacks.nameOf(spec.getAnnotations())));

    /** Returns the specifications of the user's services, including those that the rollback of a failed change needs. */
    public Stream<ServiceSpec> ownSpecs() {
        Indexed<Service> byStack = view.services().by(BY_STACK);
        return SpecsInUse.required(
                        view,
                        byStack.keys().stream()
                                .filter(scope::includes)
                                .flatMap(byStack::get)
                                .toList())
                .filter(this::isOwn);
    }

    public boolean isOwn(ServiceSpec spec) {
        return scope.includes(Stacks.nameOf(spec.getAnnotations()));
    }

    /** Whether a service of the stack may use the secret, which the same deploy may create. */
    public boolean mayUseSecret(String stack, String name) {
        return view.secrets().named(name).isPresent()
                ? StackView.of(view, scope).secrets().named(name).isPresent()
                : includes(stack, VolumeNamePattern.exactly(name));
    }

    /** Checks the stack and the name of a new object. */
    void checkNew(String noun, Annotations object) {
        String stack = Stacks.nameOf(object);
        String action = "cannot create " + noun + " " + ErrorValues.sanitize(object.getName());
        if (stack.isEmpty()) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    action + " outside a stack: you are limited to the stacks " + scope,
                    "declare the " + noun + " in a Compose file, or add the label " + Stacks.LABEL + "=STACK");
        }
        scope.require(stack);
        if (!includes(stack, VolumeNamePattern.exactly(object.getName()))) {
            throw SkepException.user(
                    ErrorCodes.FORBIDDEN,
                    action + ": the name is outside stack " + ErrorValues.sanitize(stack),
                    "use a name that starts with " + ErrorValues.sanitize(stack)
                            + "_, and not with the name of another stack");
        }
    }

    /** The name {@code shop_x_db} is reserved for the stack {@code shop_x} if that stack exists. */
    boolean includes(String stack, VolumeNamePattern name) {
        return name.text().startsWith(stack.toLowerCase(Locale.ROOT) + "_")
                && otherStacks()
                        .noneMatch(other -> other.length() >= stack.length()
                                && new VolumeNamePattern(other + "_", true).overlaps(name));
    }

    /** Returns names in lower case. The volumes of a removed stack keep the stack's name reserved. */
    Stream<String> otherStacks() {
        return new Dependents(view)
                .stacks()
                .filter(stack -> !stack.isEmpty() && !scope.includes(stack))
                .map(stack -> stack.toLowerCase(Locale.ROOT));
    }
}
