/** Exports, imports and copies the whole state. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.store.inventory;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
