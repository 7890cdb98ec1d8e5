using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;

namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>How a worker processes the answer to its heartbeat.</summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether the worker starts assigned replicas. False simulates hung storage.</summary>
    public bool StartsReplicas { get; set; } = true;

    /// <summary>
    /// Applies a heartbeat response by stopping and starting replicas. Membership and leadership changes are left to
    /// <see cref="Work"/>.
    /// </summary>
    public void Obey(HeartbeatResponse response)
    {
        if (!response.Ok)
        {
            tally.CountRefusedHeartbeat();
            return;
        }

        groups.RecordLeadersReported(shardsWithReportedLeader);
        if (Profile.KnowsNewerFields && response.AssignmentsEpoch < highestEpoch)
        {
            tally.CountDroppedAnswer();
            return;
        }

        highestEpoch = response.AssignmentsEpoch;
        var list = ReceivedAssignmentsReader.Read(response.Message).Items;
        if (list.IsEmpty || !StartsReplicas)
        {
            return;
        }

        StopUnassigned(list);
        toReconcile.Clear();
        foreach (var item in list)
        {
            epochs[item.ShardId] = Math.Max(epochs.GetValueOrDefault(item.ShardId), item.Epoch);
            if (TryHostReplica(item))
            {
                Connect(item);
                groups.RecordEpochSeen(item.ShardId, item.Epoch);
                groups.SetOrigins(item.ShardId, item.Origins, item.Range);
                groups.Seal(item.ShardId, Id, item.Epoch, item.Sealed);
                toReconcile.Enqueue(item);
            }
        }
    }

    private void StopUnassigned(ImmutableArray<Assignment> list)
    {
        var assignedShards = list.Select(item => item.ShardId).ToHashSet();
        foreach (var shardId in running.Keys.Where(shardId => !assignedShards.Contains(shardId)).ToArray())
        {
            if (groups.IsNeeded(shardId, Id))
            {
                tally.CountUnsafeDeletion();
                problems.Add($"worker {Id} was told to delete shard {shardId} while its group still needs it");
            }

            groups.Dropped(shardId, Id);
            groups.Stop(shardId, Id);
            groups.Lose(shardId, Id);
            running.Remove(shardId);
            disk.Directories.Remove(shardId);
            tally.CountDeleted();
        }
    }

    private bool TryHostReplica(Assignment item)
    {
        if (running.TryGetValue(item.ShardId, out var replica))
        {
            replica.Assignment = item;
            // A joining replica may have waited for a group that had not formed yet.
            groups.Start(item.ShardId, Id);
            return true;
        }

        var indexOnDisk = groups.IndexOnDisk(item.ShardId, Id);
        var outcome = Start(item);
        if (outcome != StartOutcome.Running)
        {
            problems.Add($"worker {Id} was told to bootstrap shard {item.ShardId} {Describe(outcome)}");
            tally.CountDoubleBootstrap();
            return false;
        }

        groups.SendsVectors(item.ShardId, Id, Profile.SendsVectors);
        disk.OwnerId = Id;
        running[item.ShardId] = new RunningReplica(item, indexOnDisk);
        return true;
    }

    // A search-only worker copies data from the leader in its assignment. It gets an empty snapshot, and then
    // every new write.
    private void Connect(Assignment item)
    {
        if (Profile.IsSearchOnly && item.LeaderId != 0)
        {
            running[item.ShardId].FirstCopiedPosition ??= groups.Entries(item.ShardId);
        }
    }

    private static string Describe(StartOutcome outcome) => outcome switch
    {
        StartOutcome.NotAnInitialMember => "without being an initial member",
        StartOutcome.AlreadyBootstrapped => "again, after it lost its data for that shard",
        _ => "with different initial members than before",
    };

    private StartOutcome Start(Assignment item)
    {
        if (disk.Directories.TryGetValue(item.ShardId, out var initialMembers))
        {
            if (Profile.KnowsNewerFields && item.Bootstrap && !initialMembers.SequenceEqual(item.InitialMembers))
            {
                return StartOutcome.DifferentInitialMembers;
            }

            groups.Start(item.ShardId, Id);
            tally.CountRestarted();
            return StartOutcome.Running;
        }

        if (Profile.KnowsNewerFields && !item.Bootstrap)
        {
            return Join(item);
        }

        var outcome = groups.Bootstrap(item.ShardId, item.Collection, Id, item.InitialMembers);
        if (outcome == StartOutcome.Running)
        {
            disk.Directories[item.ShardId] = item.InitialMembers;
            tally.CountBootstrapped();
        }

        // The specification has no bootstrap flag, so a basic worker tries to bootstrap first and joins if that fails.
        return outcome == StartOutcome.Running || Profile.KnowsNewerFields ? outcome : Join(item);
    }

    private StartOutcome Join(Assignment item)
    {
        groups.Start(item.ShardId, Id);
        disk.Directories[item.ShardId] = ImmutableSortedDictionary<ulong, string>.Empty;
        tally.CountJoined();
        return StartOutcome.Running;
    }
}
