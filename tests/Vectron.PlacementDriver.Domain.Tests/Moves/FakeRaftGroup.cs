namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>A model of a shard's Raft group.</summary>
internal sealed class FakeRaftGroup(IEnumerable<ulong> initialMembers)
{
    private readonly SortedSet<ulong> formerMembers = [];
    private readonly SortedDictionary<ulong, ulong> appliedIndexes = [];
    private ulong writeCount;

    public SortedSet<ulong> Members { get; } = [.. initialMembers];

    public SortedSet<ulong> RunningWorkers { get; } = [];

    public ulong Leader { get; private set; }

    public ulong ConfigChangeId { get; private set; } = 3;

    public bool HasQuorum(Func<ulong, bool> isLive) =>
        Members.Count(id => RunningWorkers.Contains(id) && isLive(id)) > Members.Count / 2;

    /// <summary>If the leader is no longer live, elects the live member with the lowest id.</summary>
    public void ElectLeader(Func<ulong, bool> isLive)
    {
        // Followers that time out become candidates, and report no leader until the election ends.
        Leader = isLive(Leader) ? Leader : 0;
        if (HasQuorum(isLive) && !(Members.Contains(Leader) && RunningWorkers.Contains(Leader) && isLive(Leader)))
        {
            Leader = Members.First(id => RunningWorkers.Contains(id) && isLive(id));
        }
    }

    public void TransferLeadership(ulong[] candidates, Func<ulong, bool> isLive) =>
        Leader = candidates.FirstOrDefault(id => Members.Contains(id) && RunningWorkers.Contains(id) && isLive(id), Leader);

    public ulong GetLeaderSeenBy(ulong worker) => Members.Contains(worker) ? Leader : 0;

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

    public bool TryAddMember(ulong worker)
    {
        ConfigChangeId++;
        return !formerMembers.Contains(worker) && Members.Add(worker);
    }

    public void RemoveMember(ulong worker)
    {
        ConfigChangeId++;
        formerMembers.Add(worker);
        Members.Remove(worker);
    }

    public void StopReplica(ulong worker)
    {
        RunningWorkers.Remove(worker);
        appliedIndexes.Remove(worker);
    }
}
