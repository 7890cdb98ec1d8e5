using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>
/// Records which files the data directory must contain, so that a lost file is detected. Without this record, a log
/// that lost its checkpoint file would look new, and a node that lost its state file would seem never to have voted.
/// </summary>
/// <param name="HasMembers">Whether the member list must exist. The identity and the log must always exist.</param>
/// <param name="HasSegments">
/// Whether the log is in the segment format. This property did not exist in the first release.
/// </param>
internal sealed record DirectoryMarker(
    bool HasMembers,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool HasSegments = false);
