using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// The latest changes of the state, in order, shared by all watchers. The changes made by one log entry form a step.
/// A step is kept only if at least one of its changes is visible to watchers. The feed is limited in
/// memory. A watcher that needs a change that was already dropped must receive a full snapshot instead.
/// </summary>
internal sealed class WatchFeed
{
    private const int MaxStepsPerLookup = 256;

    private readonly long? maxBytes;
    private readonly Lock sync = new();
    private readonly LinkedList<WatchedStep> steps = [];
    private PlacementSnapshot latestState = PlacementSnapshot.Empty;
    private TaskCompletionSource changeSignal = CreateSignal();
    private long oldestRevision;
    private long bytes;

    /// <summary>Subscribes to this node's state changes.</summary>
    /// <param name="replication">The source of the state changes.</param>
    /// <param name="maxBytes">The memory for changes; null for <see cref="RetainedMemory.GetBudgetBytes"/>. The newest step is always kept.</param>
    public WatchFeed(IReplicationHost replication, long? maxBytes = null)
    {
        this.maxBytes = maxBytes;
        replication.Observe(Record);
    }

    /// <summary>The newest state, never older than the state that this node uses for reads.</summary>
    public PlacementSnapshot LatestState
    {
        get
        {
            lock (sync)
            {
                return latestState;
            }
        }
    }

    /// <summary>Returns the steps that follow a revision, up to <see cref="MaxStepsPerLookup"/> of them.</summary>
    /// <param name="revision">The last revision that the watcher has received.</param>
    public WatchLookup FindStepsAfter(long revision)
    {
        lock (sync)
        {
            // Find the last step that the watcher already has. Search backwards: most watchers are near the end.
            var node = steps.Last;
            while (node is not null && node.Value.Changes.Revision > revision)
            {
                node = node.Previous;
            }

            var next = node is null ? steps.First : node.Next;

            // A watcher cannot resume from a revision that is too old or too new. Nor can it resume from a revision in
            // the middle of a log entry, because no state was ever published at such a revision.
            var isOutOfRange = revision < oldestRevision || revision > latestState.Revision;
            var isWithinEntry = next is not null && next.Value.Changes.FromRevision < revision;
            var needsSnapshot = isOutOfRange || isWithinEntry;
            return new WatchLookup(needsSnapshot, needsSnapshot ? [] : GetStepsFrom(next), latestState, changeSignal.Task);
        }
    }

    private static ImmutableArray<WatchedStep> GetStepsFrom(LinkedListNode<WatchedStep>? node)
    {
        var found = ImmutableArray.CreateBuilder<WatchedStep>();
        for (; node is not null && found.Count < MaxStepsPerLookup; node = node.Next)
        {
            found.Add(node.Value);
        }

        return found.ToImmutable();
    }

    private static TaskCompletionSource CreateSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Record(PlacementSnapshot snapshot, StateChanges? stateChanges)
    {
        // Only this method sets the latest state, and it is never called concurrently.
        var step = stateChanges is null ? null : new WatchedStep(stateChanges, RouteChanges.Find(latestState, snapshot, stateChanges));
        TaskCompletionSource? signal = null;
        lock (sync)
        {
            if (step is null)
            {
                // The whole state was replaced: the changes in between are not known.
                steps.Clear();
                (bytes, oldestRevision) = (0, snapshot.Revision);
                (signal, changeSignal) = (changeSignal, CreateSignal());
            }
            else if (step.Changes.Count > 0 || !step.ChangedRoutes.IsEmpty)
            {
                AppendStep(step, maxBytes ?? RetainedMemory.GetBudgetBytes(snapshot));
                (signal, changeSignal) = (changeSignal, CreateSignal());
            }

            latestState = snapshot;
        }

        signal?.SetResult();
    }

    private void AppendStep(WatchedStep step, long budgetBytes)
    {
        steps.AddLast(step);
        bytes += step.Bytes;
        while (bytes > budgetBytes && steps.Count > 1)
        {
            var oldest = steps.First!.Value;
            bytes -= oldest.Bytes;
            oldestRevision = oldest.Changes.Revision;
            steps.RemoveFirst();
        }
    }
}
