package org.skep.api.swarm;

/** Confidential text. Skep stores the text as it stores secrets, and never displays the text. */
public record SecretValue(String reveal) {

    @Override
    public String toString() {
        return "(secret)";
    }
}
