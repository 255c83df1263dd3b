package io.stoker.kubernetes.edge;

import static io.stoker.kubernetes.edge.ManifestCluster.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import io.stoker.kubernetes.object.Binding;
import io.stoker.kubernetes.object.DeviceClaim;
import io.stoker.kubernetes.object.DeviceClass;
import io.stoker.model.FeatureLevel;
import io.stoker.model.Realm;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DeviceClaimsTest {
    private static final String OWN_CLAIM = "resourceClaims: [{resourceClaimName: c#}]";

    private final ManifestCluster cluster =
            new ManifestCluster(Binding.EXTENDER, FeatureLevel.NEWEST);

    private static DeviceClass deviceClass(String expression) {
        return DeviceReader.deviceClass(
                        yaml(
                                "spec: {selectors: [{cel: {expression: \"%s\"}}]}"
                                        .formatted(expression)))
                .orElseThrow();
    }

    private void node(String name, String driver, String devices) {
        cluster.reconciler
                .devices()
                .slice(
                        name,
                        DeviceReader.slice(
                                        yaml(
                                                "spec: {driver: %s, nodeName: %s, devices: [%s]}"
                                                        .formatted(driver, name, devices)))
                                .orElseThrow());
        cluster.node(name, "");
    }

    private void claims(String expression) {
        cluster.reconciler.devices().deviceClass("class", deviceClass(expression));
        for (int i = 0; i < 4; i++) {
            DeviceClaim claim =
                    DeviceReader.claim(
                                    yaml(
                                            "{metadata: {namespace: ml, name: c%d}, spec: {devices: {requests: [{exactly: {deviceClassName: class}}]}}}"
                                                    .formatted(i)))
                            .orElseThrow();
            cluster.reconciler.devices().claim(claim.key(), claim);
        }
    }

    @Test
    void claimedGpusHaveATypeAndCountInLimits() {
        cluster.limit(2_000);
        node("a", "gpu.nvidia.com", "{attributes: {productName: {string: NVIDIA H200}}}, {}, {}");
        claims("device.driver == 'gpu.nvidia.com'");
        cluster.pods("p", 3, "", OWN_CLAIM);
        assertThat(cluster.nodesOf("p")).hasSize(2);
        assertThat(cluster.state().free().baseGpuTypes(Realm.REAL)).containsExactly("H200");
    }

    @Test
    void aSharedClaimCountsOnce() {
        node("a", "gpu.nvidia.com", "{}, {}");
        claims("device.driver == 'gpu.nvidia.com'");
        cluster.gang("shared", 3, "", "resourceClaims: [{resourceClaimName: c3}]");
        cluster.pods("own", 2, "", OWN_CLAIM);
        assertThat(cluster.nodesOf("shared")).hasSize(3);
        assertThat(cluster.nodesOf("own")).hasSize(1);
    }

    @Test
    void aGangGetsOneChannelOnEachNode() {
        for (String name : List.of("a", "b")) {
            node(
                    name,
                    "imex",
                    "{attributes: {type: {string: channel}}}, {attributes: {type: {string: daemon}}}");
        }
        claims(
                "device.driver == 'imex' && device.attributes['imex'].type == 'channel' && (a || b)");
        cluster.gang("p", 2, "", OWN_CLAIM);
        assertThat(cluster.nodesOf("p")).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "&& device.capacity.x > 1, 1"})
    void aPodPreemptsForDevicesOnlyIfAnyWillDo(String more, int kept) {
        node("a", "gpu.nvidia.com", "{}");
        claims("device.driver == 'gpu.nvidia.com'" + more);
        cluster.pods("low", 1, "", OWN_CLAIM);
        cluster.offers = _ -> cluster.nodesOf("low").isEmpty();
        cluster.pods("high", 1, "", "priority: 9, resourceClaims: [{resourceClaimName: c3}]");
        assertThat(cluster.nodesOf("low")).hasSize(kept);
        assertThat(cluster.nodesOf("high")).hasSize(1 - kept);
    }

    @Test
    void aDeviceForSeveralClaimsStopsNoPod() {
        node("a", "net", "{allowMultipleAllocations: true}");
        claims("device.driver == 'net'");
        cluster.pods("p", 3, "", OWN_CLAIM);
        assertThat(cluster.nodesOf("p")).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "device.driver == 'a' && x || y",
                "!(x && device.driver == 'a' && y)",
                "device.driver != 'a'",
                "device.driver == 'a' && x ? y : z"
            })
    void aClassThatMayHaveOtherDevicesIsNotCounted(String expression) {
        assertThat(deviceClass(expression).resources()).isEmpty();
    }
}
