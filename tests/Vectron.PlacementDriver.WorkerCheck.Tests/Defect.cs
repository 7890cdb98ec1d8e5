namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>How a <see cref="StandInWorker"/> differs from a worker with all changes.</summary>
public enum Defect
{
    None,
    NeverAnnouncesData,
    SendsNoIncarnation,
    ForgetsIncarnation,
    KeepsIncarnationInRaftFolder,
    SendsFixedIncarnation,
    SendsIncarnationWhenSearchOnly,
    RunsCleanup,
    FindsNothing,
    PanicsAtNegativeK,
    ExitsAtNegativeK,
    HangsAtNegativeK,
    LacksRejoin,
    ReportsNoNodeId,
    KeepsOldIndex,
    KeepsOldVectors,
    ErasesLaterShards,
    LeadsUnderWorkerId,
    ErasesAtEveryStart,
    StartsUnderLowerId,
    ErasesMemberWithoutLog,
    ErasesSkippedShard,
}
