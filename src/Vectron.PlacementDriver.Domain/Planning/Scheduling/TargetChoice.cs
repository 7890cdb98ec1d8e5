using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Chooses the target of one move that fixes a violation. In order of importance, the target should:
/// <list type="number">
/// <item>have the fewest <em>neighbours</em>, which are the shard's other replicas in its zone or rack. The zone counts
/// first, so (InZone: 1, InRack: 1) is fewer than (InZone: 2, InRack: 0);</item>
/// <item>be <em>reliable</em>: it has no recent failed start, it is not <em>slow</em> (no stalled move waits for it),
/// and it has not just changed its location or size;</item>
/// <item>be <em>free</em> to start a move. If it has reached a limit on concurrent moves, it is <em>busy</em>;</item>
/// <item>be furthest below its share of the collection.</item>
/// </list>
/// </summary>
/// <param name="planning">The plan.</param>
/// <param name="shard">The shard.</param>
/// <param name="kind">The kind of move.</param>
/// <param name="sourceId">The worker whose replica is replaced; 0 for none.</param>
/// <param name="neighbourLimit">The target must have fewer neighbours than this; null for no limit.</param>
internal sealed partial class TargetChoice(
    MovePlanning planning, Shard shard, MoveKind kind, ulong sourceId, (int InZone, int InRack)? neighbourLimit)
{
    private readonly PlacementSnapshot snapshot = planning.Snapshot;

    public MoveSearchResult Choose() =>
        snapshot.FeatureLevel >= FeatureLevels.RepairsFirst ? ChooseBySpread() : ChooseFirstFree();

    private MoveSearchResult ChooseBySpread()
    {
        // 1. Find a worker with the fewest neighbours. Steps 2 to 4 choose among the workers with equally few.
        if (FindBestSpread() is not { } bestSpread)
        {
            return MoveSearchResult.None;
        }

        var neighbours = CountNeighbours(bestSpread);

        // 2. Prefer a reliable worker. If there is one, steps 3 and 4 accept only reliable workers.
        var preferred = PreferReliable(bestSpread, neighbours);
        var needsReliable = IsReliable(preferred);
        bool IsAcceptable(Candidate other) => IsFreeAndAsGood(other, neighbours, needsReliable);

        // 3. Find a free worker.
        var free = IsFree(preferred) ? preferred : Find(IsAcceptable, GetSeparationToMatch(neighbours));
        if (free is null)
        {
            return WaitOrAcceptWorseSpread(busyTarget: preferred);
        }

        // 4. Prefer the worker furthest below its share, and then the one with the fewest replicas for its size.
        var target = planning.SpreadsCollections ? PreferLowestExcess(free, needsReliable, IsAcceptable) : free;
        return MoveSearchResult.Found(shard, target);
    }

    private Candidate PreferReliable(Candidate target, (int InZone, int InRack) neighbours) =>
        IsReliable(target) ? target : FindReliable(neighbours) ?? target;

    private Candidate? FindReliable((int InZone, int InRack) neighbours) => Find(
        other => IsReliable(other) && HasAtMostNeighbours(other, neighbours) && IsAllowed(other),
        GetSeparationToMatch(neighbours));

    private bool IsFreeAndAsGood(Candidate candidate, (int InZone, int InRack) neighbours, bool needsReliable)
    {
        // Skip a busy worker early, before IsFree asks all the deciders.
        if (planning.IsAtMoveLimit(shard, kind, sourceId, candidate.Worker))
        {
            return false;
        }

        if (needsReliable && !IsReliable(candidate))
        {
            return false;
        }

        return HasAtMostNeighbours(candidate, neighbours) && IsFree(candidate);
    }

    // If all targets with the best spread are busy, the move normally waits. But a shard that lacks a replica does not
    // wait for a slow worker, because a missing replica is worse than a crowded zone.
    private MoveSearchResult WaitOrAcceptWorseSpread(Candidate busyTarget)
    {
        var isReplicaMissing = kind is MoveKind.Repair or MoveKind.FillUp;
        var acceptsWorseSpread = isReplicaMissing && planning.Context.InFlight.IsSlowTarget(busyTarget.Id);
        if (acceptsWorseSpread && Find(other => IsReliable(other) && IsFree(other)) is { } target)
        {
            return MoveSearchResult.Found(shard, target);
        }

        return MoveSearchResult.Throttled;
    }

    private Candidate PreferLowestExcess(Candidate target, bool needsReliable, Func<Candidate, bool> isAcceptable)
    {
        // With equal capacities, a reliable worker that holds nothing of the collection needs no further search.
        var spread = planning.Health.GetSpread(shard.Collection);
        if (needsReliable && spread.GetCount(target.Id) == 0 && planning.GetPool(shard).HasUniformCapacity)
        {
            return target;
        }

        (int Excess, UInt128 Load) GetRank(Candidate other) => (spread.GetExcess(other.Id), other.RelativeLoad);

        return planning.Targets.Improve(shard, sourceId, target, GetRank, isAcceptable);
    }

    private bool IsReliable(Candidate candidate) => !FailedStartDecider.ShouldAvoid(snapshot, candidate.Worker)
        && !planning.Context.InFlight.IsSlowTarget(candidate.Id)
        && !HasJustChanged(snapshot, candidate.Worker);
}
