using System.Collections.Immutable;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Warns before the state reaches a limit. The nodes' memory is not part of the state, so the server adds that limit.
/// </summary>
internal sealed class LimitChecker : ClusterChecker
{
    public override CheckDefinition Definition => Checks.Limits;

    /// <summary>Measures the use of each limit.</summary>
    public static ImmutableArray<LimitUse> Measure(HealthContext context)
    {
        var state = context.Snapshot;
        var settings = state.Settings;

        // Rerankers have the same limit as workers, but are counted separately.
        var registered = state.Rerankers.Count > state.Workers.Count
            ? MeasureSetting("max_workers", settings.MaxWorkers, state.Rerankers.Count, "reranker", "stop unused ones")
            : MeasureSetting("max_workers", settings.MaxWorkers, state.Workers.Count, "worker", "remove unused ones");
        return
        [
            registered,
            MeasureSetting(
                "max_collections", settings.MaxCollections, state.Collections.Count, "collection", "delete some"),
            MeasureSetting(
                "max_shards", settings.MaxShards, state.Shards.Count, "shard",
                "delete collections and lower shards_per_collection for new ones", settings.ShardsPerCollection),
            MeasureLists(context),
            MeasureLongestAnswer(state.ListSizes),
            MeasureRevocations(state),
        ];
    }

    public override IEnumerable<Violation> Check(HealthContext context) =>
        context.Limits.Select(limit => limit.Warning).OfType<Violation>();

    private static LimitUse MeasureSetting(string name, int limit, int count, string noun, string cure, int step = 1)
    {
        var use = new LimitUse(name, (double)count / limit);
        if (!IsNear(count, limit, step))
        {
            return use;
        }

        var consequence = count + step > limit ? "no more fit" : "any beyond that limit will be refused";
        var problem = InvariantText.Of(
            $"the cluster has {Plural.Of(count, noun)}, {FormatShare(use)} of {name}={limit}; {consequence}");
        var advice = "raise the limit with " + ShellCommand.Template($"settings set {name}=N") + $", or {cure}";
        return use with { Warning = new Violation(Severity.Warning, problem, advice) };
    }

    private static LimitUse MeasureLists(HealthContext context)
    {
        const string ListLimitName = "assignment_list";
        var state = context.Snapshot;
        var (worker, bytes) = context.LongestList;
        var use = new LimitUse(ListLimitName, (double)bytes / AssignmentListSize.MaxBytes);
        if (worker is null || bytes == 0)
        {
            return use;
        }

        var entryCount = worker.IsSearchOnly ? state.Shards.Count : worker.Shards.Count;
        var step = bytes / entryCount * CountEntriesOfNewCollection(context, worker);
        if (!IsNear(bytes, AssignmentListSize.MaxBytes, step))
        {
            return use;
        }

        var problem = InvariantText.Of($"the assignment list of worker {worker.Id} has {entryCount} shards, ")
            + $"and takes {FormatShare(use)} of the 4 MiB that its client accepts; "
            + "collections that would exceed that limit are refused";
        const string FewerShards = "delete collections and lower shards_per_collection for new ones";
        var advice = worker.IsSearchOnly
            ? (AdviceText)FewerShards
            : $"{FewerShards}. " + ExplainNewWorkers(context, worker);
        var warning = new Violation(Severity.Warning, problem, advice) { WorkerIds = [worker.Id] };
        return use with { Warning = warning };
    }

    private static LimitUse MeasureLongestAnswer(ListSizes sizes)
    {
        (long Bytes, string Entries, string Cure)[] answers =
        [
            (sizes.WorkerBytes, "workers", "remove unused workers, and give new ones shorter addresses"),
            (sizes.RerankerBytes, "rerankers", "stop unused rerankers, and give new ones shorter addresses"),
            (sizes.CollectionBytes, "collections", "delete collections, and give new ones shorter names"),
        ];
        var (bytes, entries, cure) = answers.MaxBy(answer => answer.Bytes);
        var use = new LimitUse("list_answer", (double)bytes / AnswerLimit.GrowthBytes);
        if (!IsNear(bytes, AnswerLimit.GrowthBytes, step: 1))
        {
            return use;
        }

        var problem = $"the list of {entries} takes {FormatShare(use)} of the 4 MiB that clients accept; "
            + "Vectron's programs cannot read a longer one";
        return use with { Warning = new Violation(Severity.Warning, problem, cure) };
    }

    private static LimitUse MeasureRevocations(PlacementSnapshot state)
    {
        var count = state.Revocations?.Length ?? 0;
        var limit = RevocationList.MaxNames;
        var use = new LimitUse("revoked_names", (double)count / limit);
        if (!IsNear(count, limit, step: 1))
        {
            return use;
        }

        var problem = InvariantText.Of($"the cluster has {count} revoked names, {FormatShare(use)} of its limit ")
            + InvariantText.Of($"of {limit}; beyond it, no leaked key can be revoked");
        const string Advice = "keep the rest for leaks: give workers short-lived certificates, and let those expire";
        return use with { Warning = new Violation(Severity.Warning, problem, Advice) };
    }

    // Every worker gets its share of a new collection, so one full list refuses it, however empty the others are.
    private static AdviceText ExplainNewWorkers(HealthContext context, Worker worker) =>
        "New workers alone do not help. To grow, "
        + context.Advice.PrependRemedyIfUnmovable(
            worker.Shards, "add workers and run " + ShellCommand.Of("rebalance"));

    private static long CountEntriesOfNewCollection(HealthContext context, Worker worker)
    {
        var settings = context.Snapshot.Settings;
        var workerCount = Math.Max(context.GetPool(name: null).HealthyCount, settings.ReplicationFactor);
        return worker.IsSearchOnly
            ? settings.ShardsPerCollection
            : settings.ShardsPerCollection * settings.ReplicationFactor / workerCount;
    }

    // Refusals begin as soon as the next step, such as a collection's shards, no longer fits.
    private static bool IsNear(long used, long limit, long step) =>
        used >= (limit - step + 1) * LimitUse.WarningShare;

    private static string FormatShare(LimitUse use) => InvariantText.Of($"{(long)((decimal)use.Share * 100)} %");
}
