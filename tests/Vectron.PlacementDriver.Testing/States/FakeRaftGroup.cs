using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>A model of a shard's Raft group. Its ids are those of workers, unless they are called node ids.</summary>
internal sealed class FakeRaftGroup(IEnumerable<ulong> initialMembers)
{
    private readonly SortedSet<ulong> removedNodeIds = [];
    private readonly SortedDictionary<ulong, ulong> memberNodeIds = [];
    private readonly SortedDictionary<ulong, ulong> nodeIdsOnDisk = [];
    private readonly SortedDictionary<ulong, ulong> appliedIndexes = [];
    private ulong writeCount;

    public SortedSet<ulong> Members { get; } = [.. initialMembers];

    /// <summary>The members that have no vote.</summary>
    public SortedSet<ulong> Learners { get; } = [];

    public SortedSet<ulong> RunningWorkers { get; } = [];

    public ulong Leader { get; private set; }

    public ulong ConfigChangeId { get; private set; } = 3;

    public bool HasQuorum(Func<ulong, bool> isLive) =>
        Members.Count(id => CanVote(id, isLive)) > (Members.Count - Learners.Count) / 2;

    /// <summary>If the leader is no longer live, elects the live member with the lowest id.</summary>
    public void ElectLeader(Func<ulong, bool> isLive)
    {
        // Followers that time out become candidates, and report no leader until the election ends.
        Leader = isLive(Leader) ? Leader : 0;
        if (HasQuorum(isLive) && !(Members.Contains(Leader) && RunningWorkers.Contains(Leader) && isLive(Leader)))
        {
            Leader = Members.First(id => CanVote(id, isLive));
        }
    }

    public void TransferLeadership(ulong[] candidates, Func<ulong, bool> isLive) =>
        Leader = candidates.FirstOrDefault(id => Members.Contains(id) && CanVote(id, isLive), Leader);

    public ulong GetLeaderSeenBy(ulong worker) => Members.Contains(worker) ? GetMemberNodeId(Leader) : 0;

    public ulong GetMemberNodeId(ulong worker) => memberNodeIds.GetValueOrDefault(worker, worker);

    /// <summary>The node id under which the worker has last started the shard.</summary>
    public ulong GetNodeIdOnDisk(ulong worker) => nodeIdsOnDisk.GetValueOrDefault(worker, worker);

    /// <summary>Erases a worker's copy, which it replaces with one under another node id.</summary>
    public void Erase(ulong worker, ulong newNodeId)
    {
        StopReplica(worker);
        nodeIdsOnDisk[worker] = newNodeId;
    }

    public void ReplicateWrite()
    {
        writeCount++;
        foreach (var member in Members.Where(RunningWorkers.Contains))
        {
            appliedIndexes[member] = writeCount + ConfigChangeId;
        }
    }

    public ulong GetAppliedIndex(ulong worker) => appliedIndexes.GetValueOrDefault(worker);

    public void DropInMemoryState(ulong worker)
    {
        RunningWorkers.Remove(worker);
        appliedIndexes.Remove(worker);
    }

    public bool TryAddMember(ulong nodeId)
    {
        ConfigChangeId++;
        var worker = NodeId.GetWorkerId(nodeId);
        if (removedNodeIds.Contains(nodeId) || !Members.Add(worker))
        {
            return false;
        }

        memberNodeIds[worker] = nodeId;
        return true;
    }

    public void RemoveMember(ulong worker)
    {
        ConfigChangeId++;
        removedNodeIds.Add(GetMemberNodeId(worker));
        Members.Remove(worker);
        Learners.Remove(worker);
    }

    public void Promote(ulong worker) => ConfigChangeId += Learners.Remove(worker) ? 1UL : 0;

    public void StopReplica(ulong worker)
    {
        RunningWorkers.Remove(worker);
        appliedIndexes.Remove(worker);
    }

    private bool CanVote(ulong worker, Func<ulong, bool> isLive) =>
        RunningWorkers.Contains(worker) && isLive(worker) && !Learners.Contains(worker);
}
