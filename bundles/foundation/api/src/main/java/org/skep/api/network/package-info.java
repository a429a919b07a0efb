/** The API for network drivers, which connect tasks to networks. */
@Version("0.8.0")
@Export
package org.skep.api.network;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
