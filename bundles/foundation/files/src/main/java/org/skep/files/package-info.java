/** Content-addressed files that every node can download from the managers. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.files;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
