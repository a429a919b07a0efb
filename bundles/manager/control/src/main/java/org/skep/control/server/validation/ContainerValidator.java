package org.skep.control.server.validation;

import com.google.protobuf.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.skep.api.SkepException;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.HealthConfig;

/** Validates the container specification of a service. */
final class ContainerValidator {

    private static final Pattern GROUP = Pattern.compile("[^\\s:\\p{Cntrl}]+");
    private static final Pattern USER = Pattern.compile("[^\\s:\\p{Cntrl}]*(:[^\\s:\\p{Cntrl}]+)?");
    private static final Pattern HOST_NAME = Pattern.compile(
            "|(?=.{1,253}$)LABEL(\\.LABEL)*".replace("LABEL", "[A-Za-z0-9_]([A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?"));
    private static final Pattern SIGNAL = Pattern.compile("""
            |[1-9]|[1-5][0-9]|6[0-4]|(SIG)?(ABRT|ALRM|BUS|CHLD|CLD|CONT|FPE|HUP|ILL|INT|IO|IOT|KILL|PIPE|POLL|PROF|PWR\
            |QUIT|SEGV|STKFLT|STOP|SYS|TERM|TRAP|TSTP|TTIN|TTOU|URG|USR1|USR2|VTALRM|WINCH|XCPU|XFSZ\
            |RTMIN([+][0-9]{1,2})?|RTMAX(-[0-9]{1,2})?)""", Pattern.CASE_INSENSITIVE);

    private ContainerValidator() {}

    static void check(ContainerSpec container) {
        ImageReferenceValidator.check(container.getImage());
        container.getCommandList().forEach(word -> checkNoNul("command", word));
        container.getArgsList().forEach(word -> checkNoNul("argument", word));
        checkEnv(container.getEnvList());
        checkFormat("host name", HOST_NAME, container.getHostname(), "letters, digits, - and dots");
        checkFormat("user", USER, container.getUser(), "NAME or UID, optionally with :GROUP or :GID");
        checkNoNul("working directory", container.getDir());
        if (!container.getDir().isEmpty() && !container.getDir().startsWith("/")) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    "working directory \"" + ErrorValues.sanitize(container.getDir()) + "\" is not absolute",
                    "begin it with /");
        }
        SpecLimits.checkLabels("container", container.getLabelsMap());
        checkFormat("signal", SIGNAL, container.getStopSignal(), "a name such as SIGTERM, or a number from 1 to 64");
        if (container.hasStopGracePeriod()) {
            NumberValidator.checkNotNegative("INVALID_ARGUMENT", "stop grace period", container.getStopGracePeriod());
        }
        if (container.hasHealthcheck()) {
            checkHealth(container.getHealthcheck());
        }
        MountValidator.check(container.getMountsList());
        container.getGroupsList().forEach(group -> checkFormat("group", GROUP, group, "a name or a number"));
        KernelSettingsValidator.check(container);
        DnsConfigValidator.check(container);
        UnsupportedFields.check(container);
    }

    private static void checkEnv(List<String> env) {
        for (String variable : env) {
            checkNoNul("environment variable", variable);
            if (variable.isEmpty() || variable.startsWith("=")) {
                throw SkepException.user(
                        "INVALID_ENV",
                        "environment variable \"" + ErrorValues.sanitize(variable) + "\" has no name",
                        "NAME=VALUE");
            }
        }
    }

    private static void checkFormat(String field, Pattern format, String value, String hint) {
        if (!format.matcher(value).matches()) {
            throw SkepException.user(
                    "INVALID_ARGUMENT", "\"" + ErrorValues.sanitize(value) + "\" is not a valid " + field, hint);
        }
    }

    private static void checkHealth(HealthConfig health) {
        checkHealthDuration("interval", health.getInterval());
        checkHealthDuration("timeout", health.getTimeout());
        checkHealthDuration("start period", health.getStartPeriod());
        checkHealthDuration("start interval", health.getStartInterval());
        if (health.getRetries() < 0) {
            throw SkepException.user(
                    "INVALID_HEALTHCHECK",
                    "health retries " + health.getRetries() + " must not be negative",
                    "0 or more");
        }
        health.getTestList().forEach(word -> checkNoNul("health command", word));
        if (health.getTestCount() > 0 && !List.of("NONE", "CMD", "CMD-SHELL").contains(health.getTest(0))) {
            throw SkepException.user(
                    "INVALID_HEALTHCHECK",
                    "health test \"" + ErrorValues.sanitize(health.getTest(0)) + "\" has an unknown type",
                    "NONE, CMD or CMD-SHELL");
        }
    }

    private static void checkHealthDuration(String field, Duration duration) {
        long nanos = NumberValidator.toNanosSaturated(duration);
        if (nanos != 0 && nanos < 1_000_000) {
            throw SkepException.user(
                    "INVALID_HEALTHCHECK",
                    "health " + field + " of " + nanos + "ns is too short",
                    "0, or 1ms and more");
        }
    }

    private static void checkNoNul(String field, String value) {
        if (value.indexOf('\0') >= 0) {
            throw SkepException.user(
                    "INVALID_ARGUMENT",
                    field + " \"" + ErrorValues.sanitize(value) + "\" contains a NUL character",
                    "");
        }
    }
}
