using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using SettingChange = Vectron.PlacementDriver.StateMachine.Settings.SettingChange;
using SettingsRevision = Vectron.PlacementDriver.StateMachine.Settings.SettingsRevision;
using Wire = Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Server.Rpc.Cluster;

/// <summary>Converts settings and their changes to protobuf messages for operators.</summary>
internal static class SettingDescription
{
    /// <summary>Describes a setting, including its value and bounds.</summary>
    public static Setting Of(SettingDefinition setting, ClusterSettings settings) => new()
    {
        Name = setting.Name,
        Value = setting.Read(settings),
        DefaultValue = setting.GetDefault(settings),
        Lowest = setting.Lowest,
        Highest = setting.Highest,
        OddOnly = setting.OddOnly,
        Unit = setting.Unit == SettingUnit.Milliseconds ? "ms" : "",
        Description = setting.Description,
    };

    /// <summary>Describes one entry of the settings history.</summary>
    public static Wire.SettingsRevision Of(SettingsRevision revision)
    {
        var message = new Wire.SettingsRevision { Revision = revision.Revision, UnixMs = revision.UnixMs, By = revision.By };
        message.Changes.AddRange(revision.Changes.Select(Of));
        return message;
    }

    /// <summary>Builds the response for a list of changes, with warnings about their effects on a state.</summary>
    public static UpdateSettingsResponse CreateUpdateResponse(
        long revision, ImmutableArray<SettingChange> changes, PlacementSnapshot before)
    {
        var response = new UpdateSettingsResponse { Revision = revision, RisksChecked = true };
        response.Warnings.AddRange(SettingWarnings.Of(changes, before));
        response.Changes.AddRange(changes.Select(Of));
        return response;
    }

    private static Wire.SettingChange Of(SettingChange change) =>
        new() { Name = change.Name, From = change.From, To = change.To };
}
