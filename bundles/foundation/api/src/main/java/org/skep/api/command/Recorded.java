package org.skep.api.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that the value of a picocli option or parameter is never secret, so that the audit log and the history may
 * contain the value. An argument with completion candidates needs no annotation. Do not annotate the name of a file
 * that contains a secret, because users pass the secret itself by mistake.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER})
public @interface Recorded {}
