using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Watching;

/// <summary>
/// The latest changes of the state, in order, shared by all watchers. The changes made by one log entry form a step.
/// A step is kept only if at least one of its changes is visible to watchers. The feed is limited in
/// memory. A watcher that needs a change that was already dropped must receive a full snapshot instead.
/// </summary>
internal sealed class WatchFeed
{
    private const int MaxStepsPerLookup = 256;

    // A deferred step keeps old states alive, which cost more memory as they age. So it stays deferred only this long.
    // When many workers restart, the budget drops most steps sooner, and their routes are never compared.
    private const long MaxDeferralMs = 5_000;

    // Reads wait for these comparisons. An entry adds at most one step, so a few are enough to catch up.
    private const int MaxComparisonsPerEntry = 4;

    private readonly long? maxBytes;

    // The steps that are still deferred, oldest first. Only Record and its helpers use this queue.
    private readonly Queue<FeedStep> deferredSteps = [];

    // Guards the fields below. Watchers read them, and only Record and its helpers change them.
    private readonly Lock sync = new();
    private readonly LinkedList<FeedStep> steps = [];
    private PlacementSnapshot latestState = PlacementSnapshot.Empty;

    // Idle watchers wait for this signal. Each change of the steps completes the signal and installs a new signal.
    private TaskCompletionSource changeSignal = CreateSignal();

    // The oldest revision from which a watcher can resume.
    private long oldestRevision;
    private long totalStepBytes;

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

    /// <summary>The estimated memory of the steps.</summary>
    public long CountedBytes => Volatile.Read(ref totalStepBytes);

    /// <summary>Returns the newest state, and a task that completes at the next change that watchers can see.</summary>
    public (PlacementSnapshot LatestState, Task NextChange) GetLatestStateAndNextChange()
    {
        lock (sync)
        {
            return (latestState, changeSignal.Task);
        }
    }

    /// <summary>Returns the steps that follow a revision, up to <see cref="MaxStepsPerLookup"/> of them.</summary>
    /// <param name="revision">The last revision that the watcher has received.</param>
    public WatchLookup FindStepsAfter(long revision)
    {
        lock (sync)
        {
            var nextNode = FindFirstNodeAfter(revision);
            if (!CanResumeFrom(revision, nextNode))
            {
                return new WatchLookup(NeedsSnapshot: true, Steps: [], latestState, changeSignal.Task);
            }

            return new WatchLookup(NeedsSnapshot: false, GetStepsFrom(nextNode), latestState, changeSignal.Task);
        }
    }

    // Searches backwards, because most watchers are near the end.
    private LinkedListNode<FeedStep>? FindFirstNodeAfter(long revision)
    {
        for (var node = steps.Last; node is not null; node = node.Previous)
        {
            if (node.Value.Changes.Revision <= revision)
            {
                return node.Next;
            }
        }

        return steps.First;
    }

    private bool CanResumeFrom(long revision, LinkedListNode<FeedStep>? nextNode)
    {
        if (revision < oldestRevision || revision > latestState.Revision)
        {
            return false;
        }

        // A log entry can span several revisions. No state was ever published at a revision in the middle of an entry.
        var isWithinEntry = nextNode is not null && nextNode.Value.Changes.FromRevision < revision;
        return !isWithinEntry;
    }

    private static ImmutableArray<FeedStep> GetStepsFrom(LinkedListNode<FeedStep>? node)
    {
        var found = ImmutableArray.CreateBuilder<FeedStep>();
        while (node is not null && found.Count < MaxStepsPerLookup)
        {
            found.Add(node.Value);
            node = node.Next;
        }

        return found.ToImmutable();
    }

    private static TaskCompletionSource CreateSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // This method is never called concurrently, so it may read latestState without the lock.
    private void Record(PlacementSnapshot snapshot, StateChanges? stateChanges)
    {
        if (stateChanges is null)
        {
            // The whole state was replaced, so the changes in between are not known.
            RestartFrom(snapshot);
            return;
        }

        var step = new FeedStep(latestState, snapshot, stateChanges);
        var isVisibleToWatchers = stateChanges.Count > 0 || step.NewSettings is not null || !step.ChangedRoutes.IsEmpty;
        if (isVisibleToWatchers)
        {
            AppendStep(step, snapshot);
        }
        else
        {
            lock (sync)
            {
                latestState = snapshot;
            }
        }

        CompareOverdueRoutes(snapshot);
    }

    private void CompareOverdueRoutes(PlacementSnapshot snapshot)
    {
        for (var count = 0; count < MaxComparisonsPerEntry && HasOverdueStep(snapshot.ClockUnixMs); count++)
        {
            var step = deferredSteps.Dequeue();
            var estimatedBytes = step.Bytes;
            step.CompareRoutes();
            lock (sync)
            {
                totalStepBytes += step.Bytes - estimatedBytes;
                DropStepsBeyondBudget(snapshot);
            }
        }
    }

    // One step may stay deferred, because that keeps only one old version of each worker's loads alive.
    private bool HasOverdueStep(long nowUnixMs) =>
        deferredSteps.Count > 1 && nowUnixMs - deferredSteps.Peek().UnixMs >= MaxDeferralMs;

    private void RestartFrom(PlacementSnapshot snapshot)
    {
        TaskCompletionSource awaitedSignal;
        lock (sync)
        {
            steps.Clear();
            deferredSteps.Clear();
            totalStepBytes = 0;
            oldestRevision = snapshot.Revision;
            awaitedSignal = changeSignal;
            changeSignal = CreateSignal();
            latestState = snapshot;
        }

        awaitedSignal.SetResult();
    }

    private void AppendStep(FeedStep step, PlacementSnapshot snapshot)
    {
        if (step.IsDeferred)
        {
            deferredSteps.Enqueue(step);
        }

        TaskCompletionSource awaitedSignal;
        lock (sync)
        {
            steps.AddLast(step);
            totalStepBytes += step.Bytes;
            DropStepsBeyondBudget(snapshot);
            awaitedSignal = changeSignal;
            changeSignal = CreateSignal();
            latestState = snapshot;
        }

        awaitedSignal.SetResult();
    }

    private void DropStepsBeyondBudget(PlacementSnapshot snapshot)
    {
        var budgetBytes = maxBytes ?? RetainedMemory.GetBudgetBytes(snapshot);
        while (totalStepBytes > budgetBytes && steps.Count > 1)
        {
            var oldest = steps.First!.Value;
            totalStepBytes -= oldest.Bytes;
            oldestRevision = oldest.Changes.Revision;
            steps.RemoveFirst();
            if (oldest.IsDeferred)
            {
                _ = deferredSteps.Dequeue();
            }
        }
    }
}
