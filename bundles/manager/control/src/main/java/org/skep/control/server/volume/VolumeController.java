package org.skep.control.server.volume;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.propertytypes.SatisfyingConditionTarget;
import org.skep.protocol.session.NodeRequestBroker;
import org.skep.store.Kind;
import org.skep.store.Store;
import org.skep.store.loop.Loop;
import org.skep.store.loop.Loops;
import org.skep.store.loop.StoreLoop;

/** Expires the locks of volumes, and searches and measures their data, on the leader. Work that waits for nodes has its own thread. */
@Component(service = {})
@SatisfyingConditionTarget("(osgi.condition.id=skep.leader)")
public final class VolumeController {
    private final Store store;
    private final NodeRequestBroker broker;
    private final Loop loop;
    private final Loop searchLoop;
    private final Loop surveyLoop;
    private final List<StoreLoop> storeLoops = new ArrayList<>();

    @Activate
    public VolumeController(@Reference Store store, @Reference Loops loops, @Reference NodeRequestBroker broker) {
        this.store = store;
        this.broker = broker;
        this.loop = loops.open("skep-volumes");
        this.searchLoop = loops.open("skep-volume-search");
        this.surveyLoop = loops.open("skep-volume-survey");
    }

    @Activate
    public void start() {
        storeLoops.add(new StoreLoop(loop, store, EnumSet.of(Kind.VOLUME), new VolumeLockExpiry(store)));
        storeLoops.add(
                new StoreLoop(searchLoop, store, EnumSet.of(Kind.VOLUME, Kind.NODE), new VolumeSearch(store, broker)));
        storeLoops.add(new StoreLoop(
                surveyLoop,
                store,
                EnumSet.of(Kind.VOLUME, Kind.NODE),
                new VolumePoller(store, new VolumeSurvey(store, broker, surveyLoop::now)::run)));
    }

    @Deactivate
    public void close() {
        storeLoops.forEach(StoreLoop::close);
        loop.close();
        searchLoop.close();
        surveyLoop.close();
    }
}
