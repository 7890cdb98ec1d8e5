using System.Net;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Starts this build on the directories of three released nodes that were killed with unequal logs. The nodes must
/// settle the log under its old rules, raise the level, and serve every acknowledged write.
/// </summary>
[Trait("Category", "Long")]
public sealed class OlderClusterTests : IAsyncLifetime, IAsyncDisposable
{
    private const string RerankerAddress = "new.invalid:6301";
    private const string RestoredRecording = "level-11-restored";

    private readonly RecordedCluster cluster = new(DriverProcess.CurrentProgram);

    public static TheoryData<string> Recordings =>
        ["level-1", "level-4", "level-8", "level-10", "level-11", RestoredRecording, "level-12"];

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task AllNodes_StartedTogether_ServeEveryAcknowledgedWriteAtTheNewestLevel(string name)
    {
        await cluster.ExtractAsync(name);

        await StartAsync([.. cluster.Nodes]);

        await RegisterRerankerAsync(cluster.Nodes[0]);
        await AssertUpgradedAsync(name);
    }

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task Majority_WithTheLongestLog_ServesWhatTheReleaseServed(string name)
    {
        var recording = ClusterRecording.Read(name);
        var contents = await UpgradeWithOneNodeDeadAsync(name, survivor: recording.Nodes[2], late: recording.Nodes[1]);

        contents.Should().Equal(recording.Answers);
    }

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task Majority_WithoutTheLongestLog_ServesEveryAcknowledgedWrite(string name)
    {
        var recording = ClusterRecording.Read(name);
        var contents = await UpgradeWithOneNodeDeadAsync(name, survivor: recording.Nodes[1], late: recording.Nodes[2]);

        AssertHoldsAcknowledgedWrites(contents, recording);
    }

    // Returns what the node with the shortest log served while the late node was still dead.
    private async Task<SortedDictionary<string, string>> UpgradeWithOneNodeDeadAsync(
        string name, ClusterRecording.NodeEnd survivor, ClusterRecording.NodeEnd late)
    {
        var recording = ClusterRecording.Read(name);
        await cluster.ExtractAsync(name);
        var shortest = cluster.GetNode(recording.Nodes[0].Id);
        await shortest.StartAndWaitUntilRespondingAsync();
        await AssertSaysWhyItIsNotReadyAsync(shortest, recording.FeatureLevel);

        await StartAsync(cluster.GetNode(survivor.Id));
        await shortest.WaitUntilReadyAsync();
        var contents = await ClusterContents.ReadAsync(shortest);
        await RegisterRerankerAsync(shortest);
        (await GetFeatureLevelAsync(shortest)).Should().Be(FeatureLevels.OldestServed, "more needs every member");

        await StartAsync(cluster.GetNode(late.Id));
        await AssertUpgradedAsync(name);
        return contents;
    }

    private async Task AssertUpgradedAsync(string name)
    {
        var recording = ClusterRecording.Read(name);
        await Eventually.ResultAsync(
            () => GetFeatureLevelAsync(cluster.Nodes[0]), level => level == FeatureLevels.Newest);
        foreach (var node in cluster.Nodes)
        {
            AssertHoldsAcknowledgedWrites(await ClusterContents.ReadAsync(node), recording);
            var response = await node.Client.ListRerankersAsync(new ListRerankersRequest());
            response.Rerankers.Should().ContainSingle(reranker => reranker.GrpcAddress == RerankerAddress);
        }

        var states = await Eventually.ResultAsync(
            () => Task.WhenAll(cluster.Nodes.Select(node => node.GetStateAsync())),
            states => states.DistinctBy(state => state.GetProperty("stateIndex").GetInt64()).Count() == 1);
        states.Select(state => state.GetProperty("stateHash").GetString()).Distinct().Should().ContainSingle();

        // A restored cluster is still frozen, which its leader logs as an error.
        NodeLog.FindErrors(cluster.Nodes)
            .Where(error => name != RestoredRecording || !error.Contains("cluster is frozen", StringComparison.Ordinal))
            .Should().BeEmpty();
    }

    // Whether the other writes count depends on the election. Those that do must have the release's outcome.
    private static void AssertHoldsAcknowledgedWrites(
        SortedDictionary<string, string> contents, ClusterRecording recording)
    {
        contents.Keys.Should().Contain(recording.Acknowledged);
        contents.Except(recording.Answers).Should().BeEmpty("the release served something else");
    }

    private static async Task AssertSaysWhyItIsNotReadyAsync(DriverProcess node, int level)
    {
        using var http = new HttpClient();
        var reason = level < FeatureLevels.OldestServed ? $"level {FeatureLevels.OldestServed}" : "leader";
        await Eventually.ResultAsync(
            async () =>
            {
                using var response = await http.GetAsync(new Uri($"http://{node.Addresses.Http}/readyz"));
                response.StatusCode.Should().Be(HttpStatusCode.ServiceUnavailable);
                return await response.Content.ReadAsStringAsync();
            },
            text => text.Contains(reason, StringComparison.Ordinal));
    }

    private static Task StartAsync(params DriverProcess[] nodes) => Task.WhenAll(nodes.Select(node =>
    {
        node.Start();
        return node.WaitUntilReadyAsync();
    }));

    // A frozen cluster accepts this write too. It has no further effect if a change of leader makes us repeat it.
    private static Task RegisterRerankerAsync(DriverProcess node)
    {
        var request = new RegisterRerankerRequest { GrpcAddress = RerankerAddress };
        return Eventually.TrueAsync(
            async () => (await node.Client.RegisterRerankerAsync(request)).Success, () => node.Output);
    }

    private static async Task<long> GetFeatureLevelAsync(DriverProcess node) =>
        (await node.ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest())).FeatureLevel;
}
