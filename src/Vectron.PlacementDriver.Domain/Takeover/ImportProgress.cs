namespace Vectron.PlacementDriver.Domain.Takeover;

/// <summary>
/// The progress of a multi-part import. The cluster is frozen until the last part has arrived.
/// </summary>
/// <param name="ImportId">The import that these parts belong to.</param>
/// <param name="Source">The name of the other driver, for messages.</param>
/// <param name="NextPart">The number of the next expected part.</param>
/// <param name="Parts">The total number of parts.</param>
public sealed record ImportProgress(string ImportId, string Source, int NextPart, int Parts);
