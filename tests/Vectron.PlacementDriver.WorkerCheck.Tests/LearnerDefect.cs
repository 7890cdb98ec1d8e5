namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>How a <see cref="StandInWorker"/> that announces learner differs from a worker with change 18.</summary>
public enum LearnerDefect
{
    Sound,

    /// <summary>Reports a learner in both fields, which is allowed.</summary>
    ReportsLearnerTwice,
    ReportsNoLearner,
    ReportsLearnerAsVoter,
    AddsLearnerAsVoter,
    AddsVoterButReportsLearner,
    StartsAsVoter,
    MarksOnlyAtStart,
    CopiesNothing,
    IsEmptyAfterRestart,
    KeepsMarkInMemory,
    NeverPromotes,
    OnlyReportsPromotion,
    DeletesMarkAtPromotion,
    StaysObserver,
    KeepsMarkOfCancelledMove,
    NeverRemovesLearner,
}
