namespace Vectron.PlacementDriver.StateMachine.Messages;

/// <summary>Messages about vector counts, and about what a split needs.</summary>
internal static partial class EnglishMessages
{
    private static (MessageCode Code, string Template)[] Splits =>
    [
        (MessageCode.CountsDiffer,
            "at the same log index, worker {1} had {2:vector} in shard {0}, and worker {3} had {4}"),
        (MessageCode.CountsDifferInShards, "vector counts show that the copies of {0:shard} differ: {1}"),

        (MessageCode.SplitRequested, "collection {0:q} will be split from {1:shard} into {2}"),
        (MessageCode.PlanRequestedSplit, "an operator wants {0} shards"),
        (MessageCode.SplitOfShardIntoMany, "split of shard {0} into {1} to {2}"),
        (MessageCode.SplitCalledOff, "the split of collection {0:q} was called off: {1}"),
        (MessageCode.SplitCancelled, "an operator cancelled it"),

        // Why a split is refused, or waits.
        (MessageCode.SplitUnderWay, "a split or merge of collection {0:q} is under way. Wait for it, or call it off"),
        (MessageCode.SplitNeedsMultiple, "collection {0:q} has {1:shard}, and {2} is no multiple of that"),
        (MessageCode.SplitNeedsFanOut, "collection {0:q} has one shard, and a default gateway would search only one of "
            + "its parts. Check that every gateway's environment has SEARCH_FANOUT_ENABLED=true. Then run "
            + "'vectron-pd settings set gateways_fan_out=1'"),
        (MessageCode.WorkersCannotSplit, "these workers do not announce both split and full_snapshots: {0}. "
            + "See change 21 in docs/appendices/optional-worker-changes.md"),
        (MessageCode.WorkersReportNoCounts,
            "these workers have not reported how many vectors their copies have, which needs change 20: {0}"),
        (MessageCode.DisksTooFullToSplit,
            "the disks of these workers cannot hold both the old and the new shards: {0}"),
        (MessageCode.MergeNeedsSameWorkers, "shards {0} and {1} are not on the same workers"),
        (MessageCode.SplitOfDamagedShard,
            "the copies of shard {0} may differ, and a split would make a loss final. See 'vectron-pd doctor'"),
        (MessageCode.SplitAwaitsScrub,
            "shard {0} needs a fresh, clean scrub first. Run {1:vectron-pd scrub NAME}, or keep a scrubber running"),
        (MessageCode.ReshapeAwaitsBackup, "no node has saved a backup that knows the new shards"),
        (MessageCode.SealedCopiesUnequal, "the copies of shard {0} have not all reported the same count and index"),
        (MessageCode.SuccessorUncounted, "the leader of shard {0} has not reported its number of vectors"),
        (MessageCode.SuccessorsDoNotAddUp, "the new shards have {0:vector}, but the old ones have {1}"),
        (MessageCode.DisksMayBeTooFullToSplit, "by an estimate, the disks of these workers cannot hold both the old "
            + "and the new shards: {0}. Give them larger disks, or add --force"),
        (MessageCode.SplitOverfillsSearchList, "the search-only worker {0} is assigned all of the cluster's {1:shard}, "
            + "and more would make its list exceed the 4 MiB that workers accept. "
            + "Delete collections, or stop the search-only workers"),
        (MessageCode.CountsOfZeroDoubted, "the workers count no vectors in shard {0}, although it had some. Unless all "
            + "were deleted since, the counts are wrong, and a split or merge would lose the vectors. Check change 20"),
        (MessageCode.SealAwaitsWorker, "worker {0} has not shown that its replicas have caught up"),
        (MessageCode.SealAwaitsRoutes, "cached routes may still name a search-only worker"),

        // What a shard needs after a split.
        (MessageCode.WorkersWithoutSplit, "without the capability 'split', which a shard needs after a split or merge"),
        (MessageCode.DeciderKnowsLog, "worker {0} knows all commands in the log of shard {1}"),
        (MessageCode.ShardNeedsSplit, "worker {0} lacks the capability 'split', "
            + "so it would skip what a split or merge has put into the log of shard {1}"),
        (MessageCode.RegistrationWithoutSplit, "worker {0} must announce the capability 'split', because shard "
            + "{1} depends on that. Start the build that has it, and drain the worker before you go back"),

        (MessageCode.ThawWouldDeleteCollections, "the workers seem to have split {0:collection} after the backup, "
            + "such as {1}. The new shards then have the only copies, and would be deleted. "
            + "Start all workers, restore a newer backup, or add --accept-loss"),
    ];
}
