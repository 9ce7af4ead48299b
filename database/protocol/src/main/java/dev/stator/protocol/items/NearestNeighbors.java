package dev.stator.protocol.items;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Keeps the nearest of the values that it is offered. Of equally near ones it prefers the earlier.
 */
public final class NearestNeighbors<T> {
    /** A value, its distance, and a number that rises with each offer. */
    public record Neighbor<T>(T value, double distance, int number) {}

    private final Comparator<Neighbor<T>> nearestFirst =
            Comparator.<Neighbor<T>>comparingDouble(Neighbor::distance)
                    .thenComparingInt(Neighbor::number);
    private final PriorityQueue<Neighbor<T>> kept = new PriorityQueue<>(nearestFirst.reversed());
    private final int count;
    private double limit;
    private int offers;

    public NearestNeighbors(int count, double limit) {
        this.count = count;
        this.limit = limit;
    }

    /** Returns the distance from which on a value is not kept. */
    public double limit() {
        return limit;
    }

    public void offer(T value, double distance) {
        if (distance < limit) {
            kept.add(new Neighbor<>(value, distance, offers++));
            if (kept.size() > count) {
                kept.remove();
            }
            if (kept.size() == count) {
                limit = kept.element().distance();
            }
        }
    }

    /** Returns the nearest first. */
    public List<Neighbor<T>> inOrder() {
        return kept.stream().sorted(nearestFirst).toList();
    }

    public void clear() {
        kept.clear();
    }
}
