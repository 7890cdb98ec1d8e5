using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>A model of one shard's Raft group, in which elections and membership changes take no time.</summary>
internal sealed class FleetShard(AssignedShard first)
{
    private readonly List<ulong> runningWorkerIds = [];
    private AssignedShard current = first;
    private ulong configChangeId = (ulong)first.Replicas.Length;
    private ulong appliedIndex;

    /// <summary>The worker that leads the shard, or 0 unless a majority of its members runs.</summary>
    public ulong LeaderId { get; private set; }

    /// <summary>Starts a worker's replica, unless it runs already.</summary>
    public void StartReplica(ulong workerId)
    {
        if (!runningWorkerIds.Contains(workerId))
        {
            runningWorkerIds.Add(workerId);
            Elect();
        }
    }

    /// <summary>Stops a worker's replica.</summary>
    public void StopReplica(ulong workerId)
    {
        runningWorkerIds.Remove(workerId);
        Elect();
    }

    /// <summary>Changes the members to those of a newer assignment, if the worker that got it is the leader.</summary>
    public void Reconcile(ulong workerId, AssignedShard assigned)
    {
        if (workerId != LeaderId || assigned.Epoch <= current.Epoch)
        {
            return;
        }

        if (!assigned.Replicas.ToHashSet().SetEquals(current.Replicas))
        {
            configChangeId = Math.Max(configChangeId, appliedIndex) + 1;
        }

        current = assigned;
        Elect();
    }

    /// <summary>Applies the writes up to an index, if the shard has a leader.</summary>
    public void ApplyUpTo(ulong index)
    {
        if (LeaderId != 0)
        {
            appliedIndex = Math.Max(index, configChangeId);
        }
    }

    /// <summary>Adds what a worker knows about the shard to its heartbeat.</summary>
    public void Report(HeartbeatRequest heartbeat, ulong workerId, ulong epoch, bool includesMembers)
    {
        // A new replica hears nothing from the leader until it is a member.
        var (leaderId, index) = current.Replicas.Contains(workerId) ? (LeaderId, appliedIndex) : (0, 0);
        var id = current.Id;
        heartbeat.RunningShards.Add(id);
        heartbeat.ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = id, LeaderId = leaderId });
        heartbeat.ShardProgress.Add(new ShardProgressInfo { ShardId = id, AppliedIndex = index, ShardEpoch = epoch });
        if (includesMembers && workerId == LeaderId)
        {
            heartbeat.ShardMembership.Add(new ShardMembershipInfo
            {
                ShardId = id,
                ConfigChangeId = configChangeId,
                NodeIds = { current.Replicas },
            });
        }
    }

    private void Elect()
    {
        var voters = Array.FindAll(current.Replicas, runningWorkerIds.Contains);
        if (voters.Length <= current.Replicas.Length / 2)
        {
            LeaderId = 0;
        }
        else if (!voters.Contains(LeaderId))
        {
            LeaderId = voters[Random.Shared.Next(voters.Length)];
        }
    }
}
