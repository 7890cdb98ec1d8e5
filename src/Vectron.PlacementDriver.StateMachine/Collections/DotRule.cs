using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Collections;

/// <summary>
/// Keeps a new <c>dot</c> collection away from workers that would rank it by another distance. The capability becomes
/// one of the collection's rules, so that repairs, drains and balancing respect it too.
/// </summary>
internal static class DotRule
{
    /// <summary>Returns the rules that a new collection gets in place of the requested ones.</summary>
    public static CollectionPlacement AddRequirement(
        IPlacementState state, Distance distance, CollectionPlacement rules) => Applies(state, distance)
        ? rules with { RequiredCapabilities = rules.RequiredCapabilities.Add(WorkerCapability.Dot) }
        : rules;

    /// <summary>Says why the workers cannot serve a new collection; null if they can.</summary>
    /// <param name="state">The state.</param>
    /// <param name="creation">The command.</param>
    /// <param name="requestedRules">The rules without the requirement.</param>
    /// <param name="replicationFactor">The number of replicas that each shard should have.</param>
    public static CodedMessage? FindRefusal(
        IPlacementState state, CreateCollection creation, CollectionPlacement requestedRules, int replicationFactor)
    {
        if (!Applies(state, creation.Distance))
        {
            return null;
        }

        // A search-only worker gets every collection, whatever the rules say.
        var searchOnly = state.AllWorkers.Where(worker => worker is { IsSearchOnly: true, IsRetired: false });
        if (searchOnly.FirstOrDefault(LacksDot) is { } searcher)
        {
            return MessageCode.DotNotAnnounced.With(creation.Name, searcher.Id);
        }

        // Workers without the capability do no harm if the others suffice for all replicas.
        var holders = AbsentWorkerRule.FindStaying(state, requestedRules);
        var suffice = holders.Count(worker => !LacksDot(worker)) >= Math.Min(replicationFactor, holders.Length);
        return suffice ? null : MessageCode.DotNotAnnounced.With(creation.Name, holders.First(LacksDot).Id);
    }

    /// <summary>Whether a worker lacks the capability, although the collection requires it.</summary>
    public static bool WouldRankWrongly(IPlacementState state, string collection, Worker worker) =>
        LacksDot(worker)
        && state.FindCollection(collection) is { Distance: Distance.Dot, Placement: var rules }
        && rules.RequiredCapabilities.Contains(WorkerCapability.Dot);

    private static bool Applies(IPlacementState state, Distance distance) =>
        distance == Distance.Dot && state.FeatureLevel >= Level12.AnnouncedDot;

    private static bool LacksDot(Worker worker) => !worker.Capabilities.Contains(WorkerCapability.Dot);
}
