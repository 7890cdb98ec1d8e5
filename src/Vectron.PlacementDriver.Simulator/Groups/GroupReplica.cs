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

    /// <summary>The number of writes that the replica had applied when it last stopped or ended an install.</summary>
    public int AppliedWritesAtStop { get; set; }

    /// <summary>The Raft index where the replica's own log ended when it last stopped or ended an install.</summary>
    public ulong RaftLogEndAtStop { get; set; }

    /// <summary>
    /// Whether the replica's disk has received its first copy of the group's data. A stop keeps the copy, and only the
    /// loss of the disk clears it. The copy may still lack vectors: see <see cref="Gaps"/>.
    /// </summary>
    public bool HasFirstCopy { get; set; }

    /// <summary>Whether the replica has ever had a copy, even if its disk was lost later.</summary>
    public bool HasEverHadCopy { get; set; }

    /// <summary>When the first copy will be finished; null while no leader is sending it.</summary>
    public DateTimeOffset? FirstCopyEndsAt { get; set; }

    /// <summary>The snapshot that the replica is installing; null if there is none.</summary>
    public SnapshotInstall? Install { get; set; }

    /// <summary>The last leader that the replica knew; 0 for none.</summary>
    public ulong KnownLeaderId { get; set; }

    /// <summary>Whether the snapshots that the replica sends contain vectors.</summary>
    public bool SendsVectors { get; set; } = true;

    /// <summary>Whether the replica skips the commands with which a split copies vectors.</summary>
    public bool SkipsCopies { get; set; }

    /// <summary>How many writes a second the replica applies as a follower; 0 for any number.</summary>
    public int ApplyRate { get; set; }

    /// <summary>When the replica will have applied the writes that it has received.</summary>
    public DateTimeOffset BusyUntil { get; set; }

    /// <summary>Whether the replica forgets its applied index when it restarts.</summary>
    public bool ForgetsIndex { get; set; }

    /// <summary>The last stale index that the replica had, if any. A later write overrides it.</summary>
    public StaleIndex? StaleIndex { get; set; }

    /// <summary>Whether the replica is following the log, applying entries as they are committed.</summary>
    public bool FollowsLog { get; set; }

    /// <summary>The Raft index where the replica's own log starts. Earlier entries were replaced by a snapshot.</summary>
    public ulong RaftLogStart { get; set; }

    /// <summary>The ranges of writes that the replica will never receive.</summary>
    public ImmutableArray<WriteRange> Gaps { get; set; } = [];

    /// <summary>The gaps that came with the last store that the replica got from another one.</summary>
    public ImmutableArray<WriteRange> InheritedGaps { get; private set; } = [];

    /// <summary>The index at which the replica's state machine hangs; null if it does not hang.</summary>
    public ulong? HungAtIndex { get; set; }

    /// <summary>The applied index that the replica had when its group removed it; null until then.</summary>
    public ulong? IndexAtRemoval { get; set; }

    /// <summary>Gives the replica a new store, which has these gaps.</summary>
    public void ReplaceStore(ImmutableArray<WriteRange> gaps)
    {
        Gaps = gaps;
        InheritedGaps = gaps;
    }
}
