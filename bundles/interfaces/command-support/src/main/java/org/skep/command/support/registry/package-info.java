/** Resolves the tags of images. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.registry;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
