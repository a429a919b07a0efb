package org.skep.alerts.condition;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.skep.alerts.state.Alert;
import org.skep.api.alert.Condition;
import org.skep.api.swarm.SwarmView;

/** Collects conditions, and leaves out the conditions that are consequences of other conditions. */
final class ConditionList {

    private final SwarmView view;
    private final List<Condition> conditions = new ArrayList<>();

    ConditionList(SwarmView view) {
        this.view = view;
    }

    void add(Condition condition) {
        conditions.add(condition);
    }

    /**
     * Adds a condition unless another condition explains it. A condition whose alert is already firing is always added,
     * because the alert would otherwise be reported as resolved.
     */
    void addUnless(boolean explained, Condition condition) {
        if (!explained || isFiring(condition)) {
            conditions.add(condition);
        }
    }

    private boolean isFiring(Condition condition) {
        Optional<Alert> alert = view.get(Alert.TYPE, Alert.nameOf(condition));
        return alert.isPresent() && alert.get().firing();
    }

    int size() {
        return conditions.size();
    }

    List<Condition> toList() {
        return List.copyOf(conditions);
    }
}
