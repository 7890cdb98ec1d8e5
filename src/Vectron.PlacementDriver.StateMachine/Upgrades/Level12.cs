namespace Vectron.PlacementDriver.StateMachine.Upgrades;

/// <summary>What begins at feature level 12.</summary>
internal static class Level12
{
    /// <summary>A new cluster chooses its first shard id, and skips the ids of a backup that is ahead of it.</summary>
    public const int DistinctShardIds = 12;

    /// <summary>A new <c>dot</c> collection needs workers that announce that distance.</summary>
    public const int AnnouncedDot = 12;

    /// <summary>A collection is not created with too few replicas while enough workers are only absent.</summary>
    public const int FullFirstPlacement = 12;

    /// <summary>The host of a worker's raft address is the lowest failure domain.</summary>
    public const int HostSpread = 12;

    /// <summary>A change of a collection's placement can leave the rules that it does not name as they are.</summary>
    public const int PartialRuleChanges = 12;

    /// <summary>A scrub's difference records how much of the holder's sample the lacking copy had.</summary>
    public const int DifferenceShares = 12;

    /// <summary>A follower that was cut off from its group for too long has a gap, as after a restart.</summary>
    public const int CutOffFollowers = 12;

    /// <summary>A search-only worker without <c>backfill</c> is in a route only after its copy was checked.</summary>
    public const int CheckedSearchCopies = 12;

    /// <summary>A lower replication factor waits for a scrub, whatever the workers announce.</summary>
    public const int ScrubbedSurplus = 12;

    /// <summary>The route grace outlasts the gateways' caches, and a move holds no slot during it.</summary>
    public const int LongRouteGrace = 12;

    /// <summary>A running worker's disk is not declared lost by mistake, and an emptied one cannot register.</summary>
    public const int GuardedDisks = 12;

    /// <summary>A worker can return to a shard that it has left, under a new node id.</summary>
    public const int Rejoins = 12;

    /// <summary>The cluster keeps a list of revoked names.</summary>
    public const int Revocations = 12;

    /// <summary>The history names who made each change, and records changes of members and moves by hand.</summary>
    public const int HistoryActors = 12;

    /// <summary>A change that changes nothing adds nothing to the history.</summary>
    public const int QuietRepeats = 12;

    /// <summary>New workers, rerankers and collections are refused if an answer would outgrow its clients.</summary>
    public const int AnswerLimits = 12;
}
