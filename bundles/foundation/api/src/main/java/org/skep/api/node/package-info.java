/** Services that describe the local node to bundles: its configuration, identity, roles and credentials. */
@Version("0.7.0")
@Export
package org.skep.api.node;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
