using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>Fills the fields of level 13, most of which take the place of the <see cref="Level12Readers"/>.</summary>
internal static class Level12Upgrade
{
    /// <summary>Converts a state that has come from a lower level, by a raise or from a backup.</summary>
    public static void Convert(PlacementDraft draft, int formerLevel)
    {
        if (formerLevel >= Level13.DecidingFields || draft.FeatureLevel < Level13.DecidingFields)
        {
            return;
        }

        if (draft.Freeze is { } freeze && Level12Readers.IsForRestore(freeze))
        {
            draft.SetFreeze(freeze with { IsForRestore = true });
        }

        ConvertSettings(draft);
        ConvertShards(draft);
        ConvertWorkers(draft);
    }

    private static void ConvertSettings(PlacementDraft draft)
    {
        var wasSet = draft.SettingsHistory
            .Any(revision => revision.Changes.Any(change => change.Name == NewVoterLimit.SettingName));
        if (!wasSet)
        {
            draft.SetCluster(draft.Identity, NewVoterLimit.WithDefault(draft, draft.Settings));
        }
    }

    private static void ConvertShards(PlacementDraft draft)
    {
        foreach (var shard in draft.AllShards.Where(shard => shard.Move is not null).ToArray())
        {
            draft.Put(shard with { Move = shard.Move! with { Cause = Level12Readers.FindCause(shard.Move!) } });
        }

        // Lower levels do not record whether a leader has reported its members since a restore.
        foreach (var shard in draft.AllShards.Where(shard => shard.WasRestoredOrImported).ToArray())
        {
            draft.Put(GroupVerification.Require(draft, shard));
        }
    }

    private static void ConvertWorkers(PlacementDraft draft)
    {
        var entries = draft.History.Entries;
        var events = entries.Where(Level12Readers.MayAffectCopies)
            .ToLookup(entry => entry.WorkerId, entry => entry.Revision);
        var confirmations = Level12Readers.FindConfirmations(draft.History)
            .ToLookup(each => each.WorkerId, each => (long?)each.Revision);

        // Any worker may have had an event just before the oldest entry.
        var oldestRevision = entries.IsEmpty ? draft.CurrentRevision : entries[0].Revision;
        foreach (var worker in draft.AllWorkers.ToArray())
        {
            draft.Put(worker with
            {
                EventRevision = events[worker.Id].LastOrDefault(oldestRevision),
                ConfirmedRevision = confirmations[worker.Id].LastOrDefault(),
            });
        }
    }
}
