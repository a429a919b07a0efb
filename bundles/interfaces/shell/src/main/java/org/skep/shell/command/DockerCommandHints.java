package org.skep.shell.command;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Hints for commands that Skep does not have, mostly Docker's. A bundle that provides one of these commands takes
 * precedence.
 */
final class DockerCommandHints {

    private static final Map<String, String> HINTS = new TreeMap<>();

    static {
        addHint("this command is not supported", "volume update");
        addHint(
                "use 'docker' on the host",
                "build, builder, buildx, commit, cp, diff, image, images, import, load, manifest, pause, port, push, rename,"
                        + " rmi, save, search, tag, unpause");
        addHint(
                "nodes pull the images of their tasks automatically; to pull other images, use 'docker' on the host",
                "pull");
        addHint(
                "use 'service create IMAGE' to run a service; for a standalone container, use 'docker' on the host",
                "run, create");
        addHint("'service ps SERVICE' lists the tasks of a service, 'node ps' those of a node", "ps");
        addHint("use 'service ps' to list tasks, and 'task exec' or 'task logs' to access them", "container");
        addHint(
                "use 'task exec', which works on any node, as in 'task exec -it SERVICE.1 sh'",
                "exec, attach, service exec");
        addHint("use 'service logs SERVICE' or 'task logs TASK'", "logs");
        addHint("specify the object type, as in 'service inspect', 'task inspect' or 'node inspect'", "inspect");
        addHint("specify the object type, as in 'service ls' or 'node ls'", "ls");
        addHint("specify the object type, as in 'service rm' or 'node rm'", "rm");
        addHint("'task stats' shows all tasks, 'service top SERVICE' the tasks of a service", "stats, top");
        addHint("use 'service stop SERVICE' or 'stack stop STACK'", "stop, kill");
        addHint("use 'service start SERVICE' or 'stack start STACK'", "start");
        addHint("use 'service update --force SERVICE' to replace a service's tasks", "restart, service restart");
        addHint("use 'info' or 'events'; for other system commands, use 'docker' on the host", "system");
        addHint(
                "a plugin runs as soon as it is installed; use 'bundle stop' to stop it on one node",
                "plugin enable, plugin disable");
        addHint("start skepd on each host, then run 'swarm join' there", "machine, docker-machine");
        addHint("the daemon is 'skepd', and 'swarm join' adds its node to a swarm", "swarmd, dockerd");
        addHint("use 'info' to show the swarm, or 'swarm join-token worker' to print the join command", "cluster");
        addHint("use 'ssh -p 8022 USER@HOST' to connect to skepd on another host", "-H, --host, -c, --context");
        addHint(
                "run this command in your system shell",
                "alias, bash, cd, export, sh, ssh, apt, curl, git, ip, mkdir, ping, systemctl, vi, vim, wget, yum");
        addHint(
                "run this line in your system shell, as in 'COMMAND | skep secret create NAME -'",
                "cat, openssl, printf");
        addHint("use 'overview' for the whole swarm, or 'swarm status' for its managers", "status");
    }

    private DockerCommandHints() {}

    private static void addHint(String hint, String commands) {
        for (String command : commands.split(", ")) {
            HINTS.put(command, hint);
        }
    }

    /** @param command the first one or two words of an unknown command */
    static Optional<String> hint(String command) {
        return Optional.ofNullable(HINTS.get(command));
    }
}
