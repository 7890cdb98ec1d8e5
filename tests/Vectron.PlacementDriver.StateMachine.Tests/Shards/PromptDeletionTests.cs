using Vectron.PlacementDriver.Planning.Collections;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Shards;

/// <summary>Tests that each worker drops deleted shards by itself, and that a name is safe to use again.</summary>
public sealed class PromptDeletionTests
{
    private readonly Dictionary<ulong, (ulong Id, ulong Epoch)[]> runningByWorker = [];
    private TestCluster cluster = null!;

    public PromptDeletionTests() => Start(FeatureLevels.Newest);

    private bool IsReady => CollectionStatus.Of(cluster.Current, cluster.Current.Collections["docs"]).Any(shard => shard.IsReady);

    [Fact]
    public void Worker_ThatReportsTheRaisedEpoch_DropsTheShardsWithoutWaitingForOthers()
    {
        Recreate();
        Beat(1);
        GetRunning(1).Should().Equal(1, 2, 3, 4);
        var before = cluster.Current;

        Beat(1);

        GetRunning(1).Should().Equal(3, 4);
        cluster.Worker(1).AssignmentsRevision.Should().BeGreaterThan(before.Workers[1].AssignmentsRevision);
        cluster.GetAssignments(2).GetArrayLength().Should().Be(4);
    }

    [Fact]
    public void NewCollection_IsReadyOnlyWhenNoRoutedWorkerRunsItsNamesake()
    {
        Recreate();
        Beat(1, 2, 3, 1, 2);
        IsReady.Should().BeFalse("worker 3 still runs the deleted shards");

        Beat(3);

        IsReady.Should().BeTrue();
    }

    [Fact]
    public void NewCollection_IsNotBlockedByAWorkerOutsideItsRoutes()
    {
        cluster.Apply(new MarkWorkersSuspect([new SilentWorker(3, cluster.Worker(3).LastHeartbeatUnixMs)]));
        Recreate();

        Beat(1, 2, 1, 2);

        IsReady.Should().BeTrue();
    }

    [Fact]
    public void OtherCollection_IsNotBlockedByADeletion()
    {
        cluster.CreateCollection("other");
        cluster.DeleteCollection("other");

        IsReady.Should().BeTrue();
    }

    [Fact]
    public void LastShard_StaysListedAndBlocksANamesakeOnlyUntilTheNextHeartbeat()
    {
        cluster.DeleteCollection("docs");
        Beat(1, 1, 1);
        GetRunning(1).Should().Equal([2UL], "the worker would ignore an empty list");
        Beat(2, 2, 3, 3, 1);
        cluster.Current.Shards.Should().BeEmpty();
        GetRunning(1).Should().Equal(2UL);

        cluster.CreateCollection("docs");
        Beat(1, 2, 1);
        CollectionStart.AwaitsDeletion(cluster.Current, cluster.Current.Collections["docs"]).Should().BeTrue("worker 3 still runs its last shard");
        Beat(3);

        IsReady.Should().BeTrue();
        GetRunning(3).Should().Equal(3, 4);
    }

    [Fact]
    public void SearchOnlyWorker_NeverGetsOldAndNewShardsOfOneName()
    {
        cluster.Register(4, "", WorkerCapability.SearchOnly);
        Beat(4);

        Recreate();
        Beat(4);

        GetRunning(4).Should().Equal(3, 4);
    }

    [Fact]
    public void Upgrade_TakesReleasedShardsOutOfTheListButKeepsOne()
    {
        Start(Level5.PromptDeletion - 1);
        cluster.DeleteCollection("docs");
        Beat(1, 1);
        GetRunning(1).Should().Equal(1, 2);
        var revision = cluster.Worker(1).AssignmentsRevision;

        cluster.Apply(new RaiseFeatureLevel(Level5.PromptDeletion));
        Beat(1);

        GetRunning(1).Should().Equal(2UL);
        cluster.Worker(1).AssignmentsRevision.Should().BeGreaterThan(revision);
    }

    [Fact]
    public void Doctor_NamesTheFoldersOfAWorkerThatRestartedAfterMissingADeletion_ForADay()
    {
        DeleteWhileWorker3IsAway();
        cluster.Register(3);
        runningByWorker[3] = [];
        Beat(3, 3);

        var stored = new MemoryStream();
        SnapshotCodec.Write(cluster.Current, stored);
        stored.Position = 0;
        SnapshotCodec.Read(stored).GetFindingsText("deleted-shard-folders").Should().Match("worker 3 at * collection 'docs' (shard-1, shard-2)*");

        cluster.UnixMs += LeftFolders.KeptMs;
        Beat(3);
        cluster.Worker(3).LeftFolders.Should().BeNull();
    }

    [Fact]
    public void Doctor_NamesTheFoldersOfAWorkerThatStartsTooSlowlyToSeeTheDeletion()
    {
        cluster.DeleteCollection("docs");
        cluster.Register(3);
        cluster.UnixMs += cluster.Current.Settings.UnhealthyAfterMs;
        cluster.SendHeartbeat(3);
        Beat(1, 2, 1, 2);

        cluster.Current.GetFindingsText("deleted-shard-folders").Should().Match("worker 3 at * collection 'docs' (shard-1, shard-2)*");
    }

    [Fact]
    public void Doctor_WorkerReturnsWithTheShardsRunning_NamesNoFolders()
    {
        DeleteWhileWorker3IsAway();
        cluster.Worker(3).LeftFolders.Should().NotBeNull();

        Beat(3);

        GetRunning(3).Should().Equal(3, 4);
        cluster.Current.Workers.Values.Should().OnlyContain(worker => worker.LeftFolders == null);
    }

    private void Start(int featureLevel)
    {
        runningByWorker.Clear();
        cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 2 }, featureLevel);
        cluster.CreateCollection("docs");
        Beat(1, 2, 3, 1, 2, 3);
    }

    private void Recreate()
    {
        cluster.DeleteCollection("docs");
        cluster.CreateCollection("docs");
    }

    private void DeleteWhileWorker3IsAway()
    {
        cluster.CreateCollection("other");
        cluster.MarkUnhealthy(3);
        cluster.DeleteCollection("docs");
        Beat(1, 2, 1, 2);
    }

    private IEnumerable<ulong> GetRunning(ulong workerId) => runningByWorker[workerId].Select(shard => shard.Id);

    // Each worker reports what it runs, and then obeys the answer.
    private void Beat(params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            var running = runningByWorker.GetValueOrDefault(id, []);
            cluster.UnixMs++;
            cluster.Apply(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. running.Select(shard => shard.Id)],
                Leaders = [.. running.Select(shard => new ShardLeaderReport(shard.Id, 1))],
                Progress = [.. running.Select(shard => new ShardProgressReport(shard.Id, 0, shard.Epoch))],
            });
            var list = cluster.GetAssignments(id).EnumerateArray().Select(item => item.GetProperty("shard_info"))
                .Select(shard => (shard.GetProperty("shard_id").GetUInt64(), shard.GetProperty("epoch").GetUInt64())).ToArray();
            runningByWorker[id] = list.Length == 0 ? running : list;
        }
    }
}
