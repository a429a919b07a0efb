package org.skep.control.server.authz;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.skep.api.swarm.Indexed;
import org.skep.protocol.Mount;
import org.skep.protocol.Names;
import org.skep.protocol.TaskSpec;
import org.skep.protocol.Volume;
import org.skep.rules.volume.VolumeUse;
import org.skep.store.TableIndex;
import org.skep.store.View;
import org.skep.template.task.TaskTemplates;

/**
 * The volume names that a mount can stand for. Only a task's node can expand a template, so a template stands for every
 * name that starts with the text before the template.
 *
 * @param text in lower case, because the store finds volumes regardless of case
 */
record VolumeNamePattern(String text, boolean prefix) {
    private static final TableIndex<Volume> VOLUMES =
            TableIndex.of(volume -> Stream.of(exactly(Names.of(volume)).key()));

    static VolumeNamePattern exactly(String name) {
        return new VolumeNamePattern(name.toLowerCase(Locale.ROOT), false);
    }

    static List<VolumeNamePattern> mountedBy(String serviceName, TaskSpec spec) {
        return VolumeUse.mounts(spec).stream()
                .map(mount -> of(serviceName, mount))
                .toList();
    }

    static VolumeNamePattern of(String serviceName, Mount mount) {
        TaskTemplates.FixedStart start = TaskTemplates.fixedStart(serviceName, mount.getSource());
        return new VolumeNamePattern(start.text().toLowerCase(Locale.ROOT), !start.complete());
    }

    /** Returns the pattern's key in an index. */
    String key() {
        return (prefix ? "*" : "=") + text;
    }

    /** Returns the objects whose {@link #key} overlaps this pattern. */
    <T> Stream<T> find(Indexed<T> index) {
        Stream<String> enclosing = IntStream.rangeClosed(0, text.length())
                .mapToObj(end -> new VolumeNamePattern(text.substring(0, end), true).key());
        Stream<String> enclosed =
                prefix ? index.keys().stream().filter(key -> key.startsWith(text, 1)) : Stream.of(key());
        return Stream.concat(enclosing, enclosed).distinct().flatMap(index::get);
    }

    Stream<Volume> volumes(View view) {
        return find(view.volumes().by(VOLUMES));
    }

    boolean overlaps(VolumeNamePattern other) {
        return text.equals(other.text)
                || (prefix && other.text.startsWith(text))
                || (other.prefix && text.startsWith(other.text));
    }
}
