using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>The real state machine and planners, connected to a model of the workers of one shard.</summary>
internal sealed class World
{
    public const string CollectionName = "docs";

    /// <summary>The longest of the timeouts for silent workers and for the phases of a move.</summary>
    public const long LongestTimeoutMs = 20_000;

    public const long HeartbeatIntervalMs = 5_000;

    // Short timeouts keep the runs short. They are in the same order as the defaults.
    private static readonly ClusterSettings Settings = new()
    {
        ShardsPerCollection = 1,
        CatchUpWaitMs = 5_000,
        UnhealthyAfterMs = 10_000,
        MovePatienceMs = 15_000,
        CatchUpIdleMs = 15_000,
        RouteGraceMs = 2_000,
        DownAfterMs = LongestTimeoutMs,
    };

    private readonly PlacementStateMachine machine = new();

    private World(PlacementSnapshot state, ModelGroup group, SafetyRules rules, long unixMs)
    {
        machine.Restore(state);
        (Group, Rules, UnixMs) = (group, rules, unixMs);
    }

    public PlacementSnapshot State => machine.Current;

    public Shard Shard => State.Shards[ModelGroup.ShardId];

    public ModelGroup Group { get; }

    public SafetyRules Rules { get; }

    public long UnixMs { get; private set; }

    /// <summary>The state at the last backup; null for none.</summary>
    public PlacementSnapshot? Backup { get; set; }

    /// <summary>A scrub that has read the copies, but is not recorded yet; null for none.</summary>
    public SampledScrub? SlowScrub { get; set; }

    /// <summary>Starts the workers and creates a collection with one shard. The shard has no leader yet.</summary>
    public static World Create(
        int featureLevel, bool hasFullSnapshots, int workerCount, int replicationFactor, bool forgetsIndex = false,
        int returningCount = 0, bool transfersLead = false)
    {
        var world = new World(
            PlacementSnapshot.Empty with { FeatureLevel = featureLevel, Settings = Settings with { ReplicationFactor = replicationFactor } },
            new ModelGroup
            {
                HasFullSnapshots = hasFullSnapshots,
                ForgetsIndex = forgetsIndex,
                TransfersLead = transfersLead,
                Workers =
                [
                    .. Enumerable.Range(1, workerCount)
                        .Select(number => new ModelWorker { Number = number, CanReturn = number <= returningCount }),
                ],
            },
            new SafetyRules(),
            unixMs: 1_000_000);
        foreach (var worker in world.Group.Workers)
        {
            world.Start(worker);
        }

        world.UnixMs += HeartbeatIntervalMs;
        world.Apply([.. world.Group.Workers.Select(world.Group.CreateHeartbeat)]);
        world.Apply(new CreateCollection(CollectionName, 4, Distance.Cosine));
        world.Group.Bootstrap(world.Shard.Replicas);
        return world;
    }

    public World Copy() => new(State, Group.Copy(), Rules with { }, UnixMs) { Backup = Backup, SlowScrub = SlowScrub };

    /// <summary>Replaces the driver with a new one that has restored the backup, and is frozen.</summary>
    public void RestoreBackup()
    {
        var cluster = RestoreSteps.CreateCluster();
        cluster.UnixMs = UnixMs;
        cluster.Restore(Backup! with { Identity = RestoreSteps.NewIdentity }).Message.Should().BeEmpty();
        machine.Restore(cluster.Current);
        Rules.NoteRestore(Shard);
        SlowScrub = null;
    }

    /// <summary>Applies commands as one log entry.</summary>
    public ImmutableArray<CommandOutcome> Apply(params ImmutableArray<Command> commands) => machine.Apply(
        new CommandBatch(UnixMs, ImmutableArray.CreateRange(commands, command => new Proposal(Guid.Empty, command))), State.AppliedIndex + 1);

    /// <summary>Starts a worker's process, which registers. After a disk loss, the driver gives it a new id.</summary>
    public void Start(ModelWorker worker)
    {
        if (worker.HasLostDisk)
        {
            worker.HasLostDisk = false;
            worker.Erase();
        }
        else if (Group.Members.Contains(worker.Id))
        {
            worker.HasEvidence |= Group.Workers.Any(other => other.HeardIndex > worker.HeardIndex + 50);
            Rules.HasFreshScrub = false;
        }

        string[] capabilities = Group.HasFullSnapshots ? [WorkerCapability.FullSnapshots] : [];
        capabilities = worker.CanReturn ? [.. capabilities, WorkerCapability.Rejoin] : capabilities;
        capabilities = Group.TransfersLead ? [.. capabilities, WorkerCapability.LeaderTransfer] : capabilities;
        worker.Id = Apply(TestCluster.Registration(worker.Number, "", capabilities))[0].Id;
        (worker.IsUp, worker.NamedLeader, worker.LedWithoutIndex) = (true, false, false);
    }

