/** The replicated store of cluster objects, with immutable views, transactions and watches. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.store;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
