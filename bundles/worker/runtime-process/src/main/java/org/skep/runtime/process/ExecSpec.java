package org.skep.runtime.process;

import java.io.ByteArrayOutputStream;
import org.skep.api.runtime.ExecOptions;

/**
 * The specification of an exec command for {@code exec.pl}. It contains only the settings that differ from the task's
 * settings.
 */
record ExecSpec(ExecOptions options, ProcessSpec taskSpec) {

    byte[] bytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        options.command().forEach(word -> ProcessSpec.put(out, "arg", word));
        options.env().forEach(variable -> ProcessSpec.put(out, "env", variable));
        if (!options.workdir().isEmpty()) {
            ProcessSpec.put(out, "cwd", taskSpec.directory(options.workdir()).toString());
        }
        if (!options.user().isEmpty()) {
            ProcessSpec.put(out, "user", options.user());
        }
        if (options.input()) {
            ProcessSpec.put(out, "input", "1");
        }
        if (options.terminal()) {
            ProcessSpec.put(out, "terminal", "1");
        }
        return out.toByteArray();
    }
}
