/**
 * Placement rules that several manager components share. They are pure functions of the objects.
 * <ul>
 * <li>{@link Constraint} parses and evaluates {@code --constraint} for the Control API, the scheduler, the orchestrator
 * and the constraint enforcer. Invalid syntax throws {@link InvalidConstraintException}, whose message can be shown to
 * users.
 * <li>{@link PublishedPorts} detects port conflicts for the Control API and the scheduler.
 * <li>{@link GenericResources} tracks a node's user-defined resources.
 * <li>{@link Rebalancer} plans moves away from heavily loaded nodes.
 * <li>{@link Outdated} identifies the tasks that an update replaces, for the orchestrator and for progress output.
 * <li>{@link ConstraintRejection} distinguishes tasks that were evicted from a changed node from tasks that failed.
 * <li>{@link StockEngine} defines which tasks a node without skepd cannot run.
 * </ul>
 */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.protocol.placement;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
