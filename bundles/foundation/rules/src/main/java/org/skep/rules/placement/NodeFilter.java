package org.skep.rules.placement;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.skep.protocol.NodeDescription;
import org.skep.protocol.PluginDescription;
import org.skep.rules.Constraint;
import org.skep.rules.NodeRules;
import org.skep.rules.StockEngine;
import org.skep.rules.placement.NodeRequirements.Plugin;

/** The checks that a node must pass to take a task. They run in this order, and the first rejection is reported. */
public enum NodeFilter {
    READY(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return PlacementNode.isAvailable(info.node());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return nodes + " not available for new tasks";
        }
    },

    HEALTHY(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return NodeRules.isHealthy(info.node());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "tasks cannot start on " + nodes;
        }

        @Override
        Optional<String> cause(PlacementNode info, TaskRequirements requirements) {
            return Optional.of(info.node().getDescription().getProblem());
        }
    },

    /** Rejects a node that runs dockerd in swarm mode if the task uses a feature that only skepd has. */
    STOCK_ENGINE(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return requirements.nodeRequirements().skepdFeature().isEmpty() || !StockEngine.runsOn(info.node());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "dockerd instead of skepd on " + nodes + ": tasks with "
                    + requirements.nodeRequirements().skepdFeature().orElseThrow() + " require skepd";
        }
    },

    RESOURCES(Dependency.LOAD) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return info.fits(requirements.reservations());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "insufficient resources on " + nodes;
        }
    },

    PLUGINS(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            if (requirements.nodeRequirements().plugins().isEmpty()) {
                return true;
            }
            List<PluginDescription> installed =
                    info.node().getDescription().getEngine().getPluginsList();
            return requirements.nodeRequirements().plugins().stream()
                    .allMatch(plugin -> isInstalled(installed, plugin));
        }

        private boolean isInstalled(List<PluginDescription> installed, Plugin required) {
            boolean typeIsListed = false;
            for (PluginDescription plugin : installed) {
                if (plugin.getType().equals(required.type())) {
                    typeIsListed = true;
                    if (plugin.getName().equals(required.name())) {
                        return true;
                    }
                }
            }
            // An engine that lists no log drivers is assumed to have them all.
            return required.type().equals("Log") && !typeIsListed;
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "missing "
                    + requirements.nodeRequirements().plugins().stream()
                            .map(Plugin::toString)
                            .collect(Collectors.joining(" or "))
                    + " on "
                    + nodes;
        }

        /* For a missing network driver, returns the node's reason why it cannot attach tasks to overlay networks. */
        @Override
        Optional<String> cause(PlacementNode info, TaskRequirements requirements) {
            NodeDescription node = info.node().getDescription();
            return requirements.nodeRequirements().plugins().stream()
                    .filter(plugin -> plugin.type().equals("Network"))
                    .filter(plugin -> !isInstalled(node.getEngine().getPluginsList(), plugin))
                    .map(plugin -> node.getNetworking().getObstacle())
                    .filter(reason -> !reason.isEmpty())
                    .findFirst();
        }
    },

    ENCRYPTION(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return !requirements.nodeRequirements().encrypted()
                    || !info.node()
                            .getDescription()
                            .getNetworking()
                            .getPublicKey()
                            .isEmpty();
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "no WireGuard for encrypted networks on " + nodes;
        }

        @Override
        Optional<String> cause(PlacementNode info, TaskRequirements requirements) {
            return Optional.of(info.node().getDescription().getNetworking().getObstacle())
                    .filter(obstacle -> !obstacle.isEmpty());
        }
    },

    FILES(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            // A node sets gives_files if it can mount secrets and configs.
            return !requirements.nodeRequirements().secretsOrConfigs()
                    || info.node().getDescription().getGivesFiles();
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "secrets and configs not supported on " + nodes + ": no tmpfs";
        }
    },

    STORED_IMAGE(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return !requirements.nodeRequirements().storedImage() || !StockEngine.runsOn(info.node());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "dockerd instead of skepd on " + nodes + ": stored images require skepd";
        }
    },

    CONSTRAINTS(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return Constraint.allMet(requirements.nodeRequirements().constraints(), info.node());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "scheduling constraints not satisfied on " + nodes;
        }
    },

    PLATFORM(Dependency.NODE) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return Platforms.allows(requirements.nodeRequirements().platforms(), info.node());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "unsupported platform on " + nodes;
        }
    },

    HOST_PORTS(Dependency.LOAD) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return info.arePortsFree(requirements.hostPorts());
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "host-mode port already in use on " + nodes;
        }
    },

    MAX_REPLICAS(Dependency.LOAD) {
        @Override
        boolean accepts(PlacementNode info, TaskRequirements requirements) {
            return requirements.maxReplicas() == 0
                    || info.active(requirements.serviceId()) < requirements.maxReplicas();
        }

        @Override
        String explain(TaskRequirements requirements, String nodes) {
            return "max replicas per node limit exceeded on " + nodes;
        }
    };

    /** The input that a filter depends on: the node itself, or the tasks on it. */
    private enum Dependency {
        NODE,
        LOAD
    }

    private static final NodeFilter[] ALL = values();
    private static final NodeFilter[] NODE_FILTERS = dependingOn(Dependency.NODE);
    private static final NodeFilter[] LOAD_FILTERS = dependingOn(Dependency.LOAD);

    private final Dependency dependency;

    NodeFilter(Dependency dependency) {
        this.dependency = dependency;
    }

    private static NodeFilter[] dependingOn(Dependency required) {
        return Arrays.stream(ALL)
                .filter(filter -> filter.dependency == required)
                .toArray(NodeFilter[]::new);
    }

    abstract boolean accepts(PlacementNode info, TaskRequirements requirements);

    /** @param nodes the number of rejected nodes as text, such as "2 nodes" */
    abstract String explain(TaskRequirements requirements, String nodes);

    /** Returns the cause of the rejection, if the node reports one. */
    Optional<String> cause(PlacementNode info, TaskRequirements requirements) {
        return Optional.empty();
    }

    /** Returns whether the node could take the task if it had no other tasks. */
    public static boolean isSuitable(PlacementNode info, TaskRequirements requirements) {
        return findRejecting(NODE_FILTERS, info, requirements) == null;
    }

    /** Returns whether a suitable node has capacity for the task. */
    public static boolean hasCapacity(PlacementNode info, TaskRequirements requirements) {
        return findRejecting(LOAD_FILTERS, info, requirements) == null;
    }

    /** Returns whether the node could take the task if the node were available. */
    public static boolean acceptsIfAvailable(PlacementNode info, TaskRequirements requirements) {
        return Arrays.stream(ALL).allMatch(filter -> filter == READY || filter.accepts(info, requirements));
    }

    /** Returns the first filter that rejects the node, or empty if the node can take the task. */
    public static Optional<NodeFilter> findRejecting(PlacementNode info, TaskRequirements requirements) {
        return Optional.ofNullable(findRejecting(ALL, info, requirements));
    }

    private static NodeFilter findRejecting(NodeFilter[] filters, PlacementNode info, TaskRequirements requirements) {
        for (NodeFilter filter : filters) {
            if (!filter.accepts(info, requirements)) {
                return filter;
            }
        }
        return null;
    }
}
