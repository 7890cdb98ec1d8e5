namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>The last line of a snapshot, which proves that the preceding lines are complete and unchanged.</summary>
/// <param name="Lines">The number of lines before this one, including the header.</param>
/// <param name="Sha256">SHA-256 of these lines, in lower-case hex.</param>
internal sealed record SnapshotFooter(long Lines, string Sha256);
