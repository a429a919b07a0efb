/** Snapshots of the cluster state as plain maps and lists, which the dashboard sends as JSON. */
package org.skep.dashboard.snapshot;
