using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>
/// Simulated workers that follow their assignment lists. Their shard groups behave like Raft groups: they track current
/// and former members, and change nothing without a majority.
/// </summary>
internal sealed class SimulatedWorkers(TestCluster cluster)
{
    private const long HeartbeatIntervalMs = 5_000;
    private const long MembershipIntervalMs = 15_000;

    private readonly SortedDictionary<ulong, FakeRaftGroup> groups = [];
    private readonly SortedDictionary<(ulong Worker, ulong Shard), ulong> epochs = [];
    private readonly SortedDictionary<ulong, long> lastMembershipReportMs = [];
    private readonly ParsedAssignmentLists assignmentLists = new();

    // For each shard epoch, the workers that were marked silent when the driver changed the shard's members.
    private readonly SortedDictionary<(ulong Shard, ulong Epoch), ulong[]> silentWorkersAtEpoch = [];

    /// <summary>Workers that neither send heartbeats nor take part in their groups.</summary>
    public SortedSet<ulong> DeadWorkers { get; } = [];

    /// <summary>Workers that take part in their groups but cannot reach the driver.</summary>
    public SortedSet<ulong> CutOffFromDriver { get; } = [];

    /// <summary>Workers that fail to start any shard that they are not already running.</summary>
    public SortedSet<ulong> FailingToStart { get; } = [];

    /// <summary>Workers whose replicas never get beyond the first log entry.</summary>
    public SortedSet<ulong> FallingBehind { get; } = [];

    /// <summary>Workers whose heartbeat responses get lost.</summary>
    public SortedSet<ulong> LosingResponses { get; } = [];

    /// <summary>Whether heartbeats report only shard leaders.</summary>
    public bool AreBasic { get; set; }

    /// <summary>The capabilities that a worker announces when it starts.</summary>
    public string[] Capabilities { get; set; } = [];

    /// <summary>Whether shards receive writes. If so, each heartbeat of a leader adds one write.</summary>
    public bool HasWriteTraffic { get; set; } = true;

    /// <summary>
    /// Returns the load that a worker reports for a shard, given the worker id and the shard id. If this property is
    /// null, workers report no shard loads.
    /// </summary>
    public Func<ulong, ulong, ShardLoad>? ShardLoadProvider { get; set; }

    /// <summary>
    /// Returns a worker's disk usage in thousandths of a percent, given its id and its number of running replicas. If
    /// this property is null, workers report 0.
    /// </summary>
    public Func<ulong, int, int>? DiskUsageProvider { get; set; }

    /// <summary>The number of replicas that were added to groups.</summary>
    public int AddedReplicaCount { get; private set; }

    /// <summary>Descriptions of unsafe instructions that the driver gave to workers. Tests expect none.</summary>
    public List<string> Violations { get; } = [];

    public FakeRaftGroup this[ulong shard] => groups[shard];

    /// <summary>Runs until every shard has a leader that the driver knows about.</summary>
    public SimulatedWorkers Bootstrap()
    {
        RunFor(30_000);
        cluster.Current.Shards.Values.Should().OnlyContain(shard => shard.Bootstrapped);
        return this;
    }

    /// <summary>Advances the clock while workers send heartbeats and the driver runs its periodic tasks.</summary>
    public void RunFor(long durationMs)
    {
        for (var endUnixMs = cluster.UnixMs + durationMs; cluster.UnixMs < endUnixMs;)
        {
            cluster.UnixMs += HeartbeatIntervalMs;
            foreach (var id in cluster.Current.Workers.Keys.Where(id => !DeadWorkers.Contains(id) && !CutOffFromDriver.Contains(id)).ToArray())
            {
                SendHeartbeat(id);
            }

            ElectLeaders();
            RunScheduledTasks();
        }
    }

    /// <summary>Runs until a condition holds. Fails if that takes more than an hour of virtual time.</summary>
    public void RunUntil(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string code = "")
    {
        var deadlineUnixMs = cluster.UnixMs + 3_600_000;
        while (!condition())
        {
            cluster.UnixMs.Should().BeLessThan(deadlineUnixMs, "{0} should hold within an hour", code);
            RunFor(HeartbeatIntervalMs);
        }
    }

