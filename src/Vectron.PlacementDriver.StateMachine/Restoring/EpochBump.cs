using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Restoring;

/// <summary>
/// Prepares a backup's state for a restore: raises every counter and epoch, and forgets what may no longer be true.
/// </summary>
/// <remarks>
/// The new values exceed any that the cluster may have reached since the backup was taken. This way no id is assigned
/// twice, and new assignments do not look stale.
/// </remarks>
internal static class EpochBump
{
    /// <summary>The amount by which each counter and epoch is raised.</summary>
    public const ulong Increment = 1 << 20;

    // Worker and shard ids must fit in 32 bits.
    private const ulong MaxId = uint.MaxValue;
    private const ulong MaxCounterValue = long.MaxValue;

    /// <summary>
    /// Returns the prepared state. If a counter or epoch would overflow, returns a message that names it instead.
    /// </summary>
    /// <param name="backup">The backup's state.</param>
    /// <param name="revision">
    /// The current revision of the target cluster. The new revision will also exceed this value.
    /// </param>
    public static (PlacementSnapshot? State, CodedMessage? Overflow) Apply(PlacementSnapshot backup, long revision)
    {
        var overflow = FindOverflow(MessageCode.NextWorkerIdName.With(), backup.NextWorkerId, MaxId)
            ?? FindOverflow(MessageCode.NextShardIdName.With(), backup.NextShardId, MaxId)
            ?? FindOverflow(MessageCode.NextRerankerIdName.With(), backup.NextRerankerId, MaxCounterValue)
            ?? FindOverflow(MessageCode.AssignmentsEpochName.With(), backup.AssignmentsEpoch, MaxCounterValue)
            ?? FindOverflow(MessageCode.RevisionName.With(), (ulong)Math.Max(0, backup.Revision), MaxCounterValue)
            ?? FindShardEpochOverflow(backup);
        if (overflow is not null)
        {
            return (State: null, overflow);
        }

        var prepared = RaiseCounters(backup, revision) with
        {
            Shards = backup.Shards.SetItems(backup.Shards.Select(PrepareShard)),

            // The backup may have been taken during another restore.
            IncomingBackup = null,
        };
        return (prepared, Overflow: null);
    }

    /// <summary>Returns an error message if a counter is too high to be raised; otherwise null.</summary>
    public static CodedMessage? FindOverflow(
        CodedMessage counterName, ulong value, ulong maxValue, ulong margin = Increment)
    {
        var canBeRaised = value <= maxValue - margin;
        return canBeRaised ? null : MessageCode.CounterUsedUp.With(counterName, value, margin, maxValue);
    }

    private static CodedMessage? FindShardEpochOverflow(PlacementSnapshot backup)
    {
        foreach (var shard in backup.Shards.Values)
        {
            var counterName = MessageCode.EpochOfShardName.With(shard.Id);
            if (FindOverflow(counterName, shard.Epoch, MaxCounterValue) is { } overflow)
            {
                return overflow;
            }
        }

        return null;
    }

    private static PlacementSnapshot RaiseCounters(PlacementSnapshot backup, long revision) => backup with
    {
        Revision = Math.Max(revision, backup.Revision) + (long)Increment,
        NextWorkerId = backup.NextWorkerId + Increment,
        NextShardId = backup.NextShardId + Increment,
        NextRerankerId = backup.NextRerankerId + Increment,
        AssignmentsEpoch = backup.AssignmentsEpoch + Increment,
        SkippedShardIds = IdRange.Add(backup.SkippedShardIds, backup.NextShardId, backup.NextShardId + Increment),
    };

    private static KeyValuePair<ulong, Shard> PrepareShard(KeyValuePair<ulong, Shard> entry) =>
        KeyValuePair.Create(entry.Key, ForgetObservations(RaiseEpoch(entry.Value)));

    private static Shard RaiseEpoch(Shard shard) => shard with
    {
        Epoch = shard.Epoch + Increment,

        // Drop the older membership that gateways get during a move, so that they get the raised epoch.
        Published = null,
    };

    private static Shard ForgetObservations(Shard shard) => shard with
    {
        // Forget the members and epochs that workers reported during an earlier freeze.
        Reported = null,
        ReportedEpochs = null,

        // Workers may have restarted since the backup. A restart empties the copies on search-only workers, and makes
        // a scrub's comparison outdated. Revision 0 means that no scrub has compared the copies.
        SearchCopies = null,
        Scrub = shard.Scrub is { } scrub ? scrub with { ComparedRevision = 0 } : null,

        // Forget the terms for removing surplus replicas, including an operator's waiver of the scrub.
        Surplus = null,
    };
}
