package io.stoker.client;

import io.stoker.api.access.AuditList;
import io.stoker.api.access.CallerIdentity;
import io.stoker.api.access.SignInLink;
import io.stoker.api.cluster.Cluster;
import io.stoker.api.cluster.ClusterEvent;
import io.stoker.api.cluster.ServerVersion;
import io.stoker.api.cluster.Simulation;
import io.stoker.api.cluster.SimulationChange;
import io.stoker.api.explain.Decision;
import io.stoker.api.explain.Estimate;
import io.stoker.api.explain.SchedulingPlan;
import io.stoker.api.health.ClusterHealth;
import io.stoker.api.health.NodeHealth;
import io.stoker.api.health.RackHealth;
import io.stoker.api.history.UsageReport;
import io.stoker.api.node.FreeGpus;
import io.stoker.api.node.Gpu;
import io.stoker.api.policy.Lab;
import io.stoker.api.policy.LabChanges;
import io.stoker.api.policy.Policy;
import io.stoker.api.pool.AutoscalerStatus;
import io.stoker.api.service.TokenUsage;
import io.stoker.client.wire.EventStream;
import io.stoker.client.wire.JdkTransport;
import io.stoker.client.wire.ServerClient;
import io.stoker.client.wire.Transport;
import io.stoker.model.edge.Frames;
import io.stoker.model.level.FeatureLevel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.Optional;

/// A client of one cluster. A failed call throws `ClientException`. For one thread at a time.
/// `io.stoker.client.clusters.Clusters` holds several by name.
///
/// ```
/// try (HttpClient http = HttpClient.newHttpClient()) {
///     StokerClient client = StokerClient.of(URI.create(url), Optional.of(token), http);
///     if (client.jobs().submit(new Submission("run: ./train")).value() instanceof Job job) {
///         System.out.println(job.metadata().id());
///     }
/// }
/// ```
///
/// @param connection does failover and retries, and reaches the routes that have no method here
public record StokerClient(ServerClient connection) {
    /// {@return a client of one controller that uses the JDK's HTTP client}
    public static StokerClient of(URI url, Optional<String> token, HttpClient http) {
        return new StokerClient(
                new ServerClient(Map.of(url, token), new JdkTransport(http), _ -> {}));
    }

    public Jobs jobs() {
        return new Jobs(api("jobs"), api("job-set"), api("job-ends"));
    }

    /// @param asBytes whether texts come as bytes, several lines in an item, which costs far less
    public Logs logs(boolean asBytes) {
        return new Logs(api("jobs"), api("lines"), asBytes);
    }

    /// {@return a tunnel that receives a folder for jobs of this user}
    public Frames upload(String user) {
        return connection.tunnel(api("uploads").with(Query.NONE.with("user", user)).path());
    }

    public Schedules schedules() {
        return new Schedules(api("schedules"));
    }

    public Workflows workflows() {
        return new Workflows(api("workflows"));
    }

    public Services services() {
        return new Services(api("services"));
    }

    public Gateways gateways() {
        return new Gateways(api("gateways"));
    }

    /// Posts JSON to a path of a service through a gateway; see [Gateways#route].
    public Transport.Answer route(String service, String path, String json) throws IOException {
        return gateways().route(service, "POST", path, json);
    }

    public Pools pools() {
        return new Pools(api("pools"));
    }

    /// {@return the newest decision of the node autoscaler}
    public Reply<AutoscalerStatus> autoscaler() {
        return api("autoscaler").get(AutoscalerStatus.class);
    }

    public Nodes nodes() {
        return new Nodes(api("nodes"));
    }

    public NodeTests nodeTests() {
        return new NodeTests(api("node-tests"));
    }

    public ClusterTopology topology() {
        return new ClusterTopology(api("topology"));
    }

    public Queues queues() {
        return new Queues(api("queues"));
    }

    public Reservations reservations() {
        return new Reservations(api("reservations"));
    }

    public PowerBudgets powerBudgets() {
        return new PowerBudgets(api("power-budgets"));
    }

    public PriceList prices() {
        return new PriceList(api("prices"));
    }

    public Faults faults() {
        return new Faults(api("faults"));
    }

    /// {@return the cluster's health, its riskiest nodes and the predictor's precision}
    public Reply<ClusterHealth> health() {
        return api("health").get(ClusterHealth.class);
    }

    /// {@return the health of a node, by name or number, with the evidence}
    public Reply<NodeHealth> health(String node) {
        return api("health").at("nodes").at(node).get(NodeHealth.class);
    }

    public Items<RackHealth> rackHealth(int max) {
        return api("health").at("racks").list(RackHealth.class, max);
    }

    public Tokens tokens() {
        return new Tokens(api("tokens"));
    }

