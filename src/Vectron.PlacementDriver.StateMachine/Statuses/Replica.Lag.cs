using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

// Whether the replica keeps up with the log of its group.
public readonly partial struct Replica
{
    /// <summary>
    /// Whether the replica is so far behind its group that its searches may find nothing. Never true for the shard's
    /// leader, so a shard that has a leader keeps a usable route.
    /// </summary>
    public bool IsBehind => Lag is not null;

    /// <summary>Whether the replica takes part in its group, and is not behind.</summary>
    internal bool KeepsUp => TakesPart && !IsBehind;

    /// <summary>Like <see cref="AppliedIndex"/>, but never one that was raised while the replica was behind.</summary>
    internal ulong ReachedIndex => Worker?.FindLag(Shard.Id)?.Applied ?? AppliedIndex;

    /// <summary>How far the replica is behind; null if it is not.</summary>
    internal LagRecord? Lag
    {
        get
        {
            if (Worker?.FindLag(Shard.Id) is not { } record)
            {
                return null;
            }

            // The record dates from the worker's last heartbeat, and the shard may have changed since.
            return Shard.LeaderId != WorkerId && IsLagTracked ? record : null;
        }
    }

    /// <summary>
    /// Whether the replica can count as behind. A move's target has its own rule. And unless all workers send full
    /// snapshots, an empty copy with a current index could outrank a complete one.
    /// </summary>
    internal bool IsLagTracked =>
        !IsCatchingUp && Worker is { IsBasic: false } && CopyProof.HaveAllFullSnapshots(State, Shard);
}
