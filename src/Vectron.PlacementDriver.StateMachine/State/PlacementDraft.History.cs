using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Writes both lists of the history, and keeps the outages that have not ended.</summary>
internal sealed partial class PlacementDraft
{
    private const int MaxShardsOfEntry = 256;

    // The workers whose drain the current command has completed.
    private ImmutableSortedSet<ulong> drainedWorkerIds = [];

    public HistoryLedger History { get; private set; }

    /// <inheritdoc cref="PlacementSnapshot.LastingHistory"/>
    public HistoryLedger LastingHistory { get; private set; }

    /// <inheritdoc cref="PlacementSnapshot.OpenOutages"/>
    public ImmutableSortedDictionary<string, CollectionOutage> OpenOutages { get; private set; }

    /// <summary>Adds an event to the history. The message says what happened and why.</summary>
    /// <remarks>A worker's event also renews its <see cref="Worker.EventRevision"/>, unless it is harmless.</remarks>
    public void AddHistoryEntry(
        HistorySubject subject,
        CodedMessage message,
        ulong workerId = 0,
        ulong shardId = 0,
        string collection = "",
        bool isHarmless = false,
        ImmutableArray<ulong>? shardIds = null)
    {
        if (workerId != 0 && !isHarmless && FeatureLevel >= Level13.DecidingFields)
        {
            workersWithEvents = workersWithEvents.Add(workerId);
        }

        var storedMessage = ToStoredForm(message);
        var entry = new HistoryEntry(NextRevision, ClockUnixMs, subject, workerId, shardId, collection, storedMessage)
        {
            By = Caller,
            ShardIds = shardIds,
        };
        History = History.Add(entry, Settings.HistoryKept);
        hasChanges = true;
        if (IsLasting(entry))
        {
            AddLastingEntry(entry);
        }
    }

    /// <summary>
    /// Adds an event about a worker's copies. Its message gets the worker, their number and the first.
    /// </summary>
    public void AddCopyEntry(MessageCode code, ulong workerId, IReadOnlyList<ulong> shardIds, bool isHarmless = false)
    {
        var message = code.With(workerId, shardIds.Count, shardIds[0]);
        if (FeatureLevel < Level14.DetailedHistory)
        {
            AddHistoryEntry(HistorySubject.Worker, message, workerId, isHarmless: isHarmless);
            return;
        }

        var names = shardIds.Select(id => FindShard(id)!.Collection).Distinct().Take(2).ToArray();
        AddHistoryEntry(
            HistorySubject.Worker,
            message,
            workerId,
            collection: names is [var only] ? only : "",
            isHarmless: isHarmless,
            shardIds: shardIds.Count > 1 ? [.. shardIds.Take(MaxShardsOfEntry)] : null);
    }

    /// <summary>Adds an outage's entry to both lists. Only the lasting one gets its collections.</summary>
    public void AddOutageEntry(CodedMessage message, ImmutableArray<CollectionOutage> outages, string? place)
    {
        var entry = new HistoryEntry(NextRevision, ClockUnixMs, HistorySubject.Outage, 0, 0, "", message);
        History = History.Add(entry, Settings.HistoryKept);
        AddLastingEntry(entry with { Outages = outages, Place = place });
        LastingHistory = OutageNames.Limit(LastingHistory);
        hasChanges = true;
    }

    public void Put(CollectionOutage outage)
    {
        OpenOutages = OpenOutages.SetItem(outage.Name, outage);
        hasChanges = true;
    }

    /// <summary>Removes and returns the open outage of a collection; null if it has none.</summary>
    public CollectionOutage? RemoveOutage(string name)
    {
        var outage = OpenOutages.GetValueOrDefault(name);
        OpenOutages = OpenOutages.Remove(name);
        hasChanges |= outage is not null;
        return outage;
    }

    /// <summary>Notes the end of a drain, if a worker that has just begun one or lost a replica holds none.</summary>
    public void NoteIfDrained(ulong workerId)
    {
        if (FindWorker(workerId) is { IsDrained: true, IsRetired: false }
            && FeatureLevel >= Level13.LastingHistory)
        {
            drainedWorkerIds = drainedWorkerIds.Add(workerId);
        }
    }

    // This comes last in a command, so that the entry follows that of the last move.
    private void RecordCompletedDrains()
    {
        foreach (var id in drainedWorkerIds)
        {
            AddHistoryEntry(HistorySubject.Worker, MessageCode.DrainCompleted.With(id), id, isHarmless: true);
        }

        drainedWorkerIds = [];
    }

    private bool IsLasting(HistoryEntry entry)
    {
        // This entry shows where the list begins.
        if (entry.Text.Code == MessageCode.FeatureLevelRaised)
        {
            return true;
        }

        // A caller's plan can start thousands of moves. Its first one says who applied it.
        var isFurtherMove = entry.Text.Code == MessageCode.MoveBegun
            && LastingHistory.Count > 0
            && LastingHistory.Entries[^1].Revision == entry.Revision;
        return entry.By is not null && !isFurtherMove;
    }

    private void AddLastingEntry(HistoryEntry entry)
    {
        if (FeatureLevel >= Level13.LastingHistory)
        {
            LastingHistory = LastingHistory.Add(entry, Settings.HistoryKept);
        }
    }
}
