package org.skep.control.server.validation;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.Placement;
import org.skep.protocol.PlacementPreference;
import org.skep.rules.Constraint;
import org.skep.rules.InvalidConstraintException;

/** Validates the placement constraints and preferences of a service. */
final class PlacementValidator {

    private static final int MAX_CONSTRAINT_LENGTH = 1024;
    private static final int MAX_PREFERENCES = 16;
    private static final Set<String> KEYS =
            Set.of("node.id", "node.hostname", "node.ip", "node.role", "node.platform.os", "node.platform.arch");
    private static final Pattern LABEL = Pattern.compile("(node|engine)\\.labels\\..+", Pattern.CASE_INSENSITIVE);

    private PlacementValidator() {}

    static void check(Placement placement) {
        placement.getConstraintsList().forEach(PlacementValidator::checkConstraint);
        NumberValidator.checkCount("INVALID_PLACEMENT", "replicas max per node", placement.getMaxReplicas());
        if (placement.getPreferencesCount() > MAX_PREFERENCES) {
            throw invalid(
                    placement.getPreferencesCount() + " placement preferences are too many",
                    "at most " + MAX_PREFERENCES);
        }
        placement.getPreferencesList().forEach(PlacementValidator::checkPreference);
    }

    private static void checkConstraint(String text) {
        if (text.length() > MAX_CONSTRAINT_LENGTH) {
            throw SkepException.user(
                    "INVALID_CONSTRAINT",
                    "constraint \"" + ErrorValues.sanitize(text) + "\" is too long",
                    "at most " + MAX_CONSTRAINT_LENGTH + " characters");
        }
        try {
            Constraint constraint = Constraint.parse(text);
            checkKey(constraint.key());
            checkValue(constraint);
        } catch (InvalidConstraintException e) {
            throw SkepException.user("INVALID_CONSTRAINT", e.getMessage().replaceAll("\\p{Cntrl}", "?"), "");
        }
    }

    /** No node matches an unknown key, so the tasks would stay pending forever. */
    private static void checkKey(String key) {
        if (!KEYS.contains(key.toLowerCase(Locale.ROOT)) && !LABEL.matcher(key).matches()) {
            throw SkepException.user(
                    "INVALID_CONSTRAINT",
                    "\"" + ErrorValues.sanitize(key) + "\" is not a valid constraint key",
                    "node.id, node.hostname, node.ip, node.role, node.platform.os, node.platform.arch, node.labels.NAME"
                            + " or engine.labels.NAME");
        }
    }

    private static void checkValue(Constraint constraint) {
        Optional<String> hintIfInvalid = constraint.rightValue();
        if (hintIfInvalid.isPresent()) {
            throw SkepException.user(
                    "INVALID_CONSTRAINT",
                    "\"" + ErrorValues.sanitize(constraint.value()) + "\" is not a valid value for " + constraint.key(),
                    hintIfInvalid.get());
        }
    }

    private static void checkPreference(PlacementPreference preference) {
        if (!preference.hasSpread()) {
            throw invalid("unknown placement preference", "spread over node.labels.NAME or engine.labels.NAME");
        }
        String descriptor = preference.getSpread().getSpreadDescriptor();
        if (descriptor.length() > MAX_CONSTRAINT_LENGTH
                || !LABEL.matcher(descriptor).matches()) {
            throw invalid(
                    "tasks cannot be spread over \"" + ErrorValues.sanitize(descriptor) + "\"",
                    "node.labels.NAME or engine.labels.NAME");
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_PLACEMENT", message, hint);
    }
}
