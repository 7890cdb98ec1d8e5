using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports a new cluster that seems to have taken the place of a lost state.</summary>
internal sealed class LostStateChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.LostState;

    public override IEnumerable<Violation> Check(HealthContext context) =>
        FindViolation(context.Snapshot) is { } violation ? [violation] : [];

    public static Violation? FindViolation(PlacementSnapshot state)
    {
        if (FindSeverity(state, state.ClockUnixMs) is not { } severity)
        {
            return null;
        }

        var sign = state.LostStateSigns!.LastSign;

        // The cluster's own workers leave this sign too, if they call under other Raft addresses.
        if (state.LostStateSigns is { LastSign.Code: MessageCode.OldDiskSeen, LateSkipUnixMs: not null })
        {
            return DescribeRefusedDisks(state, sign, severity);
        }

        var problem = MessageCode.StateSeemsLost.With(sign).ToString();
        var recovery = RestoreRule.IsUnused(state) ? LostState.Advice : AdviseUsedCluster(state);
        if (DescribeEarlyCollections(state) is not { } early)
        {
            return new Violation(severity, problem, recovery + $". {AdviseIfNothingIsLost(sign, severity)}");
        }

        return new Violation(
            severity,
            $"{problem}. The {early} may hold foreign vectors, because the old shard ids were skipped too late",
            recovery + ". If you do not need the old ones, delete what was created too early, and create it again. "
                + AdviseIfNothingIsLost(sign, Severity.Error));
    }

    /// <summary>An error while old workers report or are refused, then a warning for a day, and then null.</summary>
    public static Severity? FindSeverity(PlacementSnapshot state, long nowUnixMs)
    {
        var isRecovering = state.IncomingBackup is not null || state.Freeze?.Import is not null;
        if (isRecovering || state.LostStateSigns is not { } signs || !signs.IsRecent(nowUnixMs))
        {
            return null;
        }

        var hasOldWorkers = signs.OldWorkerUnixMs is { } lastSeenUnixMs
            && nowUnixMs - lastSeenUnixMs < state.Settings.UnhealthyAfterMs;
        return hasOldWorkers ? Severity.Error : Severity.Warning;
    }

    private static Violation DescribeRefusedDisks(PlacementSnapshot state, CodedMessage sign, Severity severity)
    {
        const string Guide = "docs/reference/disasters.md#a-lost-state";
        var early = DescribeEarlyCollections(state);
        var readGuide = early is null ? $"read {Guide}" : $"read {Guide} before you use the {early}";
        if (severity == Severity.Error)
        {
            return new Violation(
                severity,
                "refused workers either have new Raft addresses, or belong to a state that these nodes lack: " + sign,
                "first compare the refused workers' Raft addresses with those in " + ShellCommand.Of("workers --wide")
                    + ". If these are this cluster's own workers, start them with their former addresses. "
                    + $"Otherwise, {readGuide}");
        }

        return new Violation(
            severity,
            $"workers were refused within the last day, and may belong to a state that these nodes lack: {sign}",
            "if these were this cluster's own workers under other addresses, nothing is lost, and this warning ends "
                + $"a day after the last refusal. Otherwise, {readGuide}");
    }

    // Names the collections that were created before the ids were skipped, without an article; null if there are none.
    private static string? DescribeEarlyCollections(PlacementSnapshot state)
    {
        // Only a cluster that counts its shards from 1 can have given out the lost state's ids.
        if (state.LostStateSigns!.LateSkipUnixMs is not { } skipUnixMs || LostShards.Of(state).HasDistinctIds)
        {
            return null;
        }

        var early = state.Collections.Values.Where(collection => collection.CreatedUnixMs <= skipUnixMs).ToArray();
        return early.Length switch
        {
            0 => null,
            1 => $"collection {QuotedText.Whole(early[0].Name)}",
            _ => InvariantText.Of($"{early.Length} collections that existed at {Wording.FormatTime(skipUnixMs)}"),
        };
    }

    private static string AdviseIfNothingIsLost(CodedMessage sign, Severity severity)
    {
        if (sign.Code == MessageCode.OldDiskSeen)
        {
            return "If no state was lost, the refused worker's log names the other causes";
        }

        return severity == Severity.Error
            ? "If no state was lost, stop the unknown workers, or correct their driver addresses"
            : "If you meant to start afresh, do nothing: the old shard ids are skipped, and this warning lasts a day";
    }

    // Workers crash if they run on under ids that the old state gave to others.
    private static AdviceText AdviseUsedCluster(PlacementSnapshot state)
    {
        var steps = "if you need the old collections, "
            + "stop the workers that " + ShellCommand.Of("workers") + " lists, and keep their disks. "
            + "Look for the nodes' old data directories, as on a volume that is not mounted, and start the nodes on "
            + "them. If the data is gone, empty the nodes again, and run " + ShellCommand.Template("restore FILE")
            + " with the old cluster's newest backup. " + ShellCommand.Template("backup list DIR")
            + " shows each file's cluster, and the very "
            + "newest may belong to this new one. Start those workers last";
        return state.Collections.IsEmpty
            ? steps
            : steps + $". Either way, you lose the {Plural.Of(state.Collections.Count, "collection")} created here";
    }
}
