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

    /// <summary>A shard whose log has the commands of a split goes only to workers that know them.</summary>
    public const int SplitLogs = 14;

    /// <summary>A split or merge believes counts of 0 only if the shard is known to be empty.</summary>
    public const int DoubtedZeros = 14;

    /// <summary>A seal waits until all replicas have caught up, and is lifted after 20 s.</summary>
    public const int ShortSeals = 14;

    /// <summary>A search-only worker's copy counts only if it had time to connect before the first vector.</summary>
    public const int EmptySearchCopies = 14;

    /// <summary>A split needs room by the estimate of its disk, and in the search-only workers' list.</summary>
    public const int SplitLimits = 14;

    /// <summary>Workers and collections are in pools.</summary>
    public const int Pools = 14;

    /// <summary>The history dates an outage back, and names its place, its shards and those of a scrub.</summary>
    public const int DetailedHistory = 14;
}
