package dev.stator.server.monitoring.availability;

import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.availability.SubjectCounts;
import java.util.EnumMap;
import java.util.Map;

/** The request counts from the previous sample up to the end of a second. */
record CountSample(long second, Map<Subject.Kind, SubjectCounts> kinds) {
    CountSample(long second) {
        this(second, new EnumMap<>(Subject.Kind.class));
    }

    void add(Subject subject, RequestCounts counts) {
        kinds.computeIfAbsent(subject.kind(), SubjectCounts::new).of(subject).add(counts);
    }

    int subjects() {
        return kinds.values().stream().mapToInt(SubjectCounts::size).sum();
    }
}
