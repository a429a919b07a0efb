package org.skep.overlay.host;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.skep.api.SkepException;
import org.skep.api.file.IoReasons;
import org.skep.api.network.Cidr;
import org.skep.api.util.ChildProcess;

/** Runs commands and reads kernel state on the local Linux host. */
public final class LinuxHostSystem implements HostSystem {

    /** Long enough for a command that writes or lists tens of thousands of entries on a busy host. */
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);

    /** Lists every interface that is up, with its index and its multicast groups. */
    private static final Path IGMP_LIST = Path.of("/proc/net/igmp");

    private static final Pattern INTERFACE_LINE = Pattern.compile("(\\d+)\\s+(\\S+)\\s*:");
    private static final int MAX_REASON_LENGTH = 300;

    /** Network tools are installed here, and the daemon's PATH may omit these directories. */
    private static final String SBIN_DIRECTORIES = "/usr/sbin:/sbin";

    /** The engine uses the second file if the first one points to a local resolver. */
    private static final List<Path> RESOLV_CONF_FILES =
            List.of(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));

    private static final Pattern NAME_SERVER = Pattern.compile("^\\s*nameserver\\s+(?!127\\.)([0-9.]+)\\s*$");

    @Override
    public Optional<Path> findProgram(String name) {
        return ChildProcess.find(name).or(() -> ChildProcess.find(name, SBIN_DIRECTORIES));
    }

    @Override
    public String run(String input, String... command) throws InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.set(
                0,
                findProgram(command[0])
                        .orElseThrow(() -> commandFailed(command, "not found"))
                        .toString());
        try {
            ChildProcess.Result result = ChildProcess.run(
                    new ProcessBuilder(arguments), input.getBytes(StandardCharsets.US_ASCII), COMMAND_TIMEOUT);
            if (result.status() != 0) {
                throw commandFailed(command, reason(result.output(), result.status()));
            }
            return result.output();
        } catch (TimeoutException e) {
            throw commandFailed(command, "timed out after " + COMMAND_TIMEOUT.toSeconds() + " s");
        } catch (IOException e) {
            throw commandFailed(command, IoReasons.of(e));
        }
    }

    private static String reason(String output, int status) {
        String line = output.lines()
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("exit status " + status);
        return line.length() > MAX_REASON_LENGTH ? line.substring(0, MAX_REASON_LENGTH) : line;
    }

    private static SkepException commandFailed(String[] command, String reason) {
        return SkepException.external(COMMAND_FAILED, command[0] + ": " + reason, "", null);
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public Optional<String> read(Path path) {
        return Optional.of(String.join("\n", lines(path))).filter(text -> !text.isEmpty());
    }

    @Override
    public void write(Path path, String value) {
        try {
            Files.writeString(path, value);
        } catch (IOException e) {
            throw SkepException.external(COMMAND_FAILED, path + ": " + IoReasons.of(e), "", e);
        }
    }

    /**
     * Reads /proc, because {@link NetworkInterface} finds only interfaces that have an address. With IPv6 disabled, a
     * VXLAN interface has no address.
     */
    @Override
    public Optional<Integer> interfaceIndex(String name) {
        try (Stream<String> lines = Files.lines(IGMP_LIST)) {
            return lines.map(INTERFACE_LINE::matcher)
                    .filter(link -> link.lookingAt() && link.group(2).equals(name))
                    .map(link -> Integer.valueOf(link.group(1)))
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public List<String> nameServers() {
        return RESOLV_CONF_FILES.stream()
                .flatMap(file -> lines(file).stream())
                .map(NAME_SERVER::matcher)
                .filter(Matcher::find)
                .map(line -> line.group(1))
                .distinct()
                .sorted()
                .toList();
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return List.of();
        }
    }

    /** The columns of the file are the interface, the destination, and others. The preferred route comes first. */
    @Override
    public Optional<Integer> defaultRouteMtu() {
        Optional<String> name = lines(Path.of("/proc/net/route")).stream()
                .filter(line -> line.matches("\\S+\\s+0{8}\\s.*"))
                .map(line -> line.split("\\s", 2)[0])
                .findFirst();
        try {
            NetworkInterface link = name.isPresent() ? NetworkInterface.getByName(name.get()) : null;
            return link == null ? Optional.empty() : Optional.of(link.getMTU());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<Integer> mtu(Cidr address) {
        try {
            NetworkInterface link = NetworkInterface.getByInetAddress(address.toInetAddress());
            // Ignore the WireGuard interface, which holds the data path address only if no real interface has that
            // address.
            return link == null || link.getName().equals(HostSystem.WIREGUARD_LINK)
                    ? Optional.empty()
                    : Optional.of(link.getMTU());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