    /// <summary>Sends one heartbeat of a worker and then applies the assignment list in the response.</summary>
    public void SendHeartbeat(ulong id)
    {
        var isMembershipReportDue = cluster.UnixMs - lastMembershipReportMs.GetValueOrDefault(id) >= MembershipIntervalMs;
        lastMembershipReportMs[id] = isMembershipReportDue ? cluster.UnixMs : lastMembershipReportMs.GetValueOrDefault(id);
        var running = GetRunningShards(id).ToArray();
        foreach (var (shard, group) in running.Where(entry => HasWriteTraffic && entry.Group.Leader == id))
        {
            group.ReplicateWrite();
            _ = shard;
        }

        var nodes = running
            .Select(entry => new ShardNodeReport(entry.Shard, entry.Group.GetNodeIdOnDisk(id)))
            .Where(report => report.NodeId != id)
            .ToImmutableArray();
        var heartbeat = TestCluster.Heartbeat(id) with
        {
            Nodes = nodes.IsEmpty ? null : nodes,
            Load = WorkerLoad.None with { DiskMilliPercent = DiskUsageProvider?.Invoke(id, running.Length) ?? 0 },
            RunningShards = [.. running.Select(entry => entry.Shard)],
            Leaders = [.. running.Where(entry => entry.Group.Leader != 0).Select(entry => new ShardLeaderReport(entry.Shard, entry.Group.GetLeaderSeenBy(id)))],
            Memberships = [.. running.Where(entry => isMembershipReportDue && entry.Group.Leader == id).Select(
                entry => new ShardMembershipReport(entry.Shard, entry.Group.ConfigChangeId,
                    [.. entry.Group.Members.Select(entry.Group.GetMemberNodeId)])
                {
                    Learners = entry.Group.Learners.Count == 0
                        ? null
                        : [.. entry.Group.Learners.Select(entry.Group.GetMemberNodeId)],
                })],
            Progress = [.. running.Select(
                entry => new ShardProgressReport(entry.Shard, FallingBehind.Contains(id) && IsStuck(id,
                    entry.Group) ? 1 : entry.Group.GetAppliedIndex(id), epochs.GetValueOrDefault((id, entry.Shard))))],
            ShardLoads = ShardLoadProvider is null ? [] : [.. running.Select(entry => ShardLoadProvider(id, entry.Shard))],
        };
        cluster.Apply(AreBasic ? TestCluster.Heartbeat(id) with { Leaders = heartbeat.Leaders } : heartbeat);
        RecordSilentWorkers();
        if (!LosingResponses.Contains(id))
        {
            ApplyAssignments(id);
        }
    }

    /// <summary>Finds dead workers, reviews the running moves and plans new moves.</summary>
    public void RunScheduledTasks()
    {
        var state = cluster.Current;
        cluster.Apply(new MarkWorkersUnhealthy(LivenessCheck.FindSilent(state, cluster.UnixMs, 0)));
        cluster.Apply(new MarkWorkersDown(LivenessCheck.FindDown(state, cluster.UnixMs, 0)));
        if (ShardBootstrap.FindReplaceableShards(cluster.Current) is { IsEmpty: false } replaceableShards)
        {
            cluster.Apply(new ReplaceUnledShards(replaceableShards));
        }

        if (MoveTimeouts.FindShardsToReview(cluster.Current, cluster.UnixMs) is { IsEmpty: false } dueShards)
        {
            cluster.Apply(new ReviewMoves(dueShards));
        }

        if (LeaderPlanner.Plan(cluster.Current) is { IsEmpty: false } leaders)
        {
            cluster.Apply(new PreferLeaders(leaders));
        }

        if (MovePlanner.Plan(cluster.Current) is { IsEmpty: false } moves)
        {
            var outcome = cluster.Apply(new StartMoves(moves));
            outcome.Id.Should().Be((ulong)moves.Length, "a planned move must be valid in the state that it was planned from: {0}", outcome.Message);
        }
    }

    /// <summary>Restarts a worker, which loses its in-memory state.</summary>
    public void Restart(ulong id)
    {
        foreach (var key in epochs.Keys.Where(key => key.Worker == id).ToArray())
        {
            epochs.Remove(key);
        }

        foreach (var group in groups.Values)
        {
            group.DropInMemoryState(id);
        }

        var existingWorker = cluster.Current.FindWorker(id);
        var registration = TestCluster.Registration((int)id, "", Capabilities);
        cluster.Apply(existingWorker is null ? registration : registration with { Resources = existingWorker.Resources, Location = existingWorker.Location });
    }

    private void RecordSilentWorkers()
    {
        ulong[] silent = [.. cluster.Current.Workers.Values.Where(worker => !worker.Healthy).Select(worker => worker.Id)];
        foreach (var shard in cluster.Current.MovingShards.Select(id => cluster.Current.Shards[id]))
        {
            silentWorkersAtEpoch.TryAdd((shard.Id, shard.Epoch), silent);
        }
    }

    private IEnumerable<(ulong Shard, FakeRaftGroup Group)> GetRunningShards(ulong worker) =>
        groups.Where(entry => entry.Value.RunningWorkers.Contains(worker)).Select(entry => (entry.Key, entry.Value));

