using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Something that an operator, a client or a worker's restart has changed.</summary>
/// <param name="UnixMs">When it happened, by the cluster's clock.</param>
/// <param name="Kind">The kind of change, for use in scripts.</param>
/// <param name="Text">What happened.</param>
internal sealed record RecentChange(long UnixMs, string Kind, string Text)
{
    /// <summary>The worker that it concerns; 0 for none.</summary>
    public ulong WorkerId { get; init; }

    /// <summary>The collection that it concerns; empty for none.</summary>
    public string Collection { get; init; } = "";

    /// <summary>Who made the change; empty for a worker's restart, and if it was not recorded.</summary>
    public string By { get; init; } = "";

    /// <summary>Orders changes that have the same time.</summary>
    public long Revision { get; init; }

    /// <summary>What tells it from other changes of its kind, such as "worker 2".</summary>
    [JsonIgnore]
    public string Subject { get; init; } = "";

    /// <summary>Converts an entry of the history.</summary>
    public static RecentChange Of(HistoryEntry entry) => new(entry.UnixMs, entry.ChangeKind, entry.Text)
    {
        WorkerId = entry.WorkerId,
        Collection = entry.Collection,
        By = entry.By,
        Revision = entry.Revision,
        Subject = entry switch
        {
            { WorkerId: not 0 } => $"worker {entry.WorkerId}",
            { ShardId: not 0 } => $"shard {entry.ShardId}",
            { Collection.Length: > 0 } => $"'{entry.Collection}'",
            _ => entry.Text,
        },
    };

    /// <summary>Converts the change of one setting.</summary>
    public static RecentChange Of(SettingsRevision revision, SettingChange change)
    {
        var (from, to) = (Display.Format(change.From), Display.Format(change.To));
        return new(revision.UnixMs, "setting-changed", $"{change.Name} was changed from {from} to {to}")
        {
            By = revision.By,
            Revision = revision.Revision,
            Subject = $"{change.Name}={to}",
        };
    }
}
