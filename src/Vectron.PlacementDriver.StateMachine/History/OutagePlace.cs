using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>
/// Names the host or zone that all workers of an outage share, unless all other workers share it too.
/// </summary>
internal static class OutagePlace
{
    /// <summary>Returns words such as "in zone 'a'"; null for none.</summary>
    public static string? Find(PlacementDraft draft, ImmutableArray<CollectionOutage> outages)
    {
        if (draft.FeatureLevel < Level14.DetailedHistory)
        {
            return null;
        }

        Worker?[] workers = [.. outages.SelectMany(outage => outage.WorkerIds).Distinct().Select(draft.FindWorker)];
        if (workers is not [{ } first, ..] || outages.Any(each => each.WorkerIds.Length == CollectionOutage.MaxWorkers))
        {
            return null;
        }

        var byZone = LocationComparer.ByZone(draft.FeatureLevel);
        if (workers.Length > 1 && IsOwn(other => HostName.IsShared(first, other)))
        {
            return $"on host {QuotedText.Of(HostName.Of(first))}";
        }

        return first.Location.Zone.Length > 0 && IsOwn(other => byZone.Compare(first.Location, other.Location) == 0)
            ? $"in zone {QuotedText.Of(first.Location.Zone)}"
            : null;

        bool IsOwn(Func<Worker, bool> isThere) =>
            workers.All(worker => worker is not null && isThere(worker)) && !draft.AllWorkers.All(isThere);
    }
}
