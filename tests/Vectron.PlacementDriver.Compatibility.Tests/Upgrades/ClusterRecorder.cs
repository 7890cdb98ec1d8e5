using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication.Offline;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Compatibility.Tests.Upgrades;

/// <summary>
/// Records <c>Golden/clusters</c>: it kills three released nodes under load, so that their logs are unequal.
/// <c>tests/scripts/record-clusters.sh</c> runs it.
/// </summary>
[Trait("Category", "Tool")]
public sealed class ClusterRecorder
{
    // The first node dies before the first snapshot, and the others after it.
    private const int FirstKillIndex = 50;
    private const int SnapshotInterval = 100;
    private const int LastKillIndex = 130;

    private static readonly string[] SchedulingKinds =
        ["repair", "drain", "rebalance", "leader-balance", "split", "merge"];

    [RecordingTheory]
    [InlineData("level-1", 1, 0)]
    [InlineData("level-4", 4, 0)]
    [InlineData("level-8", 8, 0)]
    [InlineData("level-10", 10, 0)]
    [InlineData("level-11", 11, 0)]
    [InlineData("level-11-restored", 11, 3)]
    [InlineData("level-12", 12, 0)]
    public async Task Cluster_KilledUnderLoad_IsRecorded(string name, int level, int backupLevel)
    {
        var program = await ReleasedProgram.GetPathAsync(Release.OfLevel(level));
        var (nodes, acknowledged) = await RecordDirectoriesAsync(name, program, level, backupLevel);
        nodes.Select(node => node.LastIndex).Should().OnlyHaveUniqueItems();

        // Of these two nodes, only the one with the longest log can win the election.
        await using var copy = new RecordedCluster(program);
        await copy.ExtractAsync(name);
        var longest = copy.GetNode(nodes[^1].Id);
        copy.GetNode(nodes[0].Id).Start();
        longest.Start();
        await longest.WaitUntilReadyAsync();
        var answers = await ClusterContents.ReadAsync(longest);

        answers.Keys.Should().Contain(acknowledged);
        new ClusterRecording(level, nodes, acknowledged, answers).Write(name);
    }

    private static async Task<(ClusterRecording.NodeEnd[] Nodes, string[] Acknowledged)> RecordDirectoriesAsync(
        string name, string program, int level, int backupLevel)
    {
        // A snapshot would take the restore out of the log.
        string[] snapshotFlags = backupLevel == 0 ? ["-snapshot-interval", $"{SnapshotInterval}"] : [];
        await using var cluster = new RecordedCluster(
            program, ["-shards-per-collection", "2", "-unhealthy-after", "1h", .. snapshotFlags]);
        await StartAsync(cluster, level);
        var restored = backupLevel == 0 ? [] : await RestoreAsync(cluster.Nodes[0], Release.OfLevel(backupLevel));

        // No replica may move when the recording is started, however much later that is.
        foreach (var kind in SchedulingKinds)
        {
            await cluster.Nodes[0].OperationsClient.PauseSchedulingAsync(new PauseSchedulingRequest { Kind = kind });
        }

        var acknowledged = await KillUnderLoadAsync(cluster);
        await cluster.ArchiveAsync(name);
        var nodes = await Task.WhenAll(cluster.Nodes.Select(async node =>
        {
            var stored = await OfflineDirectory.ReadAsync(
                cluster.GetDataDirectory(node), index: null, withUncommitted: true, CancellationToken.None);
            return new ClusterRecording.NodeEnd(node.NodeId, stored.LastIndex);
        }));
        return ([.. nodes.OrderBy(node => node.LastIndex)], [.. restored, .. acknowledged]);
    }

    private static async Task StartAsync(RecordedCluster cluster, int level)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));

        // The first release has no feature levels and reports 0.
        await Eventually.ResultAsync(
            () => cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest()).ResponseAsync,
            status => Math.Max(status.FeatureLevel, FeatureLevels.First) == level && status.ClusterUid.Length > 0);
    }

    private static async Task<string[]> RestoreAsync(DriverProcess node, Release release)
    {
        await using var client = new PlacementDriverClient(
            new PlacementDriverClientOptions { Addresses = [node.Addresses.Grpc], CallTimeout = Eventually.Limit });
        await using var backup = File.OpenRead(release.GetGoldenFilePath("data/backup.jsonl"));
        await client.Admin.RestoreBackupAsync(backup);
        return [.. (await ClusterContents.ReadAsync(node)).Keys];
    }

    private static async Task<string[]> KillUnderLoadAsync(RecordedCluster cluster)
    {
        var leader = await WaitForLeaderAsync(cluster, minLastIndex: 0);
        await using var load = new RecordingLoad(leader);
        load.Node = leader = await WaitForLeaderAsync(cluster, FirstKillIndex);
        await cluster.Nodes.First(node => node != leader).KillAsync();
        load.Node = leader = await WaitForLeaderAsync(cluster, LastKillIndex);

        // While its last follower hangs, the leader appends entries that it can never acknowledge.
        var follower = cluster.Nodes.Single(node => node != leader && node.IsRunning);
        follower.SendSignal(Signals.Stop);
        await Eventually.ResultAsync(
            leader.GetStateAsync,
            state => state.GetProperty("lastIndex").GetInt64() > state.GetProperty("commitIndex").GetInt64());
        await Task.WhenAll(follower.KillAsync(), leader.KillAsync());
        return [.. load.Acknowledged];
    }

    private static async Task<DriverProcess> WaitForLeaderAsync(RecordedCluster cluster, long minLastIndex)
    {
        var leader = await Eventually.ResultAsync(FindLeaderAsync, node => node is not null);
        return leader!;

        async Task<DriverProcess?> FindLeaderAsync()
        {
            foreach (var node in cluster.Nodes.Where(node => node.IsRunning))
            {
                var state = await node.GetStateAsync();
                var isLeader = state.GetProperty("role").ValueEquals("leader");
                if (isLeader && state.GetProperty("lastIndex").GetInt64() >= minLastIndex)
                {
                    return node;
                }
            }

            return null;
        }
    }

    [AttributeUsage(AttributeTargets.Method)]
    private sealed class RecordingTheoryAttribute : TheoryAttribute
    {
        public RecordingTheoryAttribute() =>
            Skip = GoldenFiles.IsRecording && OperatingSystem.IsLinux() ? null : "needs Linux and VECTRON_GOLDEN_DIR";
    }
}
