package io.stoker.kubernetes.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.stoker.kubernetes.object.Amounts;
import io.stoker.kubernetes.object.DeviceClaim;
import io.stoker.kubernetes.object.DeviceClass;
import io.stoker.kubernetes.object.DeviceSlice;
import io.stoker.kubernetes.object.GpuLabels;
import io.stoker.kubernetes.object.Related;
import io.stoker.kubernetes.object.ResourceNames;
import io.stoker.model.GpuSpec;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads the objects of dynamic resource allocation (DRA), as far as counting devices needs them.
final class DeviceReader {
    static final String API = "/apis/resource.k8s.io/{v1,v1beta2,v1beta1}/";

    private static final String CLAIM = "ResourceClaim";
    private static final String WORD = "[\\w.-]{1,64}";
    private static final String EQUALS = "==['\"](" + WORD + ")['\"]";
    private static final Pattern DRIVER = Pattern.compile("device\\.driver" + EQUALS);

    private DeviceReader() {}

    /// {@return the keys of a pod's claims; one that is not yet made of its template has a key that
    /// no claim has}
    static List<String> claimsOf(JsonNode pod) {
        var keys = new ArrayList<String>();
        for (JsonNode claim : pod.at("/spec/resourceClaims")) {
            String name =
                    claim.path("resourceClaimName")
                            .asText(
                                    "from template "
                                            + claim.path("resourceClaimTemplateName").asText());
            for (JsonNode made : pod.at("/status/resourceClaimStatuses")) {
                if (made.path("name").equals(claim.path("name"))) {
                    name = made.path("resourceClaimName").asText();
                }
            }
            if (!name.isEmpty()) {
                keys.add(Related.key(CLAIM, pod.at("/metadata/namespace").asText(), name));
            }
        }
        return keys;
    }

    /// Only comparisons that must all hold are read, so a class has at most the devices that are
    /// counted for it.
    static Optional<DeviceClass> deviceClass(JsonNode object) {
        List<String> terms =
                object.at("/spec/selectors")
                        .valueStream()
                        .map(one -> one.at("/cel/expression").asText().replaceAll("\\s", ""))
                        .flatMap(DeviceReader::conjuncts)
                        .toList();
        var resources = new ArrayList<String>();
        compared(terms, DRIVER)
                .ifPresent(driver -> {
                    resources.add(ResourceNames.CLAIMED + driver);
                    compared(
                                    terms,
                                    Pattern.compile(
                                            "device\\.attributes\\[['\"]"
                                                    + Pattern.quote(driver)
                                                    + "['\"]]\\.type"
                                                    + EQUALS))
                            .ifPresent(type -> resources.add(resources.getFirst() + "/" + type));
                });
        return Optional.of(
                new DeviceClass(
                        object.at("/metadata/name").asText(),
                        resources,
                        !terms.isEmpty() && terms.size() == resources.size()));
    }

    /// {@return the terms of `a && b`, without what is in parentheses; else an empty term}
    private static Stream<String> conjuncts(String expression) {
        var outer = new StringBuilder();
        int depth = 0;
        for (char c : expression.toCharArray()) {
            if (depth == 0) {
                outer.append(c);
            }
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
        }
        return depth != 0 || Stream.of("||", "?", "//").anyMatch(outer.toString()::contains)
                ? Stream.of("")
                : Stream.of(outer.toString().split("&&"));
    }

    private static Optional<String> compared(List<String> terms, Pattern comparison) {
        return terms.stream()
                .map(comparison::matcher)
                .filter(Matcher::matches)
                .map(found -> found.group(1))
                .findFirst();
    }

    static Optional<DeviceSlice> slice(JsonNode object) {
        JsonNode spec = object.path("spec");
        String driver = spec.path("driver").asText();
        String resource = ResourceNames.CLAIMED + driver;
        String node = spec.path("nodeName").asText();
        boolean countable = !node.isEmpty();
        var counts = new TreeMap<String, Long>();
        Optional<GpuSpec> gpu = Optional.empty();
        for (JsonNode entry : spec.path("devices")) {
            JsonNode device = entry.has("basic") ? entry.path("basic") : entry;
            countable &= !device.path("allowMultipleAllocations").asBoolean();
            counts.merge(resource, 1L, Long::sum);
            String type = attribute(device, driver, "type");
            if (type.matches(WORD)) {
                counts.merge(resource + "/" + type, 1L, Long::sum);
            }
            String product = attribute(device, driver, "productName");
            if (gpu.isEmpty() && !product.isEmpty()) {
                JsonNode size =
                        ApiServer.JSON
                                .createObjectNode()
                                .put(
                                        Amounts.MEMORY,
                                        device.at("/capacity/memory/value").asText("0"));
                gpu =
                        Optional.of(
                                GpuLabels.gpu(
                                        product,
                                        Constraints.amounts(size, RoundingMode.DOWN)
                                                .get(Amounts.MEMORY)));
            }
        }
        return Optional.of(
                new DeviceSlice(
                        object.at("/metadata/name").asText(),
                        node,
                        resource,
                        countable,
                        new Amounts(counts),
                        gpu,
                        lacks(spec, "taints", "consumesCounters")));
    }

    private static boolean lacks(JsonNode object, String... fields) {
        return Stream.of(fields).allMatch(field -> object.findValue(field) == null);
    }

    private static String attribute(JsonNode device, String driver, String name) {
        JsonNode all = device.path("attributes");
        return all.path(all.has(name) ? name : driver + "/" + name).path("string").asText();
    }

    static Optional<DeviceClaim> claim(JsonNode object) {
        String namespace = object.at("/metadata/namespace").asText();
        return Optional.of(
                new DeviceClaim(
                        Related.key(CLAIM, namespace, object.at("/metadata/name").asText()),
                        object.at("/spec/devices/requests")
                                .valueStream()
                                .map(DeviceReader::alternatives)
                                .toList(),
                        object.at("/status/allocation/devices/results")
                                .valueStream()
                                .filter(one -> !one.path("adminAccess").asBoolean())
                                .map(one ->
                                        Amounts.of(
                                                ResourceNames.CLAIMED + one.path("driver").asText(),
                                                1))
                                .reduce(Amounts.NONE, Amounts::plus),
                        object.at("/status/reservedFor")
                                .valueStream()
                                .map(one -> namespace + "/" + one.path("name").asText())
                                .toList(),
                        lacks(
                                        object.path("spec"),
                                        "selectors",
                                        "constraints",
                                        "firstAvailable",
                                        "capacity",
                                        "adminAccess")
                                && !object.findValuesAsText("allocationMode").contains("All")
                                && !object.path("status").has("allocation")));
    }

    private static List<DeviceClaim.Request> alternatives(JsonNode request) {
        Stream<JsonNode> all =
                request.has("firstAvailable")
                        ? request.path("firstAvailable").valueStream()
                        : Stream.of(request.has("exactly") ? request.path("exactly") : request);
        return all.map(one ->
                        new DeviceClaim.Request(
                                one.path("deviceClassName").asText(),
                                one.path("adminAccess").asBoolean()
                                        ? 0
                                        : Math.clamp(
                                                one.path("count").asLong(1), 1, Integer.MAX_VALUE)))
                .toList();
    }
}
