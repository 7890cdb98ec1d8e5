using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker processes a heartbeat response.</summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether the worker starts assigned replicas. False simulates hung storage.</summary>
    public bool CanStartReplicas { get; set; } = true;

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

        groups.RecordLeadersReported(shardsWithReportedLeader);
        if (Profile.SupportsNewerFields && response.AssignmentsEpoch < highestAssignmentsEpoch)
        {
            tally.CountDroppedResponse();
            return;
        }

        highestAssignmentsEpoch = response.AssignmentsEpoch;
        ApplyAssignments(ReceivedAssignmentsReader.Read(response.Message).Items);
    }

    /// <summary>Stops and starts replicas, as an assignment list says.</summary>
    public void ApplyAssignments(ImmutableArray<Assignment> assignments)
    {
        if (assignments.IsEmpty || !CanStartReplicas)
        {
            return;
        }

        DeleteUnassignedReplicas(assignments);
        assignmentsToReconcile.Clear();
        foreach (var assignment in assignments)
        {
            epochsByShardId[assignment.ShardId] = Math.Max(epochsByShardId.GetValueOrDefault(assignment.ShardId), assignment.Epoch);
            if (TryHostReplica(assignment))
            {
                ConnectIfSearchOnly(assignment);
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
        foreach (var shardId in runningReplicas.Keys.Where(shardId => !assignedShards.Contains(shardId)).ToArray())
        {
            if (groups.IsNeeded(shardId, Id))
            {
                tally.CountUnsafeDeletion();
                problems.Add($"worker {Id} was told to delete shard {shardId} while its group still needs it");
            }

            groups.RecordReplicaDeleted(shardId, Id);
            groups.Stop(shardId, Id);
            groups.LoseDisk(shardId, Id);
            runningReplicas.Remove(shardId);
            disk.Directories.Remove(shardId);
            tally.CountDeleted();
        }
    }

    private bool TryHostReplica(Assignment assignment)
    {
        if (runningReplicas.TryGetValue(assignment.ShardId, out var replica))
        {
            replica.Assignment = assignment;
            // Start the replica again, in case it tried to join its group before the group existed.
            UpdateParticipation(assignment.ShardId, replica);
            return true;
        }

        var indexOnDisk = groups.GetIndexOnDisk(assignment.ShardId, Id);
        var outcome = StartReplica(assignment);
        if (outcome != StartOutcome.Running)
        {
            problems.Add($"worker {Id} was told to bootstrap shard {assignment.ShardId} {DescribeInvalidBootstrap(outcome)}");
            tally.CountDoubleBootstrap();
            return false;
        }

        groups.SetSendsVectors(assignment.ShardId, Id, Profile.HasVectorsInSnapshots);
        disk.OwnerId = Id;
        replica = runningReplicas[assignment.ShardId] = new RunningReplica(assignment, indexOnDisk)
        {
            // A replica with data must first rebuild its search index. Null means that the replica is open at once.
            OpensAt = indexOnDisk > 0 && Profile.OpenTime > TimeSpan.Zero ? lastHeartbeatAt + Profile.OpenTime : null,
        };
        UpdateParticipation(assignment.ShardId, replica);
        return true;
    }

    // A search-only worker copies data from the leader that the assignment names. The leader sends it an empty
    // snapshot, and then every new write.
    private void ConnectIfSearchOnly(Assignment assignment)
    {
        if (Profile.IsSearchOnly && assignment.LeaderId != 0)
        {
            runningReplicas[assignment.ShardId].FirstCopiedPosition ??= groups.GetEntryCount(assignment.ShardId);
        }
    }

    private static string DescribeInvalidBootstrap(StartOutcome outcome) => outcome switch
    {
        StartOutcome.NotAnInitialMember => "without being an initial member",
        StartOutcome.AlreadyBootstrapped => "again, after it lost its data for that shard",
        _ => "with different initial members than before",
    };

    private StartOutcome StartReplica(Assignment assignment)
    {
        if (disk.Directories.TryGetValue(assignment.ShardId, out var initialMembers))
        {
            if (Profile.SupportsNewerFields && assignment.ShouldBootstrap && !initialMembers.SequenceEqual(assignment.InitialMembers))
            {
                return StartOutcome.DifferentInitialMembers;
            }

            tally.CountRestarted();
            return StartOutcome.Running;
        }

        if (Profile.SupportsNewerFields && !assignment.ShouldBootstrap)
        {
            return JoinGroup(assignment);
        }

        var outcome = groups.Bootstrap(assignment.ShardId, assignment.Collection, Id, assignment.InitialMembers);
        if (outcome == StartOutcome.Running)
        {
            disk.Directories[assignment.ShardId] = assignment.InitialMembers;
            tally.CountBootstrapped();
        }

        // The specification has no bootstrap flag, so a basic worker tries to bootstrap first and joins if that fails.
        return outcome == StartOutcome.Running || Profile.SupportsNewerFields ? outcome : JoinGroup(assignment);
    }

    private StartOutcome JoinGroup(Assignment assignment)
    {
        // A replica's directory stores the initial members. A replica that joins later stores none.
        disk.Directories[assignment.ShardId] = ImmutableSortedDictionary<ulong, string>.Empty;
        tally.CountJoined();
        return StartOutcome.Running;
    }
}
