package org.skep.api.command;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks an {@link OptionsFirst} command whose parameters are a target (such as a task), a program and the program's
 * arguments. The arguments may contain passwords in any form, so they appear neither in the history nor in the audit
 * log.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RunsProgram {}
