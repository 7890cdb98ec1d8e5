using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Exhaustive;

/// <summary>The true state of one worker and its replica. The driver sees only the worker's heartbeats.</summary>
internal sealed record ModelWorker
{
    /// <summary>The number in the worker's addresses. It stays the same when a new disk gives the worker a new id.</summary>
    public required int Number { get; init; }

    public ulong Id { get; set; }

    /// <summary>Whether the worker announces that it can return to the shard.</summary>
    public bool CanReturn { get; init; }

    /// <summary>The node id of the replica on the worker's disk; null while that is the worker's id.</summary>
    public ulong? OwnNodeId { get; set; }

    public bool IsUp { get; set; }

    public bool HasLostDisk { get; set; }

    /// <summary>Whether the process has started its replica. It does so when it receives its first list.</summary>
    public bool RunsShard { get; set; }

    /// <summary>Whether the process reports its replica as running, but still opens it.</summary>
    public bool IsOpening { get; set; }

    /// <summary>Whether the worker reaches the driver, but no other worker.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether the replica can vote and receive entries.</summary>
    public bool IsActive => RunsShard && !IsOpening && !IsCutOff;

    /// <summary>Whether the last that the driver learned of this worker was a heartbeat that named a leader.</summary>
    public bool NamedLeader { get; set; }

    /// <summary>The shard epoch in the last list that the process received.</summary>
    public ulong Epoch { get; set; }

    /// <summary>The index of the last entry on the worker's disk.</summary>
    public ulong LogIndex { get; set; }

    /// <summary>The index of the snapshot that the process started from, or has received since.</summary>
    /// <remarks>The replica offers no earlier entries. Tracked only for workers that forget their index.</remarks>
    public ulong LogStart { get; set; }

    /// <summary>The index of the last write that the process applied, replayed or loaded; 0 for none.</summary>
    public ulong ReportedIndex { get; set; }

    /// <summary>A bit for each batch of writes that the replica skipped by installing a snapshot without vectors. It never gets them.</summary>
    public uint SkippedBatches { get; set; }

    public bool HasGap => SkippedBatches != 0;

    /// <summary>A bit for each single write that the copy has lost. Only a scrub can notice that.</summary>
    public uint LostWrites { get; set; }

    /// <summary>Whether heartbeats gave the driver no reason to suspect the gap from an ignored snapshot.</summary>
    public bool IsGapHidden { get; set; }

    /// <summary>Whether heartbeats suggest a hidden gap. The driver may wait for the worker's next one.</summary>
    public bool IsGapSuspected { get; set; }

    /// <summary>Whether the last heartbeat that the driver received claimed the lead, and showed index 0.</summary>
    public bool LedWithoutIndex { get; set; }

    /// <summary>The last index other than 0 that the driver received from this worker.</summary>
    public ulong HeardIndex { get; set; }

    /// <summary>Whether the driver was shown a gap or told of a mark since the copy was last confirmed.</summary>
    public bool HasEvidence { get; set; }

    /// <summary>A heartbeat that has not reached the driver yet. The worker sends no other until it is answered.</summary>
    public RecordHeartbeat? DelayedHeartbeat { get; set; }

    /// <summary>When the driver last received a heartbeat from this worker.</summary>
    public long HeardUnixMs { get; set; }

    /// <summary>Stops the replica and deletes its copy.</summary>
    public void Erase()
    {
        (RunsShard, IsOpening, LogIndex, LogStart, ReportedIndex, HeardIndex) = (false, false, 0, 0, 0, 0);
        (SkippedBatches, LostWrites, IsGapHidden, IsGapSuspected, OwnNodeId) = (0, 0, false, false, null);
    }

    /// <summary>Ends the process, which loses everything that is not on its disk.</summary>
    public void Stop() => (IsUp, RunsShard, IsOpening, Epoch, ReportedIndex, DelayedHeartbeat) = (false, false, false, 0, 0, null);
}
