using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Pools;

/// <summary>
/// Puts workers in a pool, which begins with its first member. Their replicas of other pools' collections then break
/// a rule, and are moved.
/// </summary>
/// <remarks>
/// Rejected as a whole with <see cref="RejectionReason.NotFound"/> for an unknown id, with
/// <see cref="RejectionReason.LimitReached"/> for too many pools or members, and otherwise with
/// <see cref="RejectionReason.FailedPrecondition"/>.
/// </remarks>
/// <param name="Pool">The pool's name, which may be <see cref="PoolName.Default"/>.</param>
/// <param name="Workers">Ids or Raft addresses.</param>
/// <param name="Forced">Whether to skip <see cref="PoolGuard"/>.</param>
public sealed record SetWorkerPool(string Pool, ImmutableArray<string> Workers, bool Forced) : Command
{
    private const int MaxWorkers = 1_000;
    private const int MaxPools = 1_000;
    private const int MaxMembers = 10_000;

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() => Level14.Pools;

    /// <inheritdoc/>
    public override int EstimateBytes() => base.EstimateBytes() + Workers.Sum(worker => worker.Length + 3);

    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Workers.IsDefaultOrEmpty || Workers.Length > MaxWorkers)
        {
            return InvariantText.Of($"workers must name from 1 to {MaxWorkers} workers");
        }

        return PoolName.Validate(Pool)
            ?? Workers.Select(worker => MemberReference.Validate(worker ?? "")).OfType<string>().FirstOrDefault();
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        var pool = PoolName.ToStored(Pool);
        var references = new MemberReference(draft);
        var addresses = new SortedSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var worker in Workers)
        {
            if (references.FindRefusal(worker, isLeaving: pool is null) is { } refusal)
            {
                return refusal;
            }

            _ = addresses.Add(references.GetAddress(worker));
        }

        _ = addresses.RemoveWhere(address => draft.FindPoolAt(address) == pool);
        if (addresses.Count == 0)
        {
            return CommandOutcome.Accepted();
        }

        var members = pool is null
            ? draft.PoolMembers.RemoveRange(addresses)
            : draft.PoolMembers.SetItems(
                addresses.Select(address => KeyValuePair.Create(address, new PoolMember(address, pool))));
        if (FindExceededLimit(draft, members) is { } limit)
        {
            return CommandOutcome.Rejected(RejectionReason.LimitReached, limit);
        }

        if (!Forced && PoolGuard.FindHarmOfLeaving(draft, addresses) is { } harm)
        {
            return CommandOutcome.Rejected(RejectionReason.FailedPrecondition, harm);
        }

        foreach (var address in addresses)
        {
            Record(draft, address, references.FindWorkerAt(address));
        }

        draft.SetPoolMembers(members);
        return CommandOutcome.Accepted();
    }

    private static CodedMessage? FindExceededLimit(
        PlacementDraft draft, ImmutableSortedDictionary<string, PoolMember> members)
    {
        if (members.Count > MaxMembers)
        {
            return MessageCode.TooManyPoolMembers.With(MaxMembers);
        }

        var ofCollections = draft.AllCollections.Select(collection => collection.Placement.Pool).OfType<string>();
        var poolCount = members.Values.Select(member => member.Pool).Union(ofCollections).Count();
        return poolCount > MaxPools ? MessageCode.TooManyPools.With(MaxPools) : null;
    }

    private void Record(PlacementDraft draft, string address, Worker? worker)
    {
        var oldPool = PoolName.Of(draft.FindPoolAt(address));
        var message = worker is null
            ? MessageCode.AddressChangedPool.With(address, oldPool, Pool)
            : MessageCode.WorkerChangedPool.With(worker.Id, oldPool, Pool);
        draft.AddHistoryEntry(HistorySubject.Worker, message, worker?.Id ?? 0);
    }
}
