package org.skep.shell.render;

/** Gives tests in other packages the YAML that the shell prints for a document. */
public final class YamlOutput {

    private YamlOutput() {}

    public static String of(Object document) {
        return YamlWriter.dump(document);
    }
}
