using System.Diagnostics.Metrics;

namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The process-wide replication counters and histograms, under the meter <see cref="MeterName"/>. The gauges of a node,
/// and its counters by peer, are in <see cref="Diagnostics.ReplicationGauges"/>.
/// </summary>
internal static class ReplicationMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Vectron.PlacementDriver.Replication";

    // The buckets must cover very short operations (appending an entry in memory) and very long ones (writing a
    // snapshot of the largest state).
    private static readonly InstrumentAdvice<double> DurationBuckets = new()
    {
        HistogramBucketBoundaries =
            [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private static readonly InstrumentAdvice<int> BatchSizeBuckets = new()
    {
        HistogramBucketBoundaries = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048],
    };

    private static readonly Meter Meter = new(MeterName);

    internal static readonly Counter<long> Proposals = CreateCounter(
        "vectron.pd.proposals", "{proposal}", "Writes that this node received, by result: applied (the state machine processed the write), unknown (the leader changed during the write), refused (no leader in time).");

    internal static readonly Counter<long> QueueFullRejections = CreateCounter(
        "vectron.pd.proposal.queue.full", "{proposal}", "Writes refused at once because the queue was full.");

    internal static readonly Histogram<double> QueueTime = CreateDurationHistogram(
        "vectron.pd.proposal.queue.duration", "How long the first write of each batch waited in the queue.");

    internal static readonly Histogram<int> BatchSize = Meter.CreateHistogram(
        "vectron.pd.proposal.batch.size", "{proposal}", "Writes that shared one log entry.", advice: BatchSizeBuckets);

    internal static readonly Histogram<double> BatchTime = CreateDurationHistogram(
        "vectron.pd.proposal.batch.duration", "Time from sending a batch until its outcome is known, by path: local (this node is the leader) or forwarded.");

    internal static readonly Histogram<double> ApplyTime = CreateDurationHistogram(
        "vectron.pd.apply.duration", "Time to decode one log entry and apply it to the state.");

    internal static readonly Counter<long> Commands = CreateCounter(
        "vectron.pd.commands", "{command}", "Commands applied to the state, by outcome: accepted or rejected.");

    internal static readonly Counter<long> SteadyHeartbeats = CreateCounter(
        "vectron.pd.heartbeats.steady", "{heartbeat}", "Heartbeats that this node answered as the leader without writing a log entry, because they changed nothing.");

    internal static readonly Histogram<double> ReadIndexTime = CreateDurationHistogram(
        "vectron.pd.read_index.duration", "Duration of one read-index round, by requester: 'here' (for reads on this node) or 'followers' (this node confirms its leadership for reads on its followers). Concurrent linearizable reads share a round. A single node needs none, and times one read in 64 instead.");

    internal static readonly Counter<long> Reads = CreateCounter(
        "vectron.pd.read_index.reads", "{read}", "Reads that waited for a read-index round, by requester.");

    internal static readonly Histogram<double> WalAppendTime = CreateDurationHistogram(
        "vectron.pd.wal.append.duration", "Time to append one entry to the leader's log in memory.");

    internal static readonly Histogram<double> WalFlushWaitTime = CreateDurationHistogram(
        "vectron.pd.wal.flush.wait.duration", "How long a follower's acknowledgement waited until its entries were on disk.");

    internal static readonly Histogram<double> WalWriteTime = Meter.CreateHistogram(
        "vectron.pd.wal.flush.duration", "ms", "Duration of one flush of the log to disk, in milliseconds.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500] });

    internal static readonly Histogram<long> WalWriteSize = Meter.CreateHistogram(
        "vectron.pd.wal.append.size", "By", "Size of one write to the log, in bytes.",
        advice: new InstrumentAdvice<long> { HistogramBucketBoundaries = [256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576] });

    internal static readonly Counter<long> SlowWrites = CreateCounter(
        "vectron.pd.wal.flush.slow", "{flush}", "Flushes of the log that took longer than 40% of the shortest election timeout.");

    // OpenTelemetry cannot drop one series of a histogram, so those of a former peer last until the process ends.
    internal static readonly Histogram<double> PeerAppendTime = CreateDurationHistogram(
        "vectron.pd.peer.append.duration", "Round-trip time of append requests, including Raft heartbeats, by peer.");

    internal static readonly Counter<long> AppendsReceived = CreateCounter(
        "vectron.pd.raft.appends", "{request}", "Append requests accepted from leaders.");

    internal static readonly Counter<long> StaleAppends = CreateCounter(
        "vectron.pd.raft.appends.stale", "{request}", "Append requests refused because a newer request had already arrived.");

    internal static readonly Counter<long> DuplicateEntriesSkipped = CreateCounter(
        "vectron.pd.raft.entries.overlap", "{entry}", "Entries skipped because the log already had them.");

    internal static readonly Counter<long> LeaderChanges = CreateCounter(
        "vectron.pd.raft.leader.changes", "{change}", "Leader changes that this node saw, including the loss of the leader.");

    internal static readonly Counter<long> ElectionsWon = CreateCounter(
        "vectron.pd.raft.elections.won", "{election}", "Times this node became leader.");

    internal static readonly Counter<long> SnapshotsSaved = CreateCounter(
        "vectron.pd.snapshots.saved", "{snapshot}", "Snapshots that this node saved of its own state.");

    internal static readonly Counter<long> SnapshotsFailed = CreateCounter(
        "vectron.pd.snapshots.failed", "{snapshot}", "Failed attempts to save a snapshot of this node's state.");

    internal static readonly Histogram<double> SnapshotTime = CreateDurationHistogram(
        "vectron.pd.snapshot.duration", "Time to write one snapshot in the background.");

    internal static readonly Counter<long> SnapshotsSent = CreateCounter(
        "vectron.pd.snapshots.sent", "{snapshot}", "Snapshots that reached a peer.");

    internal static readonly Counter<long> SnapshotsInstalled = CreateCounter(
        "vectron.pd.snapshots.installed", "{snapshot}", "Snapshots that this node received from a leader and installed.");

    internal static readonly Counter<long> StateMatches = CreateCounter(
        "vectron.pd.states.compared", "{comparison}", "Times that the leader compared the nodes' states and found them equal.");

    internal static readonly Counter<long> Quarantines = CreateCounter(
        "vectron.pd.quarantines", "{quarantine}", "1 if this node has stopped serving because its state or log history differs from the other nodes'.");

    /// <summary>Always 0, because no instrument is ever replaced. It remains for programs that read it.</summary>
    public static int ResetCount => 0;

    /// <summary>
    /// Publishes every counter with the value zero, so that rate queries see its first increment. Call this after the
    /// exporter has started.
    /// </summary>
    public static void PublishInitialValues()
    {
        Counter<long>[] counters =
        [
            QueueFullRejections, SteadyHeartbeats, AppendsReceived, StaleAppends, DuplicateEntriesSkipped,
            LeaderChanges, ElectionsWon, SnapshotsSaved, SnapshotsFailed, SnapshotsSent, SnapshotsInstalled,
            StateMatches, Quarantines, SlowWrites,
        ];
        foreach (var counter in counters)
        {
            counter.Add(0);
        }

        PublishZeros(Proposals, tagName: "result", ["applied", "unknown", "refused"]);
        PublishZeros(Commands, tagName: "outcome", ["accepted", "rejected"]);
        PublishZeros(Reads, tagName: "asked_by", ["here", "followers"]);
    }

    internal static KeyValuePair<string, object?> Tag(string name, object value) => new(name, value);

    private static void PublishZeros(Counter<long> counter, string tagName, ReadOnlySpan<string> tagValues)
    {
        foreach (var tagValue in tagValues)
        {
            counter.Add(0, Tag(tagName, tagValue));
        }
    }

    private static Counter<long> CreateCounter(string name, string unit, string description) =>
        Meter.CreateCounter<long>(name, unit, description);

    private static Histogram<double> CreateDurationHistogram(string name, string description) =>
        Meter.CreateHistogram(name, "s", description, advice: DurationBuckets);
}
