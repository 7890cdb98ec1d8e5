namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 14.</summary>
internal static class Level14
{
    /// <summary>A damaged copy that is disputed leaves only with an accepted loss, or with its disk.</summary>
    public const int KeptDisputes = 14;

    /// <summary>A copy whose vector count differs from that of a majority is outvoted, like a marked one.</summary>
    public const int OutlyingCounts = 14;

    /// <summary>A copy that was cut off for longer than any short log gets a gap, even without a majority.</summary>
    public const int CertainGaps = 14;

    /// <summary>A draining worker counts as down no sooner than any other.</summary>
    public const int PatientDrains = 14;

    /// <summary>A repair takes its copy's slot before its removal, and a stopped group keeps its addition's.</summary>
    public const int HeldSlots = 14;

    /// <summary>No voter is added beside a replica that is outside its group. A move removes that one first.</summary>
    public const int AbsentSources = 14;

    /// <summary>Only a dead source leaves its group without the route grace. A freeze restarts it.</summary>
    public const int FullRouteGrace = 14;

    /// <summary>A suspect worker is no preferred leader.</summary>
    public const int WithdrawnPreferences = 14;

    /// <summary>A move that cannot end is rolled back at once, and a blameless target gets no cooldown.</summary>
    public const int PromptRollBacks = 14;

    /// <summary>A copy's disk is estimated from its vectors, and counts until its target can show it.</summary>
    public const int DiskEstimates = 14;

    /// <summary>The constant disk size of Vectron's workers says nothing about their shares.</summary>
    public const int ClaimedDisks = 14;
}
