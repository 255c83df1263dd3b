package io.stoker.server.http;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stoker.model.Allocation;
import io.stoker.model.Eviction;
import io.stoker.model.JobImage;
import io.stoker.model.PolicySpec;
import io.stoker.model.Realm;
import io.stoker.scheduler.CycleReport;
import io.stoker.scheduler.explain.Choice;
import io.stoker.scheduler.explain.PlanNotes;
import io.stoker.server.view.DecisionId;
import io.stoker.server.view.PlanRecord;
import io.stoker.server.view.Views;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Recorded decisions as JSON.
final class DecisionShape {

    private static final int MOST_NODES = 64;

    private final Views views;

    DecisionShape(Views views) {
        this.views = views;
    }

    /// {@return a decision as in lists}
    ObjectNode brief(DecisionPart part) {
        ObjectNode node = Json.ofKind("Decision").put("id", part.id().toString());
        Json.time(node, "time", part.plan().at());
        node.put("action", part.action()).put("job", part.jobId()).put("message", message(part));
        Json.textOrNull(
                node,
                "refused",
                Optional.ofNullable(part.plan().refused().get(part.jobId()))
                        .map(why -> why.message()));
        return node;
    }

    /// {@return a decision with what it was made from}
    ObjectNode full(DecisionPart part) {
        ObjectNode node = brief(part);
        places(node, part.workers());
        Optional<PlanNotes> notes = part.plan().seen().map(PlanRecord.Seen::notes);
        Choice choice = notes.map(known -> known.choices().get(part.jobId())).orElse(null);
        if (choice == null) {
            node.putNull("choice");
        } else {
            node.set("choice", choice(choice, part));
        }
        ArrayNode victims = node.putArray("victims");
        for (Eviction eviction : part.plan().plan().evictions()) {
            if (part.action().equals("claim") && eviction.forJobId() == part.jobId()) {
                victims.add(victim(part.plan(), eviction));
            }
        }
        if (part.eviction().isPresent()) {
            node.set("eviction", eviction(part, part.eviction().get()));
        } else {
            node.putNull("eviction");
        }
        circumstances(node, part.plan());
        return node;
    }

    /// {@return all that one plan decided}
    ObjectNode plan(PlanRecord plan) {
        ObjectNode node = Json.ofKind("Plan").put("id", Long.toString(plan.index()));
        Json.time(node, "time", plan.at());
        ArrayNode decisions = node.putArray("decisions");
        for (int place = 1; place <= plan.size(); place++) {
            decisions.add(brief(DecisionPart.of(plan, place)));
        }
        circumstances(node, plan);
        return node;
    }

    private void places(ObjectNode node, List<Allocation> workers) {
        Map<Integer, Integer> byNode = new TreeMap<>();
        workers.forEach(worker -> byNode.merge(worker.nodeId(), 1, Integer::sum));
        node.put("workers", workers.size())
                .put("gpus", workers.stream().mapToLong(Allocation::gpuMilli).sum() / 1000.0)
                .put("nodeCount", byNode.size());
        ArrayNode nodes = node.putArray("nodes");
        byNode.entrySet().stream()
                .limit(MOST_NODES)
                .forEach(each ->
                        nodes.addObject()
                                .put("node", nodeName(each.getKey()))
                                .put("workers", each.getValue()));
    }

    private ObjectNode choice(Choice choice, DecisionPart part) {
        ObjectNode node = Json.object().put("by", choice.by().name().toLowerCase(Locale.ROOT));
        Json.textOrNull(node, "placement", choice.placement());
        if (choice.room() == 0) {
            node.putNull("roomFor");
        } else {
            node.put("roomFor", choice.room());
        }
        String first = nodeName(part.workers().getFirst().nodeId());
        if (choice.score().isPresent()) {
            node.put("score", choice.score().getAsInt());
        } else {
            node.putNull("score");
        }
        choice.next()
                .ifPresentOrElse(
                        next ->
                                node.putObject("next")
                                        .put("node", nodeName(next.nodeId()))
                                        .put("score", next.score()),
                        () -> node.putNull("next"));
        return node.put("message", because(choice, first));
    }

    private String because(Choice choice, String first) {
        String room =
                choice.room() == 0 ? "" : "; %d such workers had room".formatted(choice.room());
        return switch (choice.by()) {
            case CLAIM -> "the place was kept for it by an earlier plan, and is free now";
            case PROMISE -> "its deadline was guaranteed, and this is the place and time for it";
            case DOMAINS ->
                    "the tightest domain with room for all that its topology or its roles ask for";
            case PLACEMENT ->
                    choice.score().isEmpty()
                            ? "%s chose %s, where %d GPUs were wholly free%s"
                                    .formatted(choice.placement(), first, choice.freeGpus(), room)
                            : "%s gave %s %d points, the most of all nodes with room%s%s"
                                    .formatted(
                                            choice.placement(),
                                            first,
                                            choice.score().getAsInt(),
                                            choice.next()
                                                    .map(next ->
                                                            "; next was %s with %d"
                                                                    .formatted(
                                                                            nodeName(next.nodeId()),
                                                                            next.score()))
                                                    .orElse(""),
                                            room);
        };
    }

