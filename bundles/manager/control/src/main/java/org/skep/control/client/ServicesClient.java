package org.skep.control.client;

import static org.skep.control.LeaderStub.reference;

import java.util.List;
import java.util.OptionalLong;
import org.skep.control.LeaderStub;
import org.skep.control.Services;
import org.skep.protocol.Service;
import org.skep.protocol.ServiceSpec;
import org.skep.protocol.Version;
import org.skep.protocol.control.CreateServiceRequest;
import org.skep.protocol.control.ExplanationList;
import org.skep.protocol.control.ListRequest;
import org.skep.protocol.control.RevisionList;
import org.skep.protocol.control.RollbackServiceRequest;
import org.skep.protocol.control.ServiceList;
import org.skep.protocol.control.UpdateServiceRequest;
import org.skep.protocol.revision.Requester;
import org.skep.protocol.revision.Revision;

/** Implements {@link Services} with calls to the leader. */
record ServicesClient(LeaderStub api) implements Services {

    @Override
    public List<Service> list() {
        return api.list(leader -> leader.listServices(ListRequest.getDefaultInstance()), ServiceList::getServicesList);
    }

    @Override
    public Service get(String reference) {
        return api.call(leader -> leader.getService(reference(reference)));
    }

    @Override
    public Service create(ServiceSpec spec, Requester by) {
        return api.call(leader -> leader.createService(
                CreateServiceRequest.newBuilder().setSpec(spec).setBy(by).build()));
    }

    @Override
    public Service update(String id, long version, ServiceSpec spec, Requester by) {
        return api.call(leader -> leader.updateService(UpdateServiceRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .setSpec(spec)
                .setBy(by)
                .build()));
    }

    @Override
    public Service rollback(String id, long version, OptionalLong revision, Requester by) {
        return api.call(leader -> leader.rollbackService(RollbackServiceRequest.newBuilder()
                .setId(id)
                .setVersion(Version.newBuilder().setIndex(version))
                .setRevision(revision.orElse(0))
                .setBy(by)
                .build()));
    }

    @Override
    public List<Revision> history(String reference) {
        return api.list(leader -> leader.getServiceHistory(reference(reference)), RevisionList::getRevisionsList);
    }

    @Override
    public void remove(String reference) {
        String id = get(reference).getId();
        api.call(leader -> leader.removeService(reference(id)));
    }

    @Override
    public List<Explanation> explain(String reference) {
        return api
                .list(leader -> leader.explainService(reference(reference)), ExplanationList::getExplanationsList)
                .stream()
                .map(line -> new Explanation(line.getTask(), line.getSubject(), line.getReasonsList()))
                .toList();
    }
}
