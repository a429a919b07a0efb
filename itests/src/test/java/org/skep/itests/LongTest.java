package org.skep.itests;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Marks a scenario that occupies both processors of a test machine for a long time. Together, these scenarios would
 * exceed the time limit of CI, so {@code .ci/run --long} runs them. Other runs list them as skipped.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("long")
@EnabledIfSystemProperty(named = "skep.long", matches = "true", disabledReason = "needs -Dskep.long")
public @interface LongTest {}
