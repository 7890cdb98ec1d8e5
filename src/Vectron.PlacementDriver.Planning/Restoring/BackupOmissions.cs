using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Planning.Restoring;

/// <summary>Says what is lost when a state is saved in the format of a lower level that is still served.</summary>
public static class BackupOmissions
{
    /// <summary>Lists what a backup in the given format leaves out.</summary>
    public static IEnumerable<string> Describe(PlacementSnapshot state, int formatLevel)
    {
        var shards = state.Shards.Values;
        if (formatLevel < Level13.MissedIds && shards.Any(shard => shard.MissedVectors is not null))
        {
            yield return "the ids that poor indexes have missed";
        }

        if (formatLevel < Level13.VerifiedGroups && shards.Any(shard => shard.IsGroupUnverified is true))
        {
            yield return "which shards' groups may have members that the driver does not know";
        }

        if (formatLevel < Level13.Learners && shards.Any(shard => shard.StartedAsLearners is not null))
        {
            yield return "which replicas are learners, or began as such";
        }

        if (formatLevel < Level13.LastingHistory && state.LastingHistory.Entries.Any(IsOutage))
        {
            yield return "the collections that outages have affected, and the older changes in the history";
        }

        if (formatLevel < Level13.GuardedSplits && state.Collections.Values.Any(each => each.Split is not null))
        {
            yield return "the splits that operators have asked for";
        }

        var revocations = state.Revocations ?? [];
        if (formatLevel < Level13.LastingRevocations && revocations.Any(name => name.AdmittedUnixMs is not null))
        {
            yield return "when names were admitted, so an older revocation in another backup would win";
        }
    }

    private static bool IsOutage(HistoryEntry entry) => entry.Subject == HistorySubject.Outage;
}