    /// <summary>Lets one heartbeat interval pass: workers report and obey their lists, and the driver runs its tasks.</summary>
    public void Tick()
    {
        UnixMs += HeartbeatIntervalMs;
        ImmutableArray<ModelWorker> senders = [.. Group.Workers.Where(worker => worker is { IsUp: true, DelayedHeartbeat: null })];
        if (!senders.IsEmpty)
        {
            Deliver(senders);
        }

        // The operator ends a freeze as soon as the driver agrees.
        if (State.Freeze is not null)
        {
            Apply(new LeaveFreeze(Force: false));
        }

        if (LivenessCheck.FindSilent(State, UnixMs, 0) is { IsEmpty: false } silentWorkers)
        {
            Apply(new MarkWorkersUnhealthy(silentWorkers));
        }

        if (LivenessCheck.FindDown(State, UnixMs, 0) is { IsEmpty: false } downWorkers)
        {
            Apply(new MarkWorkersDown(downWorkers));
        }

        if (MoveTimeouts.FindShardsToReview(State, UnixMs) is { IsEmpty: false } shardIds)
        {
            Apply(new ReviewMoves(shardIds));
        }

        // A shard has one move at a time.
        if (Shard.Move is null && MovePlanner.Plan(State) is { IsEmpty: false } moves)
        {
            Apply(new StartMoves(moves));
        }

        if (Group.TransfersLead && LeaderPlanner.Plan(State) is { IsEmpty: false } preferences)
        {
            Apply(new PreferLeaders(preferences));
        }

        Rules.CheckStops(this);
        Rules.CheckRoute(this);
        Rules.CheckGaps(this);
        Rules.CheckNodes(this);
    }

    /// <summary>Delivers one heartbeat of each of the workers to the driver, and the answers to the workers.</summary>
    public void Deliver(params ImmutableArray<ModelWorker> senders)
    {
        var (stateBefore, before) = (State, Shard);
        var wasLeaderWithoutIndex = Group.Find(Group.LeaderId) is { LedWithoutIndex: true };
        var heartbeats = ImmutableArray.CreateRange(senders, worker => worker.DelayedHeartbeat ?? Group.CreateHeartbeat(worker));
        Apply(heartbeats.CastArray<Command>());
        var after = Shard;
        foreach (var (worker, heartbeat) in senders.Zip(heartbeats))
        {
            (worker.DelayedHeartbeat, worker.HeardUnixMs, worker.NamedLeader) = (null, UnixMs, heartbeat.Leaders is [{ LeaderId: not 0 }]);
            worker.HeardIndex = heartbeat.Progress is [{ AppliedIndex: > 0 } progress] ? progress.AppliedIndex : worker.HeardIndex;
            worker.LedWithoutIndex = Group.ForgetsIndex
                && heartbeat is { Leaders: [var claim], Progress: [{ AppliedIndex: 0 }] }
                && claim.LeaderId == worker.Id;
            if (worker is { IsGapSuspected: true, NamedLeader: true })
            {
                (worker.IsGapHidden, worker.IsGapSuspected) = (false, false);
            }

            // Without this shard the list is empty, and workers ignore an empty list.
            if (GetsLists(worker) && State.Workers[worker.Id].Shards.Contains(after.Id))
            {
                ReceiveList(worker, after);
            }
        }

        SuspectGaps();
        if (wasLeaderWithoutIndex)
        {
            Rules.CheckChangeUnderLeaderWithoutIndex(before, after, Group);
        }

        Rules.CheckChange(before, after, Group);
        Rules.CheckRepair(stateBefore, after, Group);
        Group.Replicate();
        if (senders.Any(worker => worker.Id == Group.LeaderId && GetsLists(worker)))
        {
            Group.Reconcile(after.Replicas);
            Group.TransferLead(after.PreferredLeaderId);
        }

        Rules.CheckReplacement(after, Group);
    }

    private bool GetsLists(ModelWorker worker) =>
        State.Freeze is null && !State.Workers[worker.Id].AreAssignmentsWithheld;

    private void ReceiveList(ModelWorker worker, Shard shard)
    {
        if (shard.FindNode(worker.Id) is { } node && node.Id != worker.OwnNodeId)
        {
            Rules.CheckErase(worker, node.Id, Group);
            worker.Erase();
            worker.OwnNodeId = node.Id;
        }

        worker.Epoch = shard.Epoch;
        if (!worker.RunsShard)
        {
            Group.StartReplica(worker);
        }
    }

    // A gap shows when a member that was heard to lack a write names a leader that was heard to report 0.
    private void SuspectGaps()
    {
        if (Group.Find(Group.LeaderId) is not { LedWithoutIndex: true })
        {
            return;
        }

        var highestIndex = Group.Workers.Max(worker => worker.HeardIndex);
        foreach (var worker in Group.Workers.Where(worker => worker.NamedLeader && worker.HeardIndex < highestIndex))
        {
            worker.IsGapSuspected = worker.IsGapHidden;
        }
    }
}
