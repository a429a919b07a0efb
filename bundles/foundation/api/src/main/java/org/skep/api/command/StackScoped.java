package org.skep.api.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.osgi.service.component.annotations.ComponentPropertyType;

/**
 * Makes a command available to users who are limited to stacks. While such a user runs the command, the views and
 * transactions of {@code Swarm} contain only the services, tasks and secrets of the user's stacks. The command must
 * filter the plug-in's own resources with {@code SwarmView.scope()}.
 */
@ComponentPropertyType
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface StackScoped {

    String PREFIX_ = "skep.";
}
