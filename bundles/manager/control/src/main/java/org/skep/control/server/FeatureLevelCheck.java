package org.skep.control.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.protocol.Cluster;
import org.skep.protocol.Feature;
import org.skep.protocol.FeatureLevel;
import org.skep.protocol.Names;
import org.skep.protocol.Node;
import org.skep.protocol.Since;
import org.skep.rules.UpgradeOrder;
import org.skep.store.View;

/** Rejects features that an older manager would ignore, while the swarm has such a manager or may roll back to one. */
public record FeatureLevelCheck(View view) {

    /**
     * Rejects a request that sets a field whose {@code since} option names a feature level that the swarm does not
     * support yet.
     */
    public void check(Message request) {
        // KNOWN is the highest feature level that this version of Skep supports.
        if (level() >= FeatureLevel.KNOWN) {
            return;
        }
        for (Map.Entry<FieldDescriptor, Object> field : request.getAllFields().entrySet()) {
            Since since = field.getKey().getOptions().getExtension(Feature.since);
            require(since.getLevel(), since.getWhat());
            if (field.getKey().getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                List<?> values = field.getValue() instanceof List<?> all ? all : List.of(field.getValue());
                values.forEach(value -> check((Message) value));
            }
        }
    }

    /**
     * Fails unless all managers support the feature level.
     *
     * @param feature the name of the feature, in the plural, for the error message
     */
    private void require(int requiredLevel, String feature) {
        if (level() >= requiredLevel) {
            return;
        }
        List<Node> olderManagers = FeatureLevel.lackedBy(view.nodes().all(), requiredLevel);
        if (!olderManagers.isEmpty()) {
            throw SkepException.state(
                    ErrorCodes.OLDER_MANAGERS,
                    "Skep on "
                            + olderManagers.stream().map(Names::of).sorted().collect(Collectors.joining(", "))
                            + " does not support " + feature + " yet",
                    "upgrade all managers first");
        }
        if (view.cluster()
                .map(Cluster::getUpgrade)
                .filter(UpgradeOrder::underWay)
                .isPresent()) {
            throw SkepException.state(
                    ErrorCodes.OLDER_MANAGERS,
                    "an upgrade is in progress and may roll back to a version that does not support " + feature,
                    "wait until \"swarm upgrade\" reports that all nodes are done");
        }
    }

    private int level() {
        return view.cluster().map(Cluster::getFeatureLevel).orElse(FeatureLevel.KNOWN);
    }
}
