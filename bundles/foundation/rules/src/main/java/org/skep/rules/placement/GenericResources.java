package org.skep.rules.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.skep.protocol.DiscreteGenericResource;
import org.skep.protocol.GenericResource;
import org.skep.protocol.NamedGenericResource;

/**
 * Tracks the free generic resources of a node. A kind is either a count ({@code ssd=4}) or a set of names
 * ({@code gpu=a,gpu=b}). Tasks request a count of either. For named resources, they get the first free names in the
 * order of the node's list. Not thread-safe.
 */
public final class GenericResources {

    private final Map<String, Long> freeCounts = new HashMap<>();
    /** Whether a name is free, by kind and name. */
    private final Map<String, Map<String, Boolean>> names = new HashMap<>();

    /** @param resources the resources in the node's description */
    public GenericResources(Collection<GenericResource> resources) {
        for (GenericResource resource : resources) {
            if (resource.hasNamedResourceSpec()) {
                NamedGenericResource named = resource.getNamedResourceSpec();
                names.computeIfAbsent(named.getKind(), kind -> new LinkedHashMap<>())
                        .put(named.getValue(), true);
            } else if (resource.hasDiscreteResourceSpec()) {
                addToFreeCount(resource.getDiscreteResourceSpec(), 1);
            }
        }
    }

    private void addToFreeCount(DiscreteGenericResource amount, int sign) {
        freeCounts.merge(amount.getKind(), sign * amount.getValue(), Long::sum);
    }

    /** Returns the free count of a kind. It is negative if the node has lost resources that tasks still hold. */
    public long free(String kind) {
        Map<String, Boolean> named = names.get(kind);
        return named == null
                ? freeCounts.getOrDefault(kind, 0L)
                : named.values().stream().filter(free -> free).count();
    }

    /** Whether the requested counts are free. A request for a specific name never fits. */
    public boolean fits(Collection<GenericResource> requested) {
        return requested.stream().allMatch(GenericResource::hasDiscreteResourceSpec)
                && sumByKind(requested).entrySet().stream().allMatch(sum -> sum.getValue() <= free(sum.getKey()));
    }

    /**
     * Selects the resources for a request without claiming them: names for named kinds, otherwise counts.
     *
     * @throws IllegalArgumentException if the request does not fit
     */
    public List<GenericResource> choose(Collection<GenericResource> requested) {
        if (!fits(requested)) {
            throw new IllegalArgumentException("more generic resources are requested than are free");
        }
        List<GenericResource> chosen = new ArrayList<>();
        sumByKind(requested).forEach((kind, amount) -> {
            Map<String, Boolean> named = names.get(kind);
            if (named == null) {
                chosen.add(discrete(kind, amount));
            } else {
                named.entrySet().stream()
                        .filter(Map.Entry::getValue)
                        .limit(amount)
                        .forEach(name -> chosen.add(named(kind, name.getKey())));
            }
        });
        return chosen;
    }

    /** Sums the requested counts by kind, in order of first occurrence. */
    private static Map<String, Long> sumByKind(Collection<GenericResource> requested) {
        Map<String, Long> totals = new LinkedHashMap<>();
        for (GenericResource resource : requested) {
            DiscreteGenericResource amount = resource.getDiscreteResourceSpec();
            totals.merge(amount.getKind(), amount.getValue(), Long::sum);
        }
        return totals;
    }

    private static GenericResource discrete(String kind, long amount) {
        return GenericResource.newBuilder()
                .setDiscreteResourceSpec(
                        DiscreteGenericResource.newBuilder().setKind(kind).setValue(amount))
                .build();
    }

    private static GenericResource named(String kind, String value) {
        return GenericResource.newBuilder()
                .setNamedResourceSpec(
                        NamedGenericResource.newBuilder().setKind(kind).setValue(value))
                .build();
    }

    /** Claims a task's resources. Ignores names that the node no longer has. */
    public void take(Collection<GenericResource> claimed) {
        setFree(claimed, false);
    }

    /** Releases a task's resources. */
    public void giveBack(Collection<GenericResource> claimed) {
        setFree(claimed, true);
    }

    private void setFree(Collection<GenericResource> claimed, boolean free) {
        for (GenericResource resource : claimed) {
            if (resource.hasNamedResourceSpec()) {
                NamedGenericResource named = resource.getNamedResourceSpec();
                names.computeIfPresent(named.getKind(), (kind, values) -> {
                    values.replace(named.getValue(), free);
                    return values;
                });
            } else if (resource.hasDiscreteResourceSpec()) {
                addToFreeCount(resource.getDiscreteResourceSpec(), free ? 1 : -1);
            }
        }
    }
}
