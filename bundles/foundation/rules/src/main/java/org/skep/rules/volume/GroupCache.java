package org.skep.rules.volume;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.skep.protocol.Task;
import org.skep.store.View;

/** Finds the members of a {@link SourceGroup} once for the whole group. The services must not change meanwhile. */
public final class GroupCache {
    /** Two results are the same object if they are for the same group. */
    public static final class Group {
        public final List<Task> members;

        private Group(List<Task> members) {
            this.members = members;
        }
    }

    private final View view;
    private final Map<String, Group> byServiceId = new HashMap<>();

    public GroupCache(View view) {
        this.view = view;
    }

    /** The members include a task of the task's own service. */
    public Group of(Task task) {
        Group group = byServiceId.get(task.getServiceId());
        if (group == null) {
            group = new Group(Stream.concat(Stream.of(task), new SourceGroup(view).otherMembers(task).stream())
                    .toList());
            if (group.members.stream().allMatch(this::isSymmetric)) {
                for (Task member : group.members) {
                    byServiceId.put(member.getServiceId(), group);
                }
            }
        }
        return group;
    }

    /** Returns whether each member that the task finds also finds the task. */
    private boolean isSymmetric(Task task) {
        return new Sources(view)
                .of(task).stream()
                        .allMatch(source -> !VolumeUse.isTemplate(source.mount())
                                && source.volume().getStartsEmptyCount() == 0
                                && new NestedPaths(view)
                                        .users(source.volume())
                                        .findAny()
                                        .isEmpty());
    }
}
