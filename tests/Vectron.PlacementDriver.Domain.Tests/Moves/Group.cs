namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>A model of a shard's Raft group.</summary>
internal sealed class Group(IEnumerable<ulong> initialMembers)
{
    private readonly SortedSet<ulong> formerMembers = [];
    private readonly SortedDictionary<ulong, ulong> indexes = [];
    private ulong writeCount;

    public SortedSet<ulong> Members { get; } = [.. initialMembers];

    public SortedSet<ulong> Running { get; } = [];

    public ulong Leader { get; private set; }

    public ulong ChangeId { get; private set; } = 3;

    public bool HasQuorum(Func<ulong, bool> isLive) =>
        Members.Count(id => Running.Contains(id) && isLive(id)) > Members.Count / 2;

    /// <summary>If the leader is no longer live, elects the live member with the lowest id.</summary>
    public void Elect(Func<ulong, bool> isLive)
    {
        // Followers that time out become candidates, and report no leader until the election ends.
        Leader = isLive(Leader) ? Leader : 0;
        if (HasQuorum(isLive) && !(Members.Contains(Leader) && Running.Contains(Leader) && isLive(Leader)))
        {
            Leader = Members.First(id => Running.Contains(id) && isLive(id));
        }
    }

    public void LeadershipTransfer(ulong[] replicas, Func<ulong, bool> isLive) =>
        Leader = replicas.FirstOrDefault(id => Members.Contains(id) && Running.Contains(id) && isLive(id), Leader);

    public ulong LeaderSeenBy(ulong worker) => Members.Contains(worker) ? Leader : 0;

    public void Write()
    {
        writeCount++;
        foreach (var member in Members.Where(Running.Contains))
        {
            indexes[member] = writeCount + ChangeId;
        }
    }

    public ulong IndexOf(ulong worker) => indexes.GetValueOrDefault(worker);

    public void Forget(ulong worker)
    {
        Running.Remove(worker);
        indexes.Remove(worker);
    }

    public bool Add(ulong worker)
    {
        ChangeId++;
        return !formerMembers.Contains(worker) && Members.Add(worker);
    }

    public void Remove(ulong worker)
    {
        ChangeId++;
        formerMembers.Add(worker);
        Members.Remove(worker);
    }

    public void Stop(ulong worker)
    {
        Running.Remove(worker);
        indexes.Remove(worker);
    }
}
