using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Records which files the data directory must contain, so that a lost file is detected. Otherwise a missing checkpoint
/// would look like a new log, and a missing state file would look like a node that has never voted.
/// </summary>
/// <param name="HasMembers">Whether the member list must exist. The identity and the log must always exist.</param>
/// <param name="HasSegments">
/// Whether the log is in the segment format. The first release does not know this property.
/// </param>
internal sealed record DirectoryMarker(
    bool HasMembers,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool HasSegments = false);
