using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>The progress of all moves, as the page shows it.</summary>
/// <param name="Revision">The revision of the state that the progress was computed from.</param>
/// <param name="Moving">The number of moves in progress.</param>
/// <param name="Wanted">The number of moves that are needed but have not started.</param>
/// <param name="Remaining">The number of moves that are left, as GetProgress counts them.</param>
/// <param name="Completed">The number of completed moves of the present <see cref="MoveRun"/>.</param>
/// <param name="Sentences">A text summary of the progress, with an estimate of the remaining work.</param>
internal sealed record PageProgress(
    long Revision, int Moving, int Wanted, int Remaining, int Completed, IReadOnlyList<string> Sentences)
{
    /// <summary>Computes the progress from a state.</summary>
    public static PageProgress Of(PlacementSnapshot state, CancellationToken cancellationToken)
    {
        var progress = MoveProgress.Of(state, cancellationToken);
        var (status, sentences) = progress.Judge(state, waitReasons: null);
        return new PageProgress(
            Revision: state.Revision,
            Moving: progress.MovingShards.Length,
            Wanted: progress.PlannedCount,
            Remaining: status.Remaining,
            Completed: MoveRun.CountCompleted(state),
            Sentences: sentences);
    }
}
