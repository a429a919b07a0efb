package org.skep.template;

/** A part of a template that writes output. */
interface TemplateNode {

    void render(TemplateScope scope, StringBuilder out);
}
