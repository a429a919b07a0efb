package org.skep.ingress.route;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.skep.api.swarm.ResourceType;

/**
 * The share of a service's requests that its canaries receive. The name of the resource is the service's ID.
 *
 * @param stableTasks the IDs of the old tasks. Any other task is a canary, so a new canary never gets a full share.
 */
public record CanarySplit(double percent, List<String> stableTasks) {
    public static final ResourceType<CanarySplit> TYPE =
            ResourceType.of("canary-split", CanarySplit.class).deliveredToNodes();

    /** HAProxy's limit. */
    private static final int MAX_WEIGHT = 256;

    /** The weights of one old task and one canary. */
    public record Weights(int stable, int canary) {
        public static final Weights EQUAL = new Weights(1, 1);
    }

    public CanarySplit {
        stableTasks = List.copyOf(stableTasks);
    }

    /** Returns the weights that come closest to the share. If only one group serves, the group gets all requests. */
    public Weights weights(long stable, long canaries) {
        if (stable == 0 || canaries == 0) {
            return Weights.EQUAL;
        }
        if (percent == 0 || percent == 100) {
            return percent == 0 ? new Weights(1, 0) : new Weights(0, 1);
        }
        double ratio = percent * stable / ((100 - percent) * canaries);
        return IntStream.rangeClosed(1, MAX_WEIGHT)
                .mapToObj(weight ->
                        new Weights(weight, (int) Math.max(1, Math.min(MAX_WEIGHT, Math.round(weight * ratio)))))
                .min(Comparator.comparingDouble(pair -> Math.abs((double) pair.canary() / pair.stable() - ratio)))
                .orElseThrow();
    }
}
