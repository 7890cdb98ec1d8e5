using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Tests.Repairs;

/// <summary>
/// Written shards on workers 1 to 3, which can return to shards. Further workers are spare. The route grace and all
/// other settings of moves have their defaults.
/// </summary>
internal sealed class RepairScenario
{
    public RepairScenario(int spareCount, int shardCount = 1, params ulong[] withoutRejoin)
    {
        var settings = MoveTestCluster.Settings with { ShardsPerCollection = shardCount };
        (Cluster, Workers) = MoveTestCluster.CreateWithRejoin(workerCount: 3, settings, withoutRejoin);
        Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        for (var i = 0; i < spareCount; i++)
        {
            AddWorker();
        }

        Follower = Shard.Replicas.Last(id => id != Shard.LeaderId);
        Other = Shard.Replicas.First(id => id != Shard.LeaderId);
    }

    public TestCluster Cluster { get; }

    public SimulatedWorkers Workers { get; }

    public PlacementSnapshot State => Cluster.Current;

    public Shard Shard => Cluster.Shard(1);

    /// <summary>A replica of shard 1 that did not lead at first.</summary>
    public ulong Follower { get; }

    /// <summary>The other such replica.</summary>
    public ulong Other { get; }

    public string Outlook => new RepairOutlook(State).Describe(Shard).Text;

    public static CopyFinding Lacking(ulong workerId) => new(workerId, CopyVerdict.Lacking, 60) { OnlyLacks = true };

    public void AddWorker(string zone = "") =>
        Cluster.SendHeartbeat(Cluster.Register(State.Workers.Count + 1, zone, MoveTestCluster.Rejoin).Id);

    public void Set(string name, long value) =>
        Cluster.Apply(new UpdateSettings([new SettingValue(name, value)])).Message.Should().BeEmpty();

    /// <summary>Records a scrub that has read all replicas of a shard.</summary>
    public void Scrub(
        CopyFinding[]? findings = null,
        CopyDifference[]? differences = null,
        ulong[]? poorIds = null,
        ulong shardId = 1)
    {
        var shard = Cluster.Shard(shardId);
        var index = ScrubSchedule.GetAppliedIndex(State, shard);
        var result = new ScrubResult(State.Revision, index, [.. findings ?? []], [.. differences ?? []]);
        var scrubbed = new ScrubbedShard(shardId, shard.Epoch, shard.Replicas, [.. poorIds ?? []], result);
        Cluster.Apply(new RecordScrub([scrubbed])).Message.Should().BeEmpty();
    }

    /// <summary>Records a scrub in which a copy lacks what all others hold, and has nothing else wrong.</summary>
    public void Mark(ulong workerId, ulong shardId = 1)
    {
        var holderIds = Cluster.Shard(shardId).Replicas.Remove(workerId);
        Scrub([Lacking(workerId)], [.. holderIds.Select(id => new CopyDifference(workerId, id))], shardId: shardId);
    }

    /// <summary>Records a scrub that calls a copy stale, as if the others had lost the same inserts.</summary>
    public void Dispute(ulong workerId) => Scrub([new(workerId, CopyVerdict.Stale, 100)]);

    /// <summary>Records that some copies of shard 1 have fewer vectors than a majority.</summary>
    public void Outvote(params ulong[] workerIds)
    {
        var difference = new CountDifference(workerIds[0], 400, Shard.Replicas.Except(workerIds).First(), 600)
        {
            Outliers = [.. workerIds.Select(id => new CountOutlier(id, HasMore: false))],
        };
        Cluster.Apply(new RecordComparedCounts([new(1, Shard.Epoch) { Difference = difference }]));
    }

    public CommandOutcome Request(ulong workerId, bool acceptsLoss = false, ulong shardId = 1) => Cluster.Apply(
        new RequestRepairs([new CopyToRepair(shardId, workerId, Cluster.Shard(shardId).Epoch, acceptsLoss)]));

    /// <summary>Runs with a scrubber that finds nothing new, and calls an observer after each round.</summary>
    public void Run(long durationMs = 300_000, Action? observe = null)
    {
        for (var endUnixMs = Cluster.UnixMs + durationMs; Cluster.UnixMs < endUnixMs;)
        {
            Workers.RunFor(5_000);
            foreach (var shard in State.Shards.Values.Where(shard => RepairOutlook.AwaitsScrub(State, shard)))
            {
                Scrub(differences: [.. shard.Scrub?.Differences ?? []], shardId: shard.Id);
            }

            observe?.Invoke();
        }
    }

    public void RunUntil(MovePhase phase) => Workers.RunUntil(() => Shard.Move?.Phase == phase);

    public void ShouldBeWhole()
    {
        Cluster.ShouldBeHealthy(Workers);
        State.DamagedShards.Should().BeEmpty();
        State.Shards.Values.SelectMany(shard => State.GetReplicas(shard))
            .Should().OnlyContain(replica => replica.Reason == CopyReason.None && !replica.HasPoorIndex);
    }

    /// <summary>Asserts that five more minutes do not remove a worker's present copy of shard 1.</summary>
    public void ShouldKeep(ulong workerId) => Run(observe: () => Shard.Replicas.Should().Contain(workerId));
}
