using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Runtime.CompilerServices;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary>The copies that <c>repair</c> looks at.</summary>
/// <param name="Collection">The collection; null for any.</param>
/// <param name="ShardId">The only shard; null for any.</param>
/// <param name="WorkerId">The only worker whose copies may be given up; null to go by the findings.</param>
internal sealed record RepairScope(string? Collection, ulong? ShardId, ulong? WorkerId)
{
    public static Argument<string?> CollectionArgument { get; } = new("collection")
    {
        Description = "The collection",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Option<bool> AllOption { get; } = new("--all") { Description = "Repair all collections" };

    public static Option<ulong?> ShardOption { get; } = new("--shard")
    {
        Description = "Repair only this shard",
        HelpName = "id",
    };

    public static Option<string?> WorkerOption { get; } = WorkerReference.CreateOption<string?>(
        "--worker", "Give up only this worker's damaged copies, also where the vote does not decide");

    public static Option<bool> AcceptLossOption { get; } = new("--accept-loss")
    {
        Description = "Also give up copies that may hold writes which the others have lost. With --worker, that "
            + "counts even if no repair is possible, so that a drain or a replacement can go on",
    };

    /// <summary>Reads the scope from the command line.</summary>
    /// <exception cref="UsageException">It names nothing, or too much.</exception>
    public static RepairScope Read(Session session)
    {
        var (collection, shardId) = (session.Get(CollectionArgument), session.Get(ShardOption));
        var namesPart = collection is not null || shardId is not null;
        if (namesPart == session.Get(AllOption))
        {
            var request = $"name a collection or a {ShardOption.Name}, or add {AllOption.Name}";
            throw new UsageException(namesPart ? $"{request}, not both" : request);
        }

        if (session.Get(WorkerOption) is not { } worker)
        {
            return new RepairScope(collection, shardId, WorkerId: null);
        }

        return ulong.TryParse(worker, NumberStyles.None, CultureInfo.InvariantCulture, out var workerId)
            ? new RepairScope(collection, shardId, workerId)
            : throw new UsageException($"{WorkerOption.Name} is '{worker}', must be a worker's id, address or host");
    }

    /// <summary>Scrubs the shards, and plans their repairs.</summary>
    /// <exception cref="RefusedException">The scrub stopped early.</exception>
    public async Task<(RepairPlan Plan, int ShardCount)> ScrubAndPlanAsync(
        Session session, ScrubOptions options, CancellationToken cancellationToken)
    {
        var scrubber = new Scrubber(session.Client, options, TimeProvider.System);
        var order = new RepairOrder(WorkerId, session.Get(AcceptLossOption));
        var repairs = new List<PlannedRepair>();
        var shardCount = 0;
        await foreach (var listed in ListAsync(session, cancellationToken))
        {
            ImmutableArray<ShardCopies> shards = [.. listed.Select(RepairPlan.WithReplicasOnly).Where(HasWorker)];
            var scrub = await scrubber.RunWithProgressAsync(shards, cancellationToken);
            if (scrub.StopReason is { } reason)
            {
                throw new RefusedException($"nothing is repaired, because the scrub has stopped: {reason}");
            }

            // The driver checks each request against what it has on record, so the others can still go on.
            if ((scrub.MarkFailure ?? scrub.RecordFailure) is { } failure)
            {
                CommandOutput.WriteError($"warning: the driver could not record all of this scrub: {failure}");
            }

            var plan = await RepairPlan.CreateAsync(session.Admin, shards, scrub, order, cancellationToken);
            repairs.AddRange(plan.Repairs);
            shardCount += scrub.Shards;
        }

        if (WorkerId is not null && shardCount == 0)
        {
            throw new NotFoundException($"worker {WorkerId} holds no replica of these shards");
        }

        return (new RepairPlan([.. repairs.OrderBy(repair => repair.ShardId)]), shardCount);
    }

    private bool HasWorker(ShardCopies shard) =>
        WorkerId is null || shard.Copies.Any(copy => copy.WorkerId == WorkerId);

    private async IAsyncEnumerable<ImmutableArray<ShardCopies>> ListAsync(
        Session session, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (ShardId is not { } shardId)
        {
            await foreach (var batch in ScrubQueue.ReadAsync(session.Client, Collection, cancellationToken))
            {
                yield return batch;
            }

            yield break;
        }

        var shards = await CopyListing.ReadListedAsync(session.Admin, [shardId], cancellationToken);
        if (shards is not [var shard] || (Collection is not null && shard.Collection != Collection))
        {
            var place = Collection is null ? "" : $" in collection '{Collection}'";
            throw new NotFoundException($"shard {shardId} not found{place}");
        }

        yield return shards;
    }
}
