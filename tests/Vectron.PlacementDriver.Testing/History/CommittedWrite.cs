namespace Vectron.PlacementDriver.Testing.History;

/// <summary>The outcome of one write according to the committed log.</summary>
/// <param name="Position">The write's position among all writes in the log.</param>
/// <param name="Index">The index of its log entry; null if the entry was compacted into a snapshot.</param>
/// <param name="Outcome">
/// Ok if the write succeeded or got an expected answer such as "already exists"; Failed if it was refused for any other
/// reason.
/// </param>
/// <param name="Response">The response, or null if the log does not contain it.</param>
public sealed record CommittedWrite(long Position, long? Index, Outcome Outcome, string? Response);
