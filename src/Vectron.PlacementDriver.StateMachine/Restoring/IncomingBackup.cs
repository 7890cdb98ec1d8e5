using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// The parts of a backup that this cluster has received so far. The parts are stored in the replicated state, so the
/// upload survives a leader change. The parts are removed when the restore is finished or abandoned.
/// </summary>
public sealed record IncomingBackup
{
    /// <summary>The id of this restore, which is the revision at which it began.</summary>
    public required ulong Id { get; init; }

    /// <summary>The operator's comment, for the history; may be empty.</summary>
    public required string Reason { get; init; }

    /// <summary>When the restore began, by the cluster clock.</summary>
    public required long SinceUnixMs { get; init; }

    /// <summary>The parts of the compressed file, in order; no part is empty.</summary>
    /// <remarks>A snapshot stores each part on a line of its own, outside this record's JSON.</remarks>
    [JsonIgnore]
    public ImmutableArray<ImmutableArray<byte>> Parts { get; init; } = [];

    /// <summary>The total size of all parts in bytes.</summary>
    [JsonIgnore]
    public long TotalBytes { get; init; }

    /// <summary>Returns a copy with the part appended.</summary>
    internal IncomingBackup WithPart(ImmutableArray<byte> part) => this with { Parts = Parts.Add(part), TotalBytes = TotalBytes + part.Length };
}
