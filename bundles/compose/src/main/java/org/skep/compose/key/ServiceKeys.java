package org.skep.compose.key;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.Dependency;
import org.skep.compose.Dependency.Condition;
import org.skep.compose.form.Form;
import org.skep.compose.form.Key;
import org.skep.compose.form.Keys;
import org.skep.compose.form.Named;
import org.skep.compose.form.Rewritten;
import org.skep.compose.form.Section;
import org.skep.compose.form.Texts;
import org.skep.compose.form.Value;
import org.skep.compose.tree.Node;
import org.skep.compose.tree.Node.Scalar;
import org.skep.protocol.value.ValueException;

/** All keys of a service. */
final class ServiceKeys {

    private static final String LATER = "services have no such steps";

    private static final class Draft {
        private Condition condition = Condition.SERVICE_STARTED;
        private boolean required = true;
        private boolean restart;
    }

    private static final Form<Dependency> DEPENDENCY = new Section<>(
            Keys.<Draft>of(
                    Key.of(
                            "condition",
                            Value.of(ServiceKeys::condition),
                            (other, condition) -> other.condition = condition,
                            "`service_started`, `service_healthy` or `service_completed_successfully`."),
                    Key.of(
                            "restart",
                            Value.SWITCH,
                            (other, on) -> other.restart = on,
                            "`true`: when `compose` restarts the other one, or gives it new containers, this one as well."),
                    Key.of(
                            "required",
                            Value.SWITCH,
                            (other, on) -> other.required = on,
                            "`false`: the other one may be missing.")),
            Draft::new,
            (other, where) -> Optional.of(new Dependency(other.condition, other.required, other.restart)));

    private static final Form<Map<String, Dependency>> DEPENDENCIES =
            new Named<>(new Rewritten<>(ServiceKeys::withCondition, DEPENDENCY));

    private static final List<Key<ServiceDraft>> PROJECT = List.of(
            Key.of("container_name", Value.TEXT, ServiceDraft::containerName, "For `compose` on one node."),
            Key.of(
                    "depends_on",
                    DEPENDENCIES,
                    ServiceDraft::dependsOn,
                    "What comes first, and how far it has to be: tasks wait for that, also after a reboot."),
            Key.of(
                    "profiles",
                    Texts.LIST,
                    ServiceDraft::profiles,
                    "The service is there only if one of them is active."),
            Key.of("pull_policy", Value.TEXT, ServiceDraft::pullPolicy, "For `compose` on one node."),
            Key.idle("pull_refresh_after", "use `compose pull`"),
            Key.ignored("extends", "Takes over a service of this or another `file`; its own keys win."),
            Key.ignored("attach", "For `compose up`."),
            Key.ignored("develop", "For `docker compose watch`."),
            Key.idle("annotations", "use `labels`"),
            Key.idle("post_start", LATER),
            Key.idle("pre_start", LATER),
            Key.idle("pre_stop", LATER),
            Key.idle("models", "services run images only"),
            Key.refused("provider", "services run images only"),
            Key.group("deploy", DeployKeys.KEYS, "How a swarm runs it."));

    static final Keys<ServiceDraft> KEYS = Keys.of(
            List.of(RunKeys.ALL, DataKeys.ALL, NetKeys.ALL, KernelKeys.ALL, HostKeys.ALL, ResourceKeys.OLD, PROJECT));

    private ServiceKeys() {}

    /** A name alone means {@code service_started}, and overrides the condition of an earlier file. */
    private static Node withCondition(Node dependency) {
        return dependency instanceof Scalar name && !name.present() && name.tag() != Node.Tag.RESET
                ? Section.mapping(name, "condition", "service_started")
                : dependency;
    }

    private static Condition condition(String text) {
        for (Condition condition : Condition.values()) {
            if (condition.name().toLowerCase(Locale.ROOT).equals(text)) {
                return condition;
            }
        }
        throw new ValueException(
                text, "a condition", "use service_started, service_healthy or service_completed_successfully");
    }
}
