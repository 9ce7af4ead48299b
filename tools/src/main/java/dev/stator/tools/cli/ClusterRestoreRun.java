package dev.stator.tools.cli;

import dev.stator.interchange.json.Json;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.report.ClusterPlan;
import dev.stator.tools.report.ClusterPlan.Entry;
import dev.stator.tools.report.ClusterPlan.State;
import dev.stator.tools.report.JobTable;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run of {@code stator admin restore-cluster}. It gets the plan, and then keeps a few of its
 * entries running until all have ended. The cluster's records hold all progress, so another run
 * goes on where this one stops.
 */
final class ClusterRestoreRun {
    /** How many entries run at a time. That leaves an account most of its 50 restores. */
    private static final int RUNNING_MAX = 16;

    private static final long POLL_MILLIS = 200;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Errors are waited out for so long, because the jobs survive the death of any node. */
    private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long THROTTLED_NANOS = TimeUnit.HOURS.toNanos(1);

    private final AdminClient client;
    private final Consumer<String> say;

    /** The members of every request. */
    private final SequencedMap<String, Json> query;

    private final Set<String> begun = new HashSet<>();
    private final Set<String> ended = new HashSet<>();
    private long saidNanos = System.nanoTime();

    /**
     * @param say takes the lines of progress
     */
    ClusterRestoreRun(AdminClient client, SequencedMap<String, Json> query, Consumer<String> say) {
        this.client = client;
        this.query = new LinkedHashMap<>(query);
        this.say = say;
        this.query.put("Run", new Json.Raw(Long.toString(new SecureRandom().nextLong())));
    }

    /** Waits for the plan. All later requests are about its moment. */
    ClusterPlan plan() throws IOException, InterruptedException {
        ClusterPlan plan = fetch(List.of(), 0);
        query.put("From", new Json.Text(plan.text("From")));
        query.put("Cluster", new Json.Text(plan.text("Cluster")));
        query.put("Epoch", new Json.Text(plan.text("Epoch")));
        query.put("RestoreDateTime", new Json.Raw(RestoreTime.seconds(plan.text("RestoreTime"))));
        query.put("CheckObjects", new Json.Raw("false"));
        return plan;
    }

    /** Restores what the plan can, and returns it as it is at the end. */
    ClusterPlan restore(ClusterPlan first) throws IOException, InterruptedException {
        Set<String> wanted = new HashSet<>();
        for (Entry entry : first.entries()) {
            if (entry.isRestorable() && entry.state() != State.DONE) {
                wanted.add(entry.key());
            }
        }
        ClusterPlan plan = first;
        while (true) {
            List<Entry> open = new ArrayList<>();
            for (Entry entry : plan.entries()) {
                if (wanted.contains(entry.key()) && !hasEnded(entry)) {
                    open.add(entry);
                }
            }
            if (open.isEmpty()) {
                return plan;
            }
            List<String> next = next(open);
            if (next.isEmpty()) {
                showProgress(wanted.size());
                Thread.sleep(POLL_MILLIS);
            }
            plan = fetch(next, STALLED_NANOS);
            begun.addAll(next);
        }
    }

    /** What had failed before this run gets another attempt. */
    private boolean hasEnded(Entry entry) {
        boolean hasEnded =
                switch (entry.state()) {
                    case READY, RUNNING -> false;
                    case FAILED -> begun.contains(entry.key());
                    case LEFT_OUT, LOST, TAKEN, DONE -> true;
                };
        if (hasEnded && ended.add(entry.key())) {
            say.accept(entry.forPeople());
        }
        return ended.contains(entry.key());
    }

    private static List<String> next(List<Entry> open) {
        long running = open.stream().filter(entry -> entry.state() == State.RUNNING).count();
        return open.stream()
                .filter(entry -> entry.state() != State.RUNNING)
                .limit(Math.max(0, RUNNING_MAX - running))
                .map(Entry::key)
                .toList();
    }

    private void showProgress(int wanted) throws IOException, InterruptedException {
        if (isProgressDue()) {
            say.accept("progress  %d of %d have ended".formatted(ended.size(), wanted));
            JobTable.of(ask("ListJobs", "{}", STALLED_NANOS))
                    .unfinished()
                    .forEach(job -> say.accept("          " + ClusterPlan.plain(job)));
        }
    }

    private boolean isProgressDue() {
        boolean isDue = System.nanoTime() - saidNanos >= PROGRESS_NANOS;
        if (isDue) {
            saidNanos = System.nanoTime();
        }
        return isDue;
    }

    private ClusterPlan fetch(List<String> begin, long patienceNanos)
            throws IOException, InterruptedException {
        ClusterPlan plan = new ClusterPlan(page(0, begin, patienceNanos));
        for (OptionalInt next = plan.next(); next.isPresent(); next = plan.next()) {
            Json page = page(next.getAsInt(), List.of(), STALLED_NANOS);
            if (page.member("Entries").list().isEmpty()) {
                throw new IOException(
                        "the plan has changed while it was read; run the command again");
            }
            plan.add(page);
        }
        return plan;
    }

    private Json page(int first, List<String> begin, long patienceNanos)
            throws IOException, InterruptedException {
        List<Json.Member> members = new ArrayList<>();
        query.forEach((name, value) -> members.add(new Json.Member(name, value)));
        members.add(new Json.Member("First", new Json.Raw(Integer.toString(first))));
        members.add(new Json.Member("Begin", texts(begin)));
        StringBuilder body = new StringBuilder();
        new Json.Obj(members).write(body);
        Json page = Json.parse(ask("RestoreCluster", body.toString(), patienceNanos));
        while (page.member("Reading") instanceof Json.Text(String progress)) {
            if (isProgressDue()) {
                say.accept("progress  " + ClusterPlan.plain(progress));
            }
            Thread.sleep(POLL_MILLIS);
            page = Json.parse(ask("RestoreCluster", body.toString(), STALLED_NANOS));
        }
        return page;
    }

    static Json texts(List<String> texts) {
        return new Json.Arr(texts.stream().<Json>map(Json.Text::new).toList());
    }

    private String ask(String operation, String body, long patienceNanos)
            throws IOException, InterruptedException {
        long sinceNanos = System.nanoTime();
        while (true) {
            try {
                return client.ask(operation, body);
            } catch (AdminClient.RefusedCallException e) {
                throw new IOException(
                        ClusterPlan.plain(
                                String.valueOf(e.getMessage())
                                        .replaceFirst("^ValidationException: ", "")),
                        e);
            } catch (IOException e) {
                boolean isThrottled = String.valueOf(e.getMessage()).startsWith("Throttling");
                if (System.nanoTime() - sinceNanos
                        >= (isThrottled ? THROTTLED_NANOS : patienceNanos)) {
                    throw e;
                }
                if (isProgressDue()) {
                    say.accept("waiting   " + ClusterPlan.plain(String.valueOf(e.getMessage())));
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
