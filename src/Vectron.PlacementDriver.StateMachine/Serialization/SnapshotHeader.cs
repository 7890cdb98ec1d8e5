namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>The first line of a snapshot. Its version is the feature level of the state.</summary>
internal sealed record SnapshotHeader(int Version, string Format)
{
    /// <summary>Distinguishes a snapshot from other files with JSON lines.</summary>
    public const string FormatName = "vectron placement driver snapshot";
}
