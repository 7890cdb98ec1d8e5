namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>How a <see cref="StandInWorker"/> that announces split differs from a worker with change 21.</summary>
public enum SplitDefect
{
    // The name of each value differs from those of the other defects, because a stand-in gets only the name.
    SplitsSoundly,
    ReportsNoCounts,
    CountsEveryWrite,
    CountsNoStoredKeys,
    ReplaysRefusedWrites,
    NeverFollows,
    SearchesSuccessors,
    SearchesRetiringShards,
    SkipsSealedShards,
    NeverSeals,
    AcknowledgesRefusedWrites,
    ChecksEpochFirst,
    DoesNotHoldGets,
    HoldsOnlyFirstChunk,
    HoldsOnlyForListedSeal,
    ReleasesAsUnavailable,
    NeverLiftsSeal,
    LiftsSealForOlderList,
    KeepsSealInMemory,
    IgnoresRetiring,
    CopiesOnlyNewShards,
    CopiesNoDeletes,
    CopiesNoUpdates,
    CopiesNoMetadata,
    CopiesAllKeys,
    SkipsLastPass,
    ForgetsSealedEpoch,
    CopiesAfterLastCommand,
    RefusesEarlyWrites,
    DropsSuccessorsWithOrigin,
    PanicsAtReplacedOrigin,
}
