using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// The replicated placement state. It decodes and applies log entries, and passes the outcomes to the proposer.
/// </summary>
internal sealed class ReplicatedPlacement : IReplicatedState
{
    private const int ParseTasksPerProcessor = 4;

    private readonly PlacementStateMachine stateMachine = new();
    private readonly StateDigests? digests;
    private readonly int maxFeatureLevel;

    // Guards the observers and the writes to the published state, so that a new observer misses no change.
    private readonly Lock sync = new();
    private readonly List<Action<PlacementSnapshot, StateChanges?>> observers = [];

    // The state that reads see. While an entry is applied, stateMachine.Current is ahead of it until Publish.
    private volatile PlacementSnapshot published = PlacementSnapshot.Empty;

    private Action<string>? clusterUidCallback;
    private bool isClusterUidReported;
    private long lastTerm;

    /// <summary>Creates an empty state.</summary>
    /// <param name="digests">If not null, this object is notified of every applied entry.</param>
    /// <param name="maxFeatureLevel">The highest feature level that this node supports.</param>
    public ReplicatedPlacement(StateDigests? digests = null, int maxFeatureLevel = FeatureLevels.Newest)
    {
        this.digests = digests;
        this.maxFeatureLevel = maxFeatureLevel;
    }

    /// <summary>Called once with the cluster's random id, as soon as the state contains it.</summary>
    public Action<string>? ClusterUidCallback
    {
        set
        {
            clusterUidCallback = value;
            ReportClusterUidOnce();
        }
    }

    /// <summary>The state after the last applied entry.</summary>
    public PlacementSnapshot Current => published;

    /// <inheritdoc/>
    public int FeatureLevel => stateMachine.Current.FeatureLevel;

    /// <summary>See <see cref="IReplicationHost.Observe"/>.</summary>
    public void Observe(Action<PlacementSnapshot, StateChanges?> observer)
    {
        lock (sync)
        {
            observer(published, null); // Null changes tell the observer to start over from this state.
            observers.Add(observer);
        }
    }

    /// <inheritdoc />
    public void Apply(in AppliedEntry entry)
    {
        var startTimestamp = Stopwatch.GetTimestamp();
        var batch = CommandBatchCodec.Read(entry.Payload);
        if (entry.Term != lastTerm)
        {
            lastTerm = entry.Term;
            RecordNewLeader(batch.UnixMs);
        }

        var before = stateMachine.Current;
        var outcomes = stateMachine.Apply(batch, entry.Index);
        ThrowIfFeatureLevelUnsupported(stateMachine.Current);
        digests?.OnApplied(before, stateMachine.Current);
        Publish();
        ReportClusterUidOnce();

        // This node may have proposed a batch at this index, although a new leader may have replaced that batch.
        if (entry.Context is PendingBatch pending)
        {
            pending.RecordIfMatching(entry.Term, entry.Index, batch, outcomes);
        }

        RecordMetrics(startTimestamp, outcomes);
    }

    /// <inheritdoc />
    public ICapturedState Capture() => new CapturedPlacement(published);

    /// <inheritdoc />
    public void Restore(Stream snapshot, long index, long term, Action? verifySnapshot = null)
    {
        try
        {
            var restored = SnapshotCodec.Read(snapshot, ParseInParallel);
            ThrowIfFeatureLevelUnsupported(restored);
            verifySnapshot?.Invoke();
            stateMachine.Restore(restored);
            lastTerm = term;
            Publish();
            ReportClusterUidOnce();
        }
        catch (UnreadableStateException exception)
        {
            throw new InvalidDataException(exception.Message, exception);
        }
    }

    // LeaderSinceUnixMs is not replicated, and only explanations read it. So it is set without a command, by replacing
    // the state in memory.
    private void RecordNewLeader(long firstBatchUnixMs) =>
        stateMachine.Restore(stateMachine.Current with { LeaderSinceUnixMs = firstBatchUnixMs });

    // Parses the chunks on the thread pool and returns them in order, while the calling thread assembles the state.
    private static IEnumerable<SnapshotChunk> ParseInParallel(IEnumerable<SnapshotChunk> chunks)
    {
        var parseTasks = new Queue<Task<SnapshotChunk>>();
        foreach (var chunk in chunks)
        {
            parseTasks.Enqueue(Task.Run(chunk.Parse));
            if (parseTasks.Count > ParseTasksPerProcessor * Environment.ProcessorCount)
            {
                yield return parseTasks.Dequeue().GetAwaiter().GetResult();
            }
        }

        while (parseTasks.TryDequeue(out var next))
        {
            yield return next.GetAwaiter().GetResult();
        }
    }

    private void ThrowIfFeatureLevelUnsupported(PlacementSnapshot state)
    {
        if (state.FeatureLevel > maxFeatureLevel)
        {
            throw new UnreadableStateException(
                $"the cluster is at feature level {state.FeatureLevel}, but this node was started with -max-feature-level {maxFeatureLevel}: "
                + "start it without that flag, because a cluster never returns to a lower level")
            {
                IsFeatureLevelTooHigh = true,
            };
        }
    }

    private void Publish()
    {
        lock (sync)
        {
            // Observers come first, so that they are never behind the state that reads can see.
            foreach (var observer in observers)
            {
                observer(stateMachine.Current, stateMachine.LastChanges);
            }

            published = stateMachine.Current;
        }
    }

    private static void RecordMetrics(long startTimestamp, ImmutableArray<CommandOutcome> outcomes)
    {
        ReplicationMetrics.ApplyTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds);
        var acceptedCount = 0;
        foreach (var outcome in outcomes)
        {
            if (outcome.IsAccepted)
            {
                acceptedCount++;
            }
        }

        ReplicationMetrics.Commands.Add(acceptedCount, ReplicationMetrics.Tag("outcome", "accepted"));
        var rejectedCount = outcomes.Length - acceptedCount;
        if (rejectedCount > 0)
        {
            ReplicationMetrics.Commands.Add(rejectedCount, ReplicationMetrics.Tag("outcome", "rejected"));
        }
    }

    private void ReportClusterUidOnce()
    {
        if (isClusterUidReported || clusterUidCallback is null)
        {
            return;
        }

        if (published.Identity is { } identity)
        {
            clusterUidCallback(identity.Uid);
            isClusterUidReported = true;
        }
    }

    private sealed class CapturedPlacement(PlacementSnapshot snapshot) : ICapturedState
    {
        public void WriteTo(Stream stream) => SnapshotCodec.Write(snapshot, stream);
    }
}
