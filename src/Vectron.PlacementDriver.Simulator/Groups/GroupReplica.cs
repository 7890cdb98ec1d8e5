using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>One worker's replica in a shard group. It is either a member or waiting to be added.</summary>
internal sealed class GroupReplica
{
    /// <summary>Whether the replica is running.</summary>
    public bool IsRunning { get; set; }

    /// <summary>When the replica last started.</summary>
    public DateTimeOffset StartedAt { get; set; }

    /// <summary>When the replica last stopped.</summary>
    public DateTimeOffset StoppedAt { get; set; }

    /// <summary>
    /// Whether the replica has finished its first catch-up, and has not lost its disk since. The replica may still lack
    /// vectors: see <see cref="Gaps"/>.
    /// </summary>
    public bool HasCaughtUp { get; set; }

    /// <summary>Whether the replica has ever caught up, even if its disk was lost later.</summary>
    public bool HasEverCaughtUp { get; set; }

    /// <summary>When the replica will have caught up; null while no leader is sending it data.</summary>
    public DateTimeOffset? CatchUpEndsAt { get; set; }

    /// <summary>The last leader that the replica knew; 0 for none.</summary>
    public ulong KnownLeaderId { get; set; }

    /// <summary>Whether the snapshots that the replica sends contain vectors.</summary>
    public bool SendsVectors { get; set; } = true;

    /// <summary>Whether the replica is following the log, applying entries as they are committed.</summary>
    public bool IsInSync { get; set; }

    /// <summary>The number of writes that the replica had applied when it last stopped.</summary>
    public int AppliedCount { get; set; }

    /// <summary>The Raft index where the replica's own log starts. Earlier entries were replaced by a snapshot.</summary>
    public ulong LogStart { get; set; }

    /// <summary>The Raft index where the replica's own log ended when it last stopped.</summary>
    public ulong LogEnd { get; set; }

    /// <summary>Log entries that the replica will never receive.</summary>
    public ImmutableArray<LogGap> Gaps { get; set; } = [];

    /// <summary>The index at which the replica's state machine hangs; null if it does not hang.</summary>
    public ulong? HungAtIndex { get; set; }
}