    private ObjectNode victim(PlanRecord plan, Eviction eviction) {
        DecisionId id = new DecisionId(plan.index(), plan.placeOf(eviction.jobId()));
        ObjectNode node = Json.object().put("job", eviction.jobId()).put("decision", id.toString());
        lost(node, plan, eviction.jobId());
        return node;
    }

    private ObjectNode eviction(DecisionPart part, Eviction eviction) {
        DecisionId claim =
                new DecisionId(part.plan().index(), part.plan().claimOf(eviction.forJobId()));
        ObjectNode node =
                Json.object()
                        .put("why", eviction.why().name().toLowerCase(Locale.ROOT))
                        .put("forJob", eviction.forJobId())
                        .put("forDecision", claim.toString());
        lost(node, part.plan(), eviction.jobId());
        return node;
    }

    private static void lost(ObjectNode node, PlanRecord plan, long jobId) {
        Long lost = plan.seen().map(seen -> seen.notes().lostGpuMillis().get(jobId)).orElse(null);
        if (lost == null) {
            node.putNull("lostGpuSeconds");
        } else {
            node.put("lostGpuSeconds", lost / 1000.0);
        }
    }

    /// Adds the policy, what the cluster looked like, and who was passed over.
    private void circumstances(ObjectNode node, PlanRecord plan) {
        PolicySpec policy = plan.policy();
        node.putObject("policy")
                .put("order", policy.order())
                .put("place", policy.place())
                .put("backfill", policy.backfill())
                .put("preemption", policy.preemption())
                .put("elastic", policy.elastic())
                .put("strict", policy.strict());
        ArrayNode passedOver = node.arrayNode();
        if (plan.seen().isEmpty()) {
            node.putNull("seen");
            node.set("passedOver", passedOver);
            node.put("morePassedOver", 0);
            return;
        }
        PlanRecord.Seen seen = plan.seen().get();
        ObjectNode cluster =
                node.putObject("seen")
                        .put("waiting", seen.notes().waiting())
                        .put("running", seen.notes().running());
        for (Realm realm : Realm.values()) {
            PlanNotes.Supply supply = seen.notes().supply().get(realm);
            String name = realm.name().toLowerCase(Locale.ROOT);
            if (supply == null) {
                cluster.putNull(name);
            } else {
                cluster.putObject(name)
                        .put("freeGpus", supply.freeGpuMilli() / 1000.0)
                        .put("gpus", supply.gpuMilli() / 1000.0)
                        .put("openNodes", supply.openNodes());
            }
        }
        for (CycleReport.Refusal refusal : seen.passedOver()) {
            passedOver
                    .addObject()
                    .put("job", refusal.headJobId())
                    .put("jobs", refusal.jobs())
                    .put("reason", refusal.reason().code())
                    .put("message", refusal.reason().message());
        }
        node.set("passedOver", passedOver);
        node.put("morePassedOver", seen.moreRefusals());
    }

    private String message(DecisionPart part) {
        String job = jobName(part.jobId());
        String where = where(part.workers());
        return switch (part.action()) {
            case "placement" ->
                    "%s starts with %s on %s".formatted(job, workers(part.workers().size()), where);
            case "claim" ->
                    "a place for %s on %s is kept for %s until others have left it"
                            .formatted(workers(part.workers().size()), where, job);
            case "eviction" -> stopped(job, part.eviction().orElseThrow());
            default ->
                    part.leaving() > 0
                            ? "%s gives %s".formatted(job, workers(part.leaving()))
                            : "%s gets %s more on %s"
                                    .formatted(job, workers(part.workers().size()), where);
        };
    }

    private String stopped(String job, Eviction eviction) {
        String winner = jobName(eviction.forJobId());
        return switch (eviction.why()) {
            case PREEMPTION -> "%s is stopped to make room for %s".formatted(job, winner);
            case RECLAIM ->
                    "%s is stopped: the queue of %s wants its share back".formatted(job, winner);
            case MIGRATION -> "%s moves to make room for %s".formatted(job, winner);
        };
    }

    private static String workers(int count) {
        return count == 1 ? "1 worker" : count + " workers";
    }

    private String where(List<Allocation> workers) {
        List<String> names = new ArrayList<>();
        for (int node : workers.stream().mapToInt(Allocation::nodeId).distinct().toArray()) {
            if (names.size() == 3) {
                names.add("others");
                break;
            }
            names.add(nodeName(node));
        }
        return String.join(", ", names);
    }

    private String jobName(long id) {
        return views.job(id)
                .map((JobImage image) -> "job %d (%s)".formatted(id, image.spec().name()))
                .orElse("job " + id);
    }

    private String nodeName(int id) {
        return views.node(id).map(node -> node.spec().name()).orElse("node-" + id);
    }
}
