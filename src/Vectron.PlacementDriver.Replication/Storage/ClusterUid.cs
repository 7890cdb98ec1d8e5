namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>The cluster's random id, stored in the data directory when the node first reads it from the log.</summary>
/// <param name="Value">The id; never empty.</param>
internal sealed record ClusterUid(string Value);
