package dev.clockwise.cli.check;

import org.jspecify.annotations.Nullable;

/**
 * A production risk detected in a topology.
 *
 * @param name the type of finding
 * @param description a description of the problem, including the measured value
 * @param value the measured value, or null if there is none
 * @param limit a description of the acceptable range
 * @param remedy how to fix the problem
 */
record CheckFinding(
        FindingName name, String description, @Nullable Double value, String limit, String remedy) {

    CheckFinding(FindingName name, String description, double value, String limit, String remedy) {
        this(name, description, (Double) value, limit, remedy);
    }
}
