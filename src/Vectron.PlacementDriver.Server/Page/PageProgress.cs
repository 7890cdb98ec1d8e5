using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The progress of all moves, as the page shows it.</summary>
/// <param name="Revision">The revision of the state that this is based on.</param>
/// <param name="Moving">Moves in progress.</param>
/// <param name="Wanted">Moves that are needed but have not started.</param>
/// <param name="Completed">Moves completed in the last ten minutes.</param>
/// <param name="Sentences">The progress in words, with an estimate of what is left.</param>
internal sealed record PageProgress(
    long Revision, int Moving, int Wanted, int Completed, IReadOnlyList<string> Sentences)
{
    /// <summary>Determines the progress from a state.</summary>
    public static PageProgress Of(PlacementSnapshot state)
    {
        var progress = MoveProgress.Of(state);
        return new PageProgress(
            state.Revision, progress.OnTheirWay.Length, progress.Wanted, progress.CompletedLately, progress.Describe(state));
    }
}
