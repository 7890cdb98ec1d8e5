using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker processes a heartbeat response.</summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether the worker's storage hangs. The worker then ignores its assignment lists.</summary>
    public bool IsStorageHung { get; set; }

    /// <summary>
    /// Applies a heartbeat response by stopping and starting replicas. Membership and leadership changes are left to
    /// <see cref="ApplyPendingChanges"/>.
    /// </summary>
    public void ApplyHeartbeatResponse(HeartbeatResponse response)
    {
        if (!response.Ok)
        {
            tally.CountRefusedHeartbeat();
            return;
        }

        // The response shows that the driver now knows the leaders that the heartbeat named.
        groups.RecordLeadersReported(shardsWithLeaderInLastHeartbeat);

        // A basic worker reads none of the newer fields, such as this epoch, so it applies even an outdated list.
        var isOutdated = response.AssignmentsEpoch < highestAssignmentsEpoch;
        if (isOutdated && Profile.SupportsNewerFields)
        {
            tally.CountDroppedResponse();
            return;
        }

        highestAssignmentsEpoch = response.AssignmentsEpoch;
        HurryIfListChanged(response.Message);
        ApplyAssignments(ReceivedAssignmentsReader.Read(response.Message).Items);
    }

    /// <summary>Stops and starts replicas, as a list says. Like the real worker, it ignores an empty list.</summary>
    public void ApplyAssignments(ImmutableArray<Assignment> assignments)
    {
        if (assignments.IsEmpty || IsStorageHung)
        {
            return;
        }

        DeleteUnassignedReplicas(assignments);

        // ApplyPendingChanges works through this queue later. The new list replaces what is left of the old list.
        assignmentsToReconcile.Clear();
        foreach (var assignment in assignments)
        {
            var knownEpoch = epochsByShardId.GetValueOrDefault(assignment.ShardId);
            epochsByShardId[assignment.ShardId] = Math.Max(knownEpoch, assignment.Epoch);
            var isRunning = TryUpdateOrStartReplica(assignment);
            if (isRunning)
            {
                UpdateLearnerMark(assignment, runningReplicas[assignment.ShardId].NodeId);
                StartCopyingIfSearchOnly(assignment);
                groups.RecordEpochSeen(assignment.ShardId, assignment.Epoch);
                groups.SetOrigins(assignment.ShardId, assignment.Origins, assignment.Range);
                groups.SetSealed(assignment.ShardId, Id, assignment.Epoch, assignment.IsSealed);
                assignmentsToReconcile.Enqueue(assignment);
            }
        }
    }

    private void DeleteUnassignedReplicas(ImmutableArray<Assignment> assignments)
    {
        var assignedShards = assignments.Select(assignment => assignment.ShardId).ToHashSet();
        var unassignedShards = runningReplicas.Keys.Where(shardId => !assignedShards.Contains(shardId)).ToArray();
        foreach (var shardId in unassignedShards)
        {
            DeleteReplica(shardId);
        }
    }

    private void DeleteReplica(ulong shardId)
    {
        if (groups.IsNeeded(shardId, Id))
        {
            tally.CountUnsafeDeletion();
            problems.Add($"worker {Id} was told to delete shard {shardId} while its group still needs it");
        }

        groups.RecordReplicaDeleted(shardId, Id);
        groups.Stop(shardId, Id);
        groups.LoseDisk(shardId, Id); // Only this replica's data is lost.
        runningReplicas.Remove(shardId);
        disk.Directories.Remove(shardId);
        tally.CountDeleted();
    }

    private bool TryUpdateOrStartReplica(Assignment assignment)
    {
        if (!runningReplicas.TryGetValue(assignment.ShardId, out var replica)
            || IsToldToReturn(assignment, replica.NodeId))
        {
            var nodeId = GetListedNodeId(assignment);
            return TryAdoptNodeId(assignment, nodeId) && TryStartReplica(assignment, nodeId);
        }

        replica.Assignment = assignment;

        // The replica may have tried to take part before its group existed, so it tries again.
        UpdateParticipation(assignment.ShardId, replica);
        return true;
    }

    private bool TryStartReplica(Assignment assignment, ulong nodeId)
    {
        // Read the index first, because entering the group can bring the replica up to date.
        var indexOnDisk = groups.GetIndexOnDisk(assignment.ShardId, Id);
        var outcome = EnterGroup(assignment);
        if (outcome != StartOutcome.Running)
        {
            var mistake = DescribeInvalidBootstrap(outcome);
            problems.Add($"worker {Id} was told to bootstrap shard {assignment.ShardId} {mistake}");
            tally.CountDoubleBootstrap();
            return false;
        }

        groups.SetSendsVectors(assignment.ShardId, Id, Profile.HasVectorsInSnapshots);
        groups.SetSkipsCopies(assignment.ShardId, Id, !Profile.SupportsSplits);
        groups.SetApplyRate(assignment.ShardId, Id, ApplyRate);
        if (Profile.Kind == WorkerKind.ForgetsIndex)
        {
            groups.OpenWithoutIndex(assignment.ShardId, Id);
        }

        disk.OwnerId = Id;
        disk.NodeIdsByShardId[assignment.ShardId] = nodeId;
        var replica = new RunningReplica(assignment, nodeId, indexOnDisk);
        var hasData = indexOnDisk > 0;
        if (hasData && Profile.OpenTime > TimeSpan.Zero)
        {
            // The replica must first rebuild its search index. The last heartbeat tells the current time.
            replica.OpensAt = lastHeartbeatAt + Profile.OpenTime;
        }

        runningReplicas[assignment.ShardId] = replica;
        UpdateParticipation(assignment.ShardId, replica);
        return true;
    }

    private StartOutcome EnterGroup(Assignment assignment)
    {
        // A replica that ran before has a directory, which stores the group's initial members.
        if (disk.Directories.TryGetValue(assignment.ShardId, out var storedMembers))
        {
            return RestartFromDisk(assignment, storedMembers);
        }

        if (Profile.SupportsNewerFields)
        {
            return assignment.ShouldBootstrap ? BootstrapGroup(assignment) : JoinGroup(assignment);
        }

        // The specification has no bootstrap flag, so a basic worker tries to bootstrap first and joins if that fails.
        var outcome = BootstrapGroup(assignment);
        return outcome == StartOutcome.Running ? outcome : JoinGroup(assignment);
    }

    private StartOutcome RestartFromDisk(Assignment assignment, ImmutableSortedDictionary<ulong, string> storedMembers)
    {
        var isToldToBootstrap = Profile.SupportsNewerFields && assignment.ShouldBootstrap;
        if (isToldToBootstrap && !storedMembers.SequenceEqual(assignment.InitialMembers))
        {
            return StartOutcome.DifferentInitialMembers;
        }

        tally.CountRestarted();
        return StartOutcome.Running;
    }

    private StartOutcome BootstrapGroup(Assignment assignment)
    {
        var outcome = groups.Bootstrap(assignment.ShardId, assignment.Collection, Id, assignment.InitialMembers);
        if (outcome == StartOutcome.Running)
        {
            disk.Directories[assignment.ShardId] = assignment.InitialMembers;
            tally.CountBootstrapped();
        }

        return outcome;
    }

    private StartOutcome JoinGroup(Assignment assignment)
    {
        // A replica that joins later stores no initial members.
        disk.Directories[assignment.ShardId] = ImmutableSortedDictionary<ulong, string>.Empty;
        tally.CountJoined();
        return StartOutcome.Running;
    }

    private static string DescribeInvalidBootstrap(StartOutcome outcome) => outcome switch
    {
        StartOutcome.NotAnInitialMember => "without being an initial member",
        StartOutcome.AlreadyBootstrapped => "again, after it lost its data for that shard",
        _ => "with different initial members than before",
    };

    // A search-only worker copies data from the leader that the assignment names. The leader sends it an empty
    // snapshot, and then every new write. So only the position of the first of those writes needs to be recorded.
    private void StartCopyingIfSearchOnly(Assignment assignment)
    {
        var hasLeader = assignment.LeaderId != 0;
        if (Profile.IsSearchOnly && hasLeader)
        {
            runningReplicas[assignment.ShardId].FirstCopiedPosition ??= groups.GetWriteCount(assignment.ShardId);
        }
    }
}
