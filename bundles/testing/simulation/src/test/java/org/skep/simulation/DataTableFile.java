package org.skep.simulation;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.simulation.host.Container;
import org.skep.simulation.host.Host;

/** A generated Compose file whose services share sources, and the directories that the hosts have before the deploy. */
final class DataTableFile {
    private static final String SHARED = Host.SHARED_PATH + "files";

    static final List<String> SOURCES = List.of(
            "one", "two", "/srv/created", "/srv/created/below", "/srv/everywhere", "/srv/old", "/srv/app.conf", SHARED);

    final Set<String> used = new TreeSet<>();
    final String text;

    DataTableFile(World world, Dice dice) {
        world.hosts.forEach(host -> host.open("/srv/everywhere"));
        for (Host host : world.hosts.subList(0, dice.between(1, world.hosts.size()))) {
            host.write("/srv/old", host.open("/srv/old").with("old files of " + host.name));
        }
        Host provider = dice.pick(world.hosts);
        provider.write("/srv/app.conf", provider.open("/srv/app.conf").with("settings"));
        text = IntStream.rangeClosed(1, dice.between(1, 4))
                .mapToObj(number -> service("s" + number, dice))
                .collect(Collectors.joining("", "services:\n", "volumes: {one: {}, two: {}}"));
    }

    private String service(String name, Dice dice) {
        Set<String> sources = Stream.generate(() -> dice.between(0, 5) == 0 ? SHARED : dice.pick(SOURCES))
                .limit(dice.between(0, 2))
                .collect(Collectors.toCollection(TreeSet::new));
        used.addAll(sources);
        return "  %s: {image: '%s:good', volumes: [%s], deploy: {%s, placement: {constraints: [%s]}, update_config: {order: %s}, labels: [%s]}}\n"
                .formatted(
                        name,
                        dice.uses("volumes of images") ? Container.IMAGE_WITH_VOLUME : "app",
                        sources.stream()
                                .map(source -> "'" + source + ":/at/" + SOURCES.indexOf(source)
                                        + (source.endsWith(".conf") || dice.uses("readers") ? ":ro'" : "'"))
                                .collect(Collectors.joining(", ")),
                        dice.oneOf("replicas: 1", "replicas: 1", "replicas: 2", "mode: global"),
                        dice.uses("constraints")
                                ? "node.hostname" + dice.oneOf("==", "!=") + "host" + dice.between(1, 3)
                                : "",
                        dice.uses("start-first") ? "start-first" : "stop-first",
                        dice.uses("labels") && dice.uses("labels") ? "skep.bind.relocate=empty" : "");
    }
}
