using Vectron.PlacementDriver.Health.Verdicts;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>A <see cref="SummaryEntry"/>, as the web page shows it.</summary>
internal sealed record PageCause(
    PageFinding Finding, bool IsError, bool Degrades, IReadOnlyList<string> Notes, IReadOnlyList<string> Effects)
{
    /// <summary>Describes an entry.</summary>
    public static PageCause Of(SummaryEntry entry) =>
        new(PageFinding.Of(entry.Cause), entry.IsError, entry.Degrades, entry.Notes, entry.Effects);
}
