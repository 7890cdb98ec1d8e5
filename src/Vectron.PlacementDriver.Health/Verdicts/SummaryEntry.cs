using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Verdicts;

/// <summary>One cause in a <see cref="HealthSummary"/>.</summary>
/// <param name="Cause">The first of the entry's findings.</param>
/// <param name="IsError">Whether the cause or one of its effects is an error.</param>
/// <param name="Degrades">Whether the cause or one of its effects degrades the cluster.</param>
/// <param name="Notes">The lines after the problem: more findings of its kind, the outlook, and the next step.</param>
/// <param name="Effects">A line for each thing that follows from the cause.</param>
public sealed record SummaryEntry(
    HealthFinding Cause, bool IsError, bool Degrades, IReadOnlyList<string> Notes, IReadOnlyList<string> Effects);
