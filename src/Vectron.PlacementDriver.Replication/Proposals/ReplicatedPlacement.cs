using System.Collections.Immutable;
using System.Diagnostics;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Replication.Integrity;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// The replicated placement state. It decodes and applies log entries, and passes the outcomes to the proposer.
/// </summary>
internal sealed class ReplicatedPlacement : IReplicatedState
{
    private readonly PlacementStateMachine machine = new();
    private readonly StateDigests? digests;
    private readonly int maxFeatureLevel;
    private readonly Lock sync = new();
    private readonly List<Action<PlacementSnapshot, StateChanges?>> observers = [];
    private volatile PlacementSnapshot current = PlacementSnapshot.Empty;

    private Action<string>? onIdentified;
    private bool isIdentityNotified;

    /// <summary>Creates an empty state.</summary>
    /// <param name="digests">Notified of every applied entry; null for none.</param>
    /// <param name="maxFeatureLevel">The highest feature level that this node supports.</param>
    public ReplicatedPlacement(StateDigests? digests = null, int maxFeatureLevel = FeatureLevels.Newest) =>
        (this.digests, this.maxFeatureLevel) = (digests, maxFeatureLevel);

    /// <summary>Called once with the cluster's random id, as soon as the state knows it.</summary>
    public Action<string>? Identified
    {
        set
        {
            onIdentified = value;
            NotifyIdentity();
        }
    }

    /// <summary>The state after the last applied entry.</summary>
    public PlacementSnapshot Current => current;

    /// <inheritdoc/>
    public int FeatureLevel => machine.Current.FeatureLevel;

    /// <summary>See <see cref="IReplicationHost.Observe"/>.</summary>
    public void Observe(Action<PlacementSnapshot, StateChanges?> observer)
    {
        lock (sync)
        {
            observer(current, null);
            observers.Add(observer);
        }
    }

    /// <inheritdoc />
    public void Apply(in AppliedEntry entry)
    {
        var began = Stopwatch.GetTimestamp();
        var batch = CommandBatchCodec.Read(entry.Payload);
        var before = machine.Current;
        var outcomes = machine.Apply(batch, entry.Index);
        RequireSupported(machine.Current);
        digests?.Applied(before, machine.Current);
        Publish();
        NotifyIdentity();
        (entry.Context as PendingBatch)?.Offer(entry.Term, entry.Index, batch, outcomes);
        RecordMetrics(began, outcomes);
    }

    /// <inheritdoc />
    public ICapturedState Capture() => new CapturedPlacement(current);

    /// <inheritdoc />
    public void Restore(Stream snapshot, long index, long term, Action? requireSound = null)
    {
        try
        {
            var restored = SnapshotCodec.Read(snapshot, ParseAhead);
            RequireSupported(restored);
            requireSound?.Invoke();
            machine.Restore(restored);
            Publish();
            NotifyIdentity();
        }
        catch (UnreadableStateException unreadable)
        {
            throw new InvalidDataException(unreadable.Message, unreadable);
        }
    }

    // Keeps every core busy while this thread assembles the state.
    private static IEnumerable<SnapshotPiece> ParseAhead(IEnumerable<SnapshotPiece> pieces)
    {
        var parsing = new Queue<Task<SnapshotPiece>>();
        foreach (var piece in pieces)
        {
            parsing.Enqueue(Task.Run(piece.Parse));
            if (parsing.Count > 4 * Environment.ProcessorCount)
            {
                yield return parsing.Dequeue().GetAwaiter().GetResult();
            }
        }

        while (parsing.TryDequeue(out var next))
        {
            yield return next.GetAwaiter().GetResult();
        }
    }

    private void RequireSupported(PlacementSnapshot state)
    {
        if (state.FeatureLevel > maxFeatureLevel)
        {
            throw new UnreadableStateException(
                $"the cluster is at feature level {state.FeatureLevel}, but this node was started with -max-feature-level {maxFeatureLevel}: "
                + "start it without that flag, because a cluster never returns to a lower level")
            {
                IsOfHigherLevel = true,
            };
        }
    }

    private void Publish()
    {
        lock (sync)
        {
            foreach (var observer in observers)
            {
                observer(machine.Current, machine.LastChanges);
            }

            current = machine.Current;
        }
    }

    private static void RecordMetrics(long began, ImmutableArray<CommandOutcome> outcomes)
    {
        ReplicationMetrics.ApplyTime.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
        var accepted = 0;
        foreach (var outcome in outcomes)
        {
            accepted += outcome.IsAccepted ? 1 : 0;
        }

        ReplicationMetrics.Commands.Add(accepted, ReplicationMetrics.Tag("outcome", "accepted"));
        if (accepted < outcomes.Length)
        {
            ReplicationMetrics.Commands.Add(outcomes.Length - accepted, ReplicationMetrics.Tag("outcome", "rejected"));
        }
    }

    private void NotifyIdentity()
    {
        if (!isIdentityNotified && onIdentified is not null && current.Identity is { } identity)
        {
            onIdentified(identity.Uid);
            isIdentityNotified = true;
        }
    }

    private sealed class CapturedPlacement(PlacementSnapshot snapshot) : ICapturedState
    {
        public void WriteTo(Stream stream) => SnapshotCodec.Write(snapshot, stream);
    }
}
