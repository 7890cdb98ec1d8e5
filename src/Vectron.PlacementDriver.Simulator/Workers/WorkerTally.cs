namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>Counts the actions and errors of all simulated workers. Safe for concurrent callers.</summary>
internal sealed class WorkerTally
{
    private int bootstrapped;
    private int joined;
    private int restarted;
    private int deleted;
    private int droppedResponses;
    private int refusedHeartbeats;
    private int failedChanges;
    private int addedMembers;
    private int returns;
    private int removedMembers;
    private int promotions;
    private int unsafeDeletions;
    private int doubleBootstraps;

    /// <summary>Replicas that bootstrapped their group.</summary>
    public int Bootstrapped => bootstrapped;

    /// <summary>Replicas that joined an existing group.</summary>
    public int Joined => joined;

    /// <summary>Replicas that restarted from their directory.</summary>
    public int Restarted => restarted;

    /// <summary>Replicas that were stopped and deleted because they were missing from an assignment list.</summary>
    public int Deleted => deleted;

    /// <summary>Heartbeat responses that were ignored because their assignments_epoch went backwards.</summary>
    public int DroppedResponses => droppedResponses;

    /// <summary>Heartbeats answered with ok = false.</summary>
    public int RefusedHeartbeats => refusedHeartbeats;

    /// <summary>Changes of membership or leadership that a group did not commit.</summary>
    public int FailedChanges => failedChanges;

    /// <summary>Members added to existing groups.</summary>
    public int AddedMembers => addedMembers;

    /// <summary>Added members whose worker had been a member of that group before.</summary>
    public int Returns => returns;

    /// <summary>Learners that got their votes.</summary>
    public int Promotions => promotions;

    /// <summary>Members removed from groups.</summary>
    public int RemovedMembers => removedMembers;

    /// <summary>Replicas deleted although their group still needed them. Must be zero.</summary>
    public int UnsafeDeletions => unsafeDeletions;

    /// <summary>Instructions to bootstrap a group a second time or with the wrong members. Must be zero.</summary>
    public int DoubleBootstraps => doubleBootstraps;

    public void CountBootstrapped() => Interlocked.Increment(ref bootstrapped);

    public void CountJoined() => Interlocked.Increment(ref joined);

    public void CountRestarted() => Interlocked.Increment(ref restarted);

    public void CountDeleted() => Interlocked.Increment(ref deleted);

    public void CountDroppedResponse() => Interlocked.Increment(ref droppedResponses);

    public void CountRefusedHeartbeat() => Interlocked.Increment(ref refusedHeartbeats);

    public void CountFailedChange() => Interlocked.Increment(ref failedChanges);

    public void CountAddedMember() => Interlocked.Increment(ref addedMembers);

    public void CountReturn() => Interlocked.Increment(ref returns);

    public void CountPromotion() => Interlocked.Increment(ref promotions);

    public void CountRemovedMember() => Interlocked.Increment(ref removedMembers);

    public void CountUnsafeDeletion() => Interlocked.Increment(ref unsafeDeletions);

    public void CountDoubleBootstrap() => Interlocked.Increment(ref doubleBootstraps);
}
