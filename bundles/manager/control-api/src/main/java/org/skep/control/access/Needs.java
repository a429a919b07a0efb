package org.skep.control.access;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.osgi.service.component.annotations.ComponentPropertyType;

/** The permission that a built-in command needs. Commands of plug-ins declare a role with {@code Requires} instead. */
@ComponentPropertyType
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface Needs {

    /** The prefix of the component property name, as OSGi defines it for component property types. */
    String PREFIX_ = "skep.";

    Permission value();
}
