namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Where no driver could keep a promise. Each says what the driver could not have known or done.</summary>
internal enum Excuse
{
    /// <summary>A copy had silently lost writes, and no scrub or count had shown that.</summary>
    UnseenLoss,

    /// <summary>No majority of right copies could be read, so no scrub or count could tell which is right.</summary>
    SharedLoss,

    /// <summary>
    /// Each worker that could serve a shard had a damaged copy of another, which a fan-out reads too.
    /// </summary>
    NoSoundWorker,

    /// <summary>A replica lagged so little that its indexes could not tell whether it needed a snapshot.</summary>
    UnclearLag,

    /// <summary>The faults themselves destroyed the last copy of a write, which ends the storm.</summary>
    LostToFaults,

    /// <summary>A move had added its voter before the fault could be noticed, so the group needed one more.</summary>
    VoterAddedBeforeFault,

    /// <summary>A move had added its target when a member in another zone died, so the spread was worse.</summary>
    TargetChosenBeforeLoss,

    /// <summary>A worker was replaced once it was down. The driver could not know that it would return.</summary>
    ReplacedAfterTimeout,

    /// <summary>The operator had asked for a repair that removes first, and so had accepted a smaller group.</summary>
    RepairRemovedFirst,

    /// <summary>The operator moved a cut-off replica by hand, and so chose a voter beside it. The storm ends.</summary>
    MovedByHand,

    /// <summary>A fault that the driver had not noticed at the seal kept it from lifting that seal in time.</summary>
    FaultUnderSeal,

    /// <summary>Clients' writes or other files filled a disk after the order, which ends the storm.</summary>
    DiskFilledByOthers,

    /// <summary>One copy filled a disk, and no count had told its size beside other files. The storm ends.</summary>
    UnknownSize,

    /// <summary>A move counted on a worker with a closed port. The driver cannot know that it stays closed.</summary>
    PortMayBeOpen,

    /// <summary>A restored backup lacked later workers or shards, or the workers restarted in its freeze.</summary>
    OutdatedBackup,

    /// <summary>A job waits for a worker that does not exist, and <c>doctor</c> has advice.</summary>
    MissingWorker,

    /// <summary>A job waits for a change that some worker lacks, and <c>doctor</c> has advice.</summary>
    MissingCapability,

    /// <summary>A job can end only with a real loss, and <c>doctor</c> has advice.</summary>
    MissingConsent,

    /// <summary>An operator confirmed a search-only copy. No scrub shows a missed write once it is deleted.</summary>
    MissedWriteWasDeleted,
}
