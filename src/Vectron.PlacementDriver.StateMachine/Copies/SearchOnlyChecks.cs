using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Tracks whether a scrub has shown that a search-only worker receives writes at all. With their default settings, the
/// other workers send it none, and its heartbeats do not show that.
/// </summary>
/// <remarks>One shard is enough, because those settings apply to all. <see cref="SearchCopies"/> judges each.</remarks>
internal static class SearchOnlyChecks
{
    /// <summary>Whether a search-only worker is in no route, because no scrub has found vectors on it yet.</summary>
    public static bool IsAwaited(IPlacementState state, Worker worker) =>
        state.FeatureLevel >= Level12.CheckedSearchCopies
        && worker.WasScrubbed != true
        && !worker.Capabilities.Contains(WorkerCapability.Backfill);

    /// <summary>Records the search-only workers that have passed a shard's scrub.</summary>
    public static void Record(PlacementDraft draft, ScrubbedShard scrubbed)
    {
        // A scrub lists a search-only worker as checked only if its sample was not empty.
        foreach (var id in scrubbed.CheckedWorkerIds)
        {
            if (draft.FindWorker(id) is { IsSearchOnly: true, WasScrubbed: null } worker
                && HasPassed(draft, worker, scrubbed.Result))
            {
                draft.Put(worker with { WasScrubbed = true });
            }
        }
    }

    /// <summary>
    /// Forgets all checks. Those of lower feature levels may have failed, and a restored state has missed restarts.
    /// </summary>
    public static void ForgetAll(PlacementDraft draft)
    {
        if (draft.FeatureLevel < Level12.CheckedSearchCopies)
        {
            return;
        }

        foreach (var id in draft.SearchOnlyWorkerIds)
        {
            if (draft.FindWorker(id) is { WasScrubbed: true } worker)
            {
                draft.Put(worker with { WasScrubbed = null });
            }
        }
    }

    private static bool HasPassed(PlacementDraft draft, Worker worker, ScrubResult? result)
    {
        if (draft.FeatureLevel < Level12.CheckedSearchCopies)
        {
            return true;
        }

        if (result is null || result.Revision > draft.CurrentRevision)
        {
            return false;
        }

        // A copy that is marked already gets no new verdict, only its share.
        var lacksVectors = result.Marks(worker.Id)
            || result.Findings.Any(finding => finding.WorkerId == worker.Id && finding.HeldPercent < 100);
        return !lacksVectors && !WorkerEvents.MayHaveOccurredSince(draft, worker, result.Revision);
    }
}
