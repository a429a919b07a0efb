package org.skep.sandbox;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The options of {@code start}. */
record StartOptions(int nodes, boolean containers, boolean dockerRuntime, Optional<String> image, List<String> shares) {

    static StartOptions parse(List<String> words) throws SandboxException {
        Arguments arguments =
                Arguments.parse(words, Set.of("containers"), Set.of("nodes", "runtime", "image", "share"));
        Arguments.requireNone(arguments.operands());
        boolean containers = arguments.has("containers");
        if (containers && arguments.has("runtime")) {
            throw SandboxException.usage("--containers cannot be combined with --runtime");
        }
        for (String option : List.of("image", "share")) {
            if (!containers && arguments.has(option)) {
                throw SandboxException.usage("--" + option + " requires --containers");
            }
        }
        String runtime = arguments.last("runtime").orElse("process");
        if (!Set.of("process", "docker").contains(runtime)) {
            throw SandboxException.usage("invalid --runtime '" + runtime + "': use process or docker");
        }
        boolean docker = runtime.equals("docker");
        String count = arguments.last("nodes").orElse(docker ? "1" : "3");
        if (!count.matches("[1-" + Settings.MAX_NODES + "]")) {
            throw SandboxException.usage(
                    "invalid --nodes '" + count + "': use a number from 1 to " + Settings.MAX_NODES);
        }
        if (docker && !count.equals("1")) {
            throw SandboxException.usage(
                    "--runtime docker allows only one node, because the nodes would share one engine: use --containers");
        }
        return new StartOptions(
                Integer.parseInt(count),
                containers,
                docker,
                arguments.last("image"),
                arguments.options().getOrDefault("share", List.of()));
    }
}