    // An erased replica has no index until it is a member.
    private static bool IsStuck(ulong worker, FakeRaftGroup group) =>
        group.GetNodeIdOnDisk(worker) == worker || group.Members.Contains(worker);

    private bool IsLive(ulong worker) => !DeadWorkers.Contains(worker);

    private void ElectLeaders()
    {
        foreach (var group in groups.Values)
        {
            group.ElectLeader(IsLive);
        }
    }

    private void ApplyAssignments(ulong id)
    {
        var assigned = assignmentLists.Parse(id, cluster.GetAssignmentsJson(id));
        if (assigned.Count == 0)
        {
            return;
        }

        foreach (var (shard, group) in GetRunningShards(id).Where(entry => !assigned.ContainsKey(entry.Shard)).ToArray())
        {
            if (group.Members.Contains(id))
            {
                Violations.Add($"worker {id} was told to delete shard {shard} while it was a member");
            }

            group.StopReplica(id);
        }

        foreach (var (shard, assignment) in assigned)
        {
            StartReplica(id, shard, assignment);
        }
    }

    private void StartReplica(ulong id, ulong shard, ParsedAssignmentLists.Assignment assignment)
    {
        if (FailingToStart.Contains(id) && !(groups.TryGetValue(shard, out var existingGroup) && existingGroup.RunningWorkers.Contains(id)))
        {
            return;
        }

        if (!groups.TryGetValue(shard, out var group))
        {
            if (!assignment.Bootstrap)
            {
                return;
            }

            groups[shard] = group = new FakeRaftGroup(assignment.Replicas);
        }

        var nodeId = assignment.NodeId ?? id;
        if (nodeId != group.GetNodeIdOnDisk(id))
        {
            if (nodeId < group.GetNodeIdOnDisk(id) || group.Members.Contains(id))
            {
                Violations.Add($"worker {id} was told to replace a newer replica or a member of shard {shard}");
            }

            group.Erase(id, nodeId);
        }

        group.RunningWorkers.Add(id);
        epochs[(id, shard)] = assignment.Epoch;
        if (group.Leader == id && group.HasQuorum(IsLive))
        {
            ReconcileMembers(id, shard, group, assignment.Replicas, assignment.Learner);
            ApplyPreferredLeader(id, assignment.PreferredLeader, group);
        }
    }

    private void ApplyPreferredLeader(ulong id, ulong? preferredLeader, FakeRaftGroup group)
    {
        if (cluster.Worker(id).Capabilities.Contains(WorkerCapability.LeaderTransfer) && preferredLeader is { } preferred)
        {
            group.TransferLeadership([NodeId.GetWorkerId(preferred)], IsLive);
        }
    }

    private void ReconcileMembers(ulong id, ulong shard, FakeRaftGroup group, ulong[] nodeIds, ulong? learner)
    {
        var replicas = Array.ConvertAll(nodeIds, NodeId.GetWorkerId);
        if (!replicas.Contains(id))
        {
            group.TransferLeadership(replicas, IsLive);
            return;
        }

        foreach (var nodeId in nodeIds.Except(group.Members.Select(group.GetMemberNodeId)).ToArray())
        {
            AddedReplicaCount++;
            if (nodeId != group.GetNodeIdOnDisk(NodeId.GetWorkerId(nodeId)) || !group.TryAddMember(nodeId))
            {
                Violations.Add($"node {nodeId} was added to shard {shard} although it is removed or was never started");
            }
            else if (nodeId == learner)
            {
                group.Learners.Add(NodeId.GetWorkerId(nodeId));
            }
        }

        foreach (var nodeId in nodeIds.Where(nodeId => nodeId != learner))
        {
            group.Promote(NodeId.GetWorkerId(nodeId));
        }

        foreach (var removedMember in group.Members.Where(entry => !replicas.Contains(entry)).ToArray())
        {
            group.RemoveMember(removedMember);
        }

        // A member may die after the driver ordered a change and before the group applies it. The driver cannot prevent
        // that, so this counts as a violation only if the driver already knew that the member was silent.
        var unavailableMembers = group.Members.Where(entry => !group.RunningWorkers.Contains(entry) || !IsLive(entry)).ToArray();
        var knownSilent = silentWorkersAtEpoch.GetValueOrDefault((shard, epochs[(id, shard)]), []);
        if (!group.HasQuorum(IsLive) && unavailableMembers.Any(knownSilent.Contains))
        {
            Violations.Add($"shard {shard} lost its quorum in a membership change: members {string.Join(", ", group.Members)}, missing {string.Join(", ", unavailableMembers)}");
        }
    }
}
