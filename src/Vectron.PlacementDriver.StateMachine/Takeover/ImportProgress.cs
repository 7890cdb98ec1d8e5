namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>
/// The progress of a multi-part import. The cluster is frozen until the last part has arrived.
/// </summary>
/// <param name="ImportId">The id shared by all parts of the import.</param>
/// <param name="Source">The name of the driver whose state is being imported. Used in messages.</param>
/// <param name="NextPart">The zero-based index of the next expected part.</param>
/// <param name="Parts">The total number of parts.</param>
public sealed record ImportProgress(string ImportId, string Source, int NextPart, int Parts);
