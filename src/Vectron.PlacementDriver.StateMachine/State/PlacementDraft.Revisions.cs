using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.State;

/// <summary>Turns a command's changes into new revisions of the state and of the assignment lists.</summary>
/// <remarks>
/// A command only notes which lists it has changed. <see cref="EndCommand"/> then gives those lists a new revision, and
/// raises the assignments epoch if needed. A search-only worker lists every shard, so any shard can change its list.
/// </remarks>
internal sealed partial class PlacementDraft
{
    /// <summary>Marks the assignment lists of all of a shard's hosts as changed.</summary>
    /// <param name="shard">The shard. Its <see cref="Shard.Hosts"/> are the workers whose lists changed.</param>
    /// <param name="requiresAction">Whether the hosts must act. If so, the assignments epoch is raised.</param>
    public void MarkHostListsChanged(Shard shard, bool requiresAction)
    {
        foreach (var host in shard.Hosts)
        {
            workersWithChangedLists.Add(host);
        }

        shouldUpdateSearchOnlyWorkers = true;
        shouldRaiseAssignmentsEpoch |= requiresAction;
    }

    /// <summary>Marks one worker's list as changed. That worker must act, so the assignments epoch is raised.</summary>
    public void MarkWorkerListChanged(ulong workerId)
    {
        workersWithChangedLists.Add(workerId);
        shouldRaiseAssignmentsEpoch = true;
    }

    private void MarkAllListsChanged()
    {
        workersWithChangedLists.UnionWith(workers.Keys);
        shouldRaiseAssignmentsEpoch = true;
    }

    /// <summary>Finishes a command, and increments the revision if it changed anything.</summary>
    /// <returns>Whether it changed anything.</returns>
    public bool EndCommand()
    {
        if (shouldUpdateSearchOnlyWorkers)
        {
            workersWithChangedLists.UnionWith(SearchOnlyWorkerIds);
        }

        foreach (var id in workersWithChangedLists)
        {
            if (FindWorker(id) is { } worker)
            {
                Put(worker with { AssignmentsRevision = NextRevision });
            }
        }

        RecordCompletedDrains();
        StoreEventRevisions();
        if (shouldRaiseAssignmentsEpoch)
        {
            AssignmentsEpoch++;
        }

        // A changed list counts too, because Put has set hasChanges.
        var hasChanged = hasChanges;
        if (hasChanged)
        {
            CurrentRevision++;
        }

        workersWithChangedLists.Clear();
        hasChanges = false;
        shouldRaiseAssignmentsEpoch = false;
        shouldUpdateSearchOnlyWorkers = false;
        return hasChanged;
    }

    private void StoreEventRevisions()
    {
        foreach (var id in workersWithEvents)
        {
            if (FindWorker(id) is { } worker)
            {
                Put(worker with { EventRevision = NextRevision });
            }
        }

        workersWithEvents = [];
    }
}
