using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>
/// One shard on workers 1 to 3, which worker 2 leads. All workers announce full snapshots, and 4 and 5 are spare.
/// </summary>
internal sealed class IdleShardFixture
{
    public const ulong LastWrite = 150;

    private readonly SingleShardFixture inner;

    public IdleShardFixture(
        bool trustsReplicas = false, int featureLevel = FeatureLevels.Newest, ulong lastWrite = LastWrite)
    {
        inner = new SingleShardFixture(trustsReplicas, hasFullSnapshots: true, featureLevel, lastWrite);
        Cluster.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 0)])).IsAccepted.Should().BeTrue();
    }

    public TestCluster Cluster => inner.Cluster;

    public PlacementSnapshot State => inner.State;

    public Shard Shard => inner.Shard;

    public CopyReason[] Reasons => inner.Reasons;

    public ulong[] RouteTargets => inner.RouteTargets;

    /// <summary>The leader that heartbeats name.</summary>
    public ulong LeaderId { get; set; } = 2;

    public void Scrub(params CopyFinding[] findings) => inner.Scrub(findings);

    public RecordHeartbeat CreateHeartbeat(ulong workerId, ulong index) =>
        MoveScenario.CreateHeartbeat(workerId, Shard.Epoch, index, LeaderId) with
        {
            Memberships = workerId == LeaderId ? [new ShardMembershipReport(1, Shard.Epoch, Shard.Replicas)] : [],
        };

    public void Report(ulong index, params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            Cluster.Apply(CreateHeartbeat(id, index)).IsAccepted.Should().BeTrue();
        }
    }

    public void ReportNoLeader(ulong workerId, ulong index) =>
        Cluster.Apply(MoveScenario.CreateHeartbeat(workerId, Shard.Epoch, index, leader: 0));

    /// <summary>Registers the workers again. Their first heartbeats come before they run the shard.</summary>
    public void Restart(params ulong[] workerIds)
    {
        Cluster.UnixMs += 1_000;
        foreach (var id in workerIds)
        {
            Cluster.Register((int)id, "", WorkerCapability.FullSnapshots);
            Cluster.Apply(TestCluster.Heartbeat(id));
        }
    }

    /// <summary>Restarts the three members, which then report the given index.</summary>
    public void RestartAll(ulong index)
    {
        Restart(1, 2, 3);
        Report(index, 1, 2, 3);
    }

    /// <summary>Drains worker 1, and starts the move if there is one.</summary>
    public void Drain()
    {
        Cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        Schedule();
    }

    /// <summary>Drains worker 1 until worker 4 is a member that has yet to load its snapshot.</summary>
    public void DrainUntilCatchingUp()
    {
        Drain();
        Report(index: 0, 4);
        Report(LastWrite, 1, 3, 2, 2, 2);
        Shard.Move.Should().BeEquivalentTo(new { Phase = MovePhase.CatchingUp, TargetId = 4, SentVectors = true });
    }

    /// <summary>Lets time pass, with heartbeats from all workers but a dead one, and with the leader's tasks.</summary>
    public void Run(int minutes, ulong index, ulong? targetIndex = null, ulong deadId = 0)
    {
        for (var beat = 0; beat < 3 * minutes; beat++)
        {
            Cluster.UnixMs += 20_000;
            foreach (var id in State.Workers.Keys.Where(id => id != deadId))
            {
                var reported = id > 3 ? targetIndex ?? index : index;
                Cluster.Apply(Shard.IsHost(id) ? CreateHeartbeat(id, reported) : TestCluster.Heartbeat(id));
            }

            Schedule();
        }
    }

    public void Schedule()
    {
        Cluster.Apply(new ReviewMoves(MoveTimeouts.FindShardsToReview(State, Cluster.UnixMs)));
        if (MovePlanner.Plan(State) is { IsEmpty: false } moves)
        {
            Cluster.Apply(new StartMoves(moves)).Id.Should().Be((ulong)moves.Length);
        }
    }
}
