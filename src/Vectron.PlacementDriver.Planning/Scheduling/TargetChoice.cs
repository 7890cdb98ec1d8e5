using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Chooses the target of one move that fixes a violation. In order of importance, the target should:
/// <list type="number">
/// <item>have the fewest <see cref="Neighbours"/>;</item>
/// <item>be <em>reliable</em>: it has no recent failed start, it is not <em>slow</em> (no stalled move waits for it),
/// and it has not just changed its location or size;</item>
/// <item>be <em>free</em> to start a move. If it has reached a limit on concurrent moves, it is <em>busy</em>;</item>
/// <item>be furthest below its share of the collection.</item>
/// </list>
/// </summary>
/// <remarks>The other parts of this class are <c>Neighbours</c> and <c>Search</c>.</remarks>
/// <param name="planning">The plan.</param>
/// <param name="shard">The shard.</param>
/// <param name="kind">The kind of move.</param>
/// <param name="sourceId">The worker whose replica is replaced; 0 for none.</param>
/// <param name="neighbourLimit">The target must have fewer neighbours than this; null for no limit.</param>
internal sealed partial class TargetChoice(
    MovePlanning planning, Shard shard, MoveKind kind, ulong sourceId, Neighbours? neighbourLimit)
{
    private readonly PlacementSnapshot snapshot = planning.Snapshot;

    // What the steps so far have achieved. A later step keeps it, unless that step says otherwise.
    private readonly record struct Standard(Neighbours MaxNeighbours, bool MustBeReliable);

    public MoveSearchResult Choose()
    {
        // 1. Fewest neighbours.
        if (FindWithFewestNeighbours() is not { } target)
        {
            return MoveSearchResult.None;
        }

        // 2. Reliable, if such a worker has equally few neighbours.
        var neighbours = CountSettledNeighbours(target);
        if (!IsReliable(target))
        {
            target = FindAllowed(new Standard(neighbours, MustBeReliable: true)) ?? target;
        }

        // 3. Free.
        var standard = new Standard(neighbours, MustBeReliable: IsReliable(target));
        if (!IsFree(target))
        {
            if (FindFree(standard) is not { } free)
            {
                return WaitOrAcceptMoreNeighbours(busyTarget: target);
            }

            target = free;
        }

        // 4. Furthest below its share.
        if (planning.SpreadsCollections)
        {
            target = FindFurthestBelowShare(target, standard);
        }

        return MoveSearchResult.Found(shard, target);
    }

    private bool IsReliable(Candidate candidate) => !FailedStartDecider.ShouldAvoid(snapshot, candidate.Worker)
        && !planning.Context.InFlight.Slots.IsSlowTarget(candidate.Id)
        && !HasJustChanged(snapshot, candidate.Worker);

    private Candidate? FindAllowed(Standard standard) =>
        FindWithAtMost(standard.MaxNeighbours, other => Meets(other, standard) && IsAllowed(other));

    private Candidate? FindFree(Standard standard) =>
        FindWithAtMost(standard.MaxNeighbours, other => IsFreeAndMeets(other, standard));

    // The move normally waits for the busy target. But a shard that lacks a replica does not wait for a slow worker,
    // because a missing replica is worse than a crowded zone.
    private MoveSearchResult WaitOrAcceptMoreNeighbours(Candidate busyTarget)
    {
        var isReplicaMissing = kind is MoveKind.Repair or MoveKind.FillUp;
        var acceptsMoreNeighbours = isReplicaMissing && planning.Context.InFlight.Slots.IsSlowTarget(busyTarget.Id);
        if (acceptsMoreNeighbours && Find(other => IsReliable(other) && IsFree(other)) is { } target)
        {
            return MoveSearchResult.Found(shard, target);
        }

        return MoveSearchResult.Throttled;
    }

    private Candidate FindFurthestBelowShare(Candidate target, Standard standard)
    {
        // With equal capacities, a reliable worker that holds nothing of the collection needs no further search.
        var spread = planning.Health.GetSpread(shard.Collection);
        if (standard.MustBeReliable && spread.GetCount(target.Id) == 0 && planning.GetPool(shard).HasUniformCapacity)
        {
            return target;
        }

        return planning.Targets.FindBestRanked(
            shard,
            sourceId,
            target,
            getRank: other => (spread.GetExcess(other.Id), other.RelativeLoad),
            isAcceptable: other => IsFreeAndMeets(other, standard));
    }

    // The first test only saves work: it skips a busy worker before IsFree asks all the deciders.
    private bool IsFreeAndMeets(Candidate candidate, Standard standard) =>
        !planning.IsAtAnyMoveLimit(shard, kind, sourceId, candidate.Worker)
        && Meets(candidate, standard)
        && IsFree(candidate);

    private bool Meets(Candidate candidate, Standard standard)
    {
        if (standard.MustBeReliable && !IsReliable(candidate))
        {
            return false;
        }

        return HasAtMostNeighbours(candidate, standard.MaxNeighbours);
    }
}
