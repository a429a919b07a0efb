package org.skep.plugins.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.resource.Namespace;
import org.osgi.resource.Requirement;

/** Finds and describes the unsatisfied requirements of a bundle. */
final class BundleRequirements {

    private static final Pattern PACKAGE = Pattern.compile("\\(osgi\\.wiring\\.package=([^)]+)\\)");
    private static final Pattern MIN_VERSION = Pattern.compile("\\(version>=([^)]+)\\)");
    private static final Pattern MAX_VERSION = Pattern.compile("\\(!\\(version>=([^)]+)\\)\\)");

    private static final int MAX_REPORTED = 5;

    private final FrameworkWiring wiring;
    private final Predicate<Bundle> eligibleProvider;

    /** @param eligibleProvider selects the bundles that may satisfy a requirement */
    BundleRequirements(FrameworkWiring wiring, Predicate<Bundle> eligibleProvider) {
        this.wiring = wiring;
        this.eligibleProvider = eligibleProvider;
    }

    /** Describes the first few requirements that prevent the bundle from resolving. */
    List<String> missing(Bundle bundle) {
        List<String> all = new ArrayList<>(missing(bundle, new HashSet<>()));
        if (all.size() <= MAX_REPORTED) {
            return all;
        }
        List<String> truncated = new ArrayList<>(all.subList(0, MAX_REPORTED));
        truncated.add("and " + (all.size() - MAX_REPORTED) + " more");
        return truncated;
    }

    private Set<String> missing(Bundle bundle, Set<Bundle> visited) {
        Set<String> missing = new TreeSet<>();
        visited.add(bundle);
        BundleRevision revision = bundle.adapt(BundleRevision.class);
        for (Requirement requirement : revision.getDeclaredRequirements(null)) {
            if (isMandatory(requirement)) {
                explainIfMissing(requirement, visited).ifPresent(missing::add);
            }
        }
        return missing;
    }

    private Optional<String> explainIfMissing(Requirement requirement, Set<Bundle> visited) {
        Set<String> reasons = new TreeSet<>();
        for (BundleCapability provider : wiring.findProviders(requirement)) {
            Bundle bundle = provider.getRevision().getBundle();
            if (!eligibleProvider.test(bundle)) {
                continue;
            }
            // A provider in any state other than INSTALLED is resolved. Skipping visited providers avoids cycles.
            if (bundle.getState() != Bundle.INSTALLED || visited.contains(bundle)) {
                return Optional.empty();
            }
            Set<String> transitive = missing(bundle, visited);
            if (transitive.isEmpty()) {
                return Optional.empty();
            }
            reasons.add(bundle.getSymbolicName() + " would provide it, but lacks " + String.join(", ", transitive));
        }
        return Optional.of(describe(requirement)
                + (reasons.isEmpty() ? describeOtherVersions(requirement) : " (" + join(reasons) + ")"));
    }

    static boolean isMandatory(Requirement requirement) {
        String effective = requirement.getDirectives().get(Namespace.REQUIREMENT_EFFECTIVE_DIRECTIVE);
        return !Namespace.RESOLUTION_OPTIONAL.equals(
                        requirement.getDirectives().get(Namespace.REQUIREMENT_RESOLUTION_DIRECTIVE))
                && !"dynamic".equals(requirement.getDirectives().get(Namespace.REQUIREMENT_RESOLUTION_DIRECTIVE))
                && (effective == null || effective.equals(Namespace.EFFECTIVE_RESOLVE));
    }

    /** Formats a requirement, such as {@code package org.example [1.0.0,2.0.0)}. */
    static String describe(Requirement requirement) {
        String filter = filter(requirement);
        Matcher packageMatcher = PACKAGE.matcher(filter);
        if (!requirement.getNamespace().equals(PackageNamespace.PACKAGE_NAMESPACE) || !packageMatcher.find()) {
            return requirement.getNamespace() + " " + filter;
        }
        Matcher minVersionMatcher = MIN_VERSION.matcher(filter);
        Matcher maxVersionMatcher = MAX_VERSION.matcher(filter);
        String from = minVersionMatcher.find() ? minVersionMatcher.group(1) : "";
        String range = maxVersionMatcher.find()
                ? " [" + from + "," + maxVersionMatcher.group(1) + ")"
                : from.isEmpty() ? "" : " " + from;
        return "package " + packageMatcher.group(1) + range;
    }

    /** Lists the available versions of a package when none of them matches. */
    private String describeOtherVersions(Requirement requirement) {
        Matcher packageMatcher = PACKAGE.matcher(filter(requirement));
        if (!packageMatcher.find()) {
            return "";
        }
        Set<String> versions = new TreeSet<>();
        for (BundleCapability other : wiring.findProviders(new AnyVersionRequirement(packageMatcher.group(1)))) {
            Bundle bundle = other.getRevision().getBundle();
            if (eligibleProvider.test(bundle)) {
                versions.add(
                        other.getAttributes().get(Constants.VERSION_ATTRIBUTE) + " from " + bundle.getSymbolicName());
            }
        }
        return versions.isEmpty() ? "" : " (available: " + join(versions) + ")";
    }

    private static String filter(Requirement requirement) {
        return String.valueOf(requirement.getDirectives().get(Namespace.REQUIREMENT_FILTER_DIRECTIVE));
    }

    private static String join(Collection<String> phrases) {
        return String.join("; ", phrases);
    }
}
