package dev.stator.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** How many members of a group have each role. */
record Mixture(int storage, int log, int absent) {
    static final int MEMBERS_MAX = 5;

    /** All with a member that may lead. */
    static List<Mixture> all() {
        List<Mixture> all = new ArrayList<>();
        for (int storage = 1; storage <= MEMBERS_MAX; storage++) {
            for (int log = 0; storage + log <= MEMBERS_MAX; log++) {
                for (int absent = 0; storage + log + absent <= MEMBERS_MAX; absent++) {
                    all.add(new Mixture(storage, log, absent));
                }
            }
        }
        return all;
    }

    static List<String> describe(List<Member> members) {
        return members.stream().map(member -> member.node().low() + " " + member.role()).toList();
    }

    List<Member.Role> roles() {
        List<Member.Role> roles =
                new ArrayList<>(Collections.nCopies(storage, Member.Role.STORAGE));
        roles.addAll(Collections.nCopies(log, Member.Role.LOG));
        roles.addAll(Collections.nCopies(absent, Member.Role.ABSENT));
        return roles;
    }

    /** Whether a quorum and a member that may lead are left after the loss of any one disk. */
    boolean survivesLostDisk() {
        return storage >= 2 && storage + log >= 3 && absent == 0;
    }
}
