/** Lets tasks finish their open requests before they get the stop signal. */
package org.skep.ingress.drain;
