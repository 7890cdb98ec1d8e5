using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>A plan under construction.</summary>
internal sealed class MovePlanning
{
    private readonly SortedSet<ulong> planned = [];
    private readonly SortedDictionary<ulong, bool> cutOff = [];
    private CandidatePool? pool;

    public MovePlanning(PlacementSnapshot snapshot, bool isLimited)
    {
        Snapshot = snapshot;
        Context = new PlacementContext(snapshot, isLimited);
    }

    public PlacementSnapshot Snapshot { get; }

    public PlacementContext Context { get; }

    /// <summary>The moves planned so far, most urgent first.</summary>
    public List<MoveStart> Moves { get; } = [];

    /// <summary>The workers that may get replicas; created when the first target is needed.</summary>
    public CandidatePool Pool => pool ??= new CandidatePool(Context.Eligible, Context.InFlight.ReplicasOf, Snapshot.FeatureLevel);

    /// <summary>Whether no further move may start.</summary>
    public bool IsFull => Context.IsLimited && Context.InFlight.Total >= Snapshot.Settings.MaxMoves;

    /// <summary>
    /// Whether a limit holds back a wanted move. Balancing then has to wait, because that move will change the balance.
    /// </summary>
    public bool IsHeldBack { get; private set; }

    /// <summary>Whether no further balancing move may start. Balancing leaves room for moves that are necessary.</summary>
    public bool IsFullForBalance => Context.IsLimited && Context.InFlight.Total >= (Snapshot.Settings.MaxMoves + 1) / 2;

    /// <summary>Whether a move may be planned for a shard.</summary>
    public bool IsFree(Shard shard) => !planned.Contains(shard.Id) && MoveStartRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>Whether a shard becomes free once its current or planned move is done.</summary>
    public bool IsFreeLater(Shard shard) => planned.Contains(shard.Id) || shard.IsMoving;

    public int CountLive(Shard shard) => Snapshot.CountLive(shard);

    /// <summary>Whether a silent worker is cut off only from the driver.</summary>
    public bool IsCutOff(ulong workerId)
    {
        if (!cutOff.TryGetValue(workerId, out var isCutOff))
        {
            isCutOff = MoveObstacle.FindWitness(Snapshot, workerId) != 0;
            cutOff.Add(workerId, isCutOff);
        }

        return isCutOff;
    }

    /// <summary>Plans a replica for a shard on the best worker that every decider allows.</summary>
    /// <param name="shard">A free shard.</param>
    /// <param name="kind">Why.</param>
    /// <param name="sourceId">The worker whose replica it replaces; 0 for none.</param>
    /// <param name="why">The first half of the reason.</param>
    /// <returns>Whether there is such a worker.</returns>
    public bool TryAdd(Shard shard, MoveKind kind, ulong sourceId, CodedMessage why)
    {
        if (!CopyRule.MayReplace(Snapshot, shard, kind, sourceId, target: null))
        {
            return false;
        }

        if (FindLimit(shard, sourceId))
        {
            IsHeldBack = true;
            return false;
        }

        var others = OthersOf(shard, sourceId);
        var isThrottled = false;
        if (Pool.FindBest(others, Apart.Worker, donor: null, MayTake) is not { } target)
        {
            IsHeldBack |= isThrottled;
            return false;
        }

        Add(shard, kind, sourceId, target, why);
        return true;

        bool MayTake(Candidate candidate)
        {
            var verdict = Judge(candidate.Worker, shard, kind, sourceId);
            isThrottled |= verdict == Verdict.Throttle;
            return verdict == Verdict.Yes;
        }
    }

    /// <summary>Plans to remove a replica without adding another.</summary>
    public void AddRemoval(Shard shard, MoveKind kind, ulong sourceId, CodedMessage why)
    {
        if (!CopyRule.MayReplace(Snapshot, shard, kind, sourceId, target: null))
        {
            return;
        }

        if (FindLimit(shard, sourceId))
        {
            IsHeldBack = true;
            return;
        }

        Take(shard, kind, sourceId, 0, why);
    }

    /// <summary>Plans a move to a target that was already chosen.</summary>
    public void Add(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage why) =>
        AddChosen(shard, kind, sourceId, target, MessageCode.PlanTarget.With(why, target.Id, target.Load, Pool.Count));

    /// <summary>Plans a move to a target that was already chosen, with a complete reason.</summary>
    public void AddChosen(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason)
    {
        Take(shard, kind, sourceId, target.Id, reason);
        Pool.TakeReplica(target);
        if (sourceId != 0 && Pool.Find(sourceId) is { } source)
        {
            Pool.LoseReplica(source);
        }
    }

    /// <summary>Returns the verdict of the shard deciders on an eligible worker.</summary>
    public Verdict Judge(Worker worker, Shard shard, MoveKind kind, ulong sourceId) =>
        DeciderChain.JudgeShard(new PlacementQuestion(Context, worker, shard, kind, sourceId));

    /// <summary>Whether a limit forbids a move, regardless of its target.</summary>
    public bool FindLimit(Shard shard, ulong sourceId) => Context.IsLimited
        && Context.InFlight.FindLimit(Snapshot.Settings, shard.LeaderId, sourceId) is not null;

    /// <summary>
    /// Whether two workers may exchange replicas. Each of the two moves is allowed on its own; this checks the limits
    /// for both.
    /// </summary>
    public bool HasRoomForBoth(Shard one, Shard other, Worker here, Worker there)
    {
        var (moves, settings) = (Context.InFlight, Snapshot.Settings);
        return !Context.IsLimited
            || (moves.Total + 2 <= settings.MaxMoves
                && moves.OfWorker(here.Id) + 2 <= settings.MaxMovesPerWorker
                && moves.OfWorker(there.Id) + 2 <= settings.MaxMovesPerWorker
                && moves.IntoZone(here.Location) + 2 <= settings.MaxMovesPerZone
                && moves.IntoZone(there.Location) + 2 <= settings.MaxMovesPerZone
                && (one.LeaderId != other.LeaderId || moves.OfLeader(one.LeaderId) + 2 <= settings.MaxMovesPerLeader));
    }

    /// <summary>Returns the places of the other replicas.</summary>
    public List<Candidate> OthersOf(Shard shard, ulong sourceId)
    {
        var others = new List<Candidate>(shard.Replicas.Length);
        foreach (var id in shard.Replicas)
        {
            if (id != sourceId && Pool.FindPlaceOf(Snapshot.Workers[id]) is { } other)
            {
                others.Add(other);
            }
        }

        return others;
    }

    private void Take(Shard shard, MoveKind kind, ulong sourceId, ulong targetId, CodedMessage reason)
    {
        Moves.Add(new MoveStart(shard.Id, kind, sourceId, targetId, shard.Epoch, reason.At(Snapshot.FeatureLevel)));
        planned.Add(shard.Id);
        Context.InFlight.Add(shard.LeaderId, sourceId, targetId);
    }
}
