package org.skep.scheduler;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.osgi.service.condition.Condition;
import org.skep.api.node.Roles;
import org.skep.api.scheduling.PlacementStrategy;
import org.skep.protocol.control.Move;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.rules.placement.Rebalancer;
import org.skep.scheduler.rebalance.PlacementSimulation;
import org.skep.scheduler.rebalance.RebalancePlanner;
import org.skep.scheduler.strategy.StrategyRegistry;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.OverloadGuard;
import org.skep.store.loop.StoreLoop;

/** Runs on the leader. It assigns pending tasks to nodes and plans rebalancing. */
@Component(immediate = true)
@SatisfyingConditionTarget("(" + Condition.CONDITION_ID + "=" + Roles.LEADER + ")")
public final class Scheduler implements Rebalancer {

    private final Store store;
    private final Loop loop;
    private final StrategyRegistry strategies = new StrategyRegistry();
    private final SchedulerLoop schedulerLoop;
    private StoreLoop storeLoop;

    @Activate
    public Scheduler(@Reference Store store, @Reference Loops loops, @Reference NodeRequestBroker broker) {
        this.store = store;
        loop = loops.open("skep-scheduler");
        schedulerLoop = new SchedulerLoop(store, strategies, broker);
    }

    @Activate
    public synchronized void start() {
        storeLoop = new StoreLoop(
                loop,
                store,
                EnumSet.of(Kind.TASK, Kind.NODE, Kind.SERVICE, Kind.VOLUME),
                new OverloadGuard(schedulerLoop));
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addStrategy(PlacementStrategy strategy, Map<String, Object> properties) {
        strategies.add(strategyName(properties), strategy);
        executeIfStarted(() -> schedulerLoop.onStrategyAdded(strategyName(properties)));
    }

    public void removeStrategy(PlacementStrategy strategy, Map<String, Object> properties) {
        strategies.remove(strategyName(properties), strategy);
        executeIfStarted(() -> schedulerLoop.onStrategyRemoved(strategy));
    }

    /**
     * Runs the work on the loop, or drops the work if the scheduler has not started yet. Dropping is safe, because the
     * first scheduling pass uses all strategies that are bound by then.
     */
    private synchronized void executeIfStarted(Runnable work) {
        if (storeLoop != null) {
            loop.execute(work);
        }
    }

    private static String strategyName(Map<String, Object> properties) {
        return String.valueOf(properties.get(PlacementStrategy.PROPERTY));
    }

    @Override
    public List<Move> plan() {
        PlacementSimulation simulation = new PlacementSimulation(store.view(), loop.now());
        new RebalancePlanner(simulation, strategies).run();
        return simulation.moves();
    }

    @Deactivate
    public void close() {
        storeLoop.close();
        loop.close();
    }
}
