/** Lets commands of other bundles control how the shell reuses their picocli models. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.shell.model;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
