package org.skep.template;

/** A part of a template that evaluates to a value. */
interface Expression {

    Object value(TemplateScope scope);
}