    public Keys keys() {
        return new Keys(api("keys"));
    }

    /// {@return the tokens of calls of models}
    public Reply<TokenUsage> tokenUsage(Query query) {
        return api("usage").at("tokens").with(query).get(TokenUsage.class);
    }

    public Oidc oidc() {
        return new Oidc(api("oidc"));
    }

    public Users users() {
        return new Users(api("users"), api("oidc-users"));
    }

    /// @param owner [Query#NONE] for the caller's own; cluster administrators may name an `owner`
    public Secrets secrets(Query owner) {
        return new Secrets(api("secrets"), owner);
    }

    public Jobs.Results results() {
        return new Jobs.Results(api("results"));
    }

    public Controllers controllers() {
        return new Controllers(api("controllers"));
    }

    public Items<Gpu> gpus(Query filters, int max) {
        return api("gpus").with(filters).list(Gpu.class, max);
    }

    /// {@return the free GPUs of each type}
    public Items<FreeGpus> freeGpus(Query filters) {
        return api("free-gpus").with(filters).list(FreeGpus.class, Integer.MAX_VALUE);
    }

    public Reply<Cluster> cluster() {
        return api("cluster").get(Cluster.class);
    }

    public Reply<ServerVersion> version() {
        return new Endpoint(connection, "/version").get(ServerVersion.class);
    }

    /// {@return when a job would start; nothing is submitted}
    public Reply<Estimate> estimate(Submission file) {
        return Reply.of(file.send(api("estimates")), Estimate.class);
    }

    public Items<Decision> decisions(Query query) {
        return api("decisions").with(query).page(Decision.class);
    }

    public Reply<Decision> decision(String id) {
        return api("decisions").at(id).get(Decision.class);
    }

    public Reply<SchedulingPlan> plan(String id) {
        return api("plans").at(id).get(SchedulingPlan.class);
    }

    public Items<ClusterEvent> events(Query query) {
        return api("events").with(query).page(ClusterEvent.class);
    }

    /// Opens live updates of topics such as `events` or `jobs,nodes`. The caller closes the stream.
    public EventStream stream(String topics) {
        return connection.stream(api("stream").with(Query.NONE.with("topics", topics)).path());
    }

    public Reply<Policy> policy() {
        return api("policies").get(Policy.class);
    }

    /// Changes policies by name, so that it also reaches those of a newer server.
    public Reply<Policy> changePolicy(Map<String, ?> changes) {
        return api("policies").send("PUT", changes, Policy.class);
    }

    public Reply<Lab> lab() {
        return api("lab").get(Lab.class);
    }

    /// @param file YAML or JSON
    public Reply<LabChanges> applyLab(String file, Query query) {
        return api("lab").with(query).post(file, LabChanges.class);
    }

    public Reply<Simulation> simulation() {
        return api("simulation").get(Simulation.class);
    }

    public Reply<Simulation> changeSimulation(SimulationChange change) {
        return api("simulation").send("PATCH", change, Simulation.class);
    }

    public Reply<CallerIdentity> identity() {
        return api("identity").get(CallerIdentity.class);
    }

    public Reply<SignInLink> createSignInLink() {
        return api("sessions").at("links").send("POST", Map.of(), SignInLink.class);
    }

    public Items<AuditList.Entry> audit(Query query) {
        return api("audit").with(query).page(AuditList.Entry.class);
    }

    /// Downloads a backup, which has the cluster's secrets in it.
    public <T> T backup(ServerClient.BodyReader<T> reader) {
        return connection.get(api("backup").path(), reader);
    }

    /// Downloads a backup with or without the history and the certificate authority.
    public <T> T backup(boolean history, boolean authority, ServerClient.BodyReader<T> reader) {
        return connection.get(
                api("backup").path() + "?history=" + history + (authority ? "&authority=true" : ""),
                reader);
    }

    /// Downloads a backup without the history, which also works while that database is away.
    public <T> T backupWithoutHistory(ServerClient.BodyReader<T> reader) {
        return connection.get(api("backup").path() + "?history=false", reader);
    }

    /// {@return GPU time, energy, carbon and cost} The query takes `by`, `since`, `until`, `zone`,
    /// `user` and `queue`.
    public Reply<UsageReport> usage(Query query) {
        return api("usage").with(query).get(UsageReport.class);
    }

    /// Downloads the state that planning sees, in the format of a snapshot.
    public <T> T state(ServerClient.BodyReader<T> reader) {
        return connection.get(api("state").path() + "?featureLevel=" + FeatureLevel.NEWEST, reader);
    }

    private Endpoint api(String collection) {
        return new Endpoint(connection, "/api/v1").at(collection);
    }
}
