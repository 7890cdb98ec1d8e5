using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.Planning.Restoring;

/// <summary>Says what is lost when a state is saved in the format of a lower level that is still served.</summary>
public static class BackupOmissions
{
    /// <summary>Lists what a backup in the given format leaves out.</summary>
    public static IEnumerable<string> Describe(PlacementSnapshot state, int formatLevel)
    {
        if (formatLevel < FeatureLevels.DistinctShardIds && state.NewerBackupIds is not null)
        {
            yield return "the ids of a newer backup, which the cluster has yet to skip";
        }

        if (formatLevel < FeatureLevels.HistoryActors && state.History.Entries.Any(entry => entry.By is not null))
        {
            yield return "the callers' names in the history";
        }
    }
}
