using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Settings;

/// <summary>Records an update of the cluster's settings: what changed, when, and who changed it.</summary>
/// <param name="Revision">The cluster's revision right after the change.</param>
/// <param name="UnixMs">When the change was made, by the cluster clock.</param>
/// <param name="By">Who made the change: the caller's authenticated or self-reported name; may be empty.</param>
/// <param name="Changes">The settings that changed, in the order of <see cref="SettingCatalog"/>.</param>
public sealed record SettingsRevision(long Revision, long UnixMs, string By, ImmutableArray<SettingChange> Changes)
{
    /// <summary>Describes the update as an entry of the history.</summary>
    internal HistoryEntry ToHistoryEntry()
    {
        var changes = ImmutableArray.CreateRange(
            Changes, change => (MessageArgument)MessageCode.SettingChanged.With(change.Name, change.From, change.To));
        var message = MessageCode.SettingsChanged.With(changes);
        return new HistoryEntry(Revision, UnixMs, HistorySubject.Settings, 0, 0, "", message)
        {
            By = By.Length > 0 ? By : null,
        };
    }
}
