using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// The facts that prove that a replica holds all vectors of its shard. Proof is needed because many workers write
/// snapshots without vectors. Once a Raft group has compacted its log, a new member receives a snapshot instead of the
/// log. It may then be empty, although it reports the right index and can become leader.
/// </summary>
/// <remarks>
/// An initial member is proven from the start. Any other replica is proven by one of these facts:
/// <list type="bullet">
/// <item>It was filled by proven leaders, and they and its worker have <see cref="WorkerCapability.FullSnapshots"/>.</item>
/// <item>It holds as many vectors as a proven replica at the same log index.</item>
/// <item>Its shard was still unwritten after it had joined.</item>
/// <item>An operator has confirmed it.</item>
/// </list>
/// A replica loses its proof if the shard is written while it is away. <see cref="CopyGuess"/> has the weaker evidence
/// that is good enough for routes.
/// </remarks>
internal static class CopyProof
{
    /// <summary>Whether replicas have to be proven at all.</summary>
    public static bool IsRequired(IPlacementState state) =>
        state.FeatureLevel >= FeatureLevels.CompleteCopies && !state.Settings.TrustsReplicas;

    /// <summary>Records what is known about a replica that has caught up. Returns the updated shard.</summary>
    public static Shard Evaluate(in Replica replica)
    {
        var (state, shard) = (replica.State, replica.Shard);
        if (!IsRequired(state) || replica.HasProof || replica.Worker is null)
        {
            return shard;
        }

        return state.FeatureLevel >= FeatureLevels.ProvenRemovals && (WasSentAllVectors(replica) || HasEqualVectorCount(replica))
            ? shard.WithProof(state, replica.WorkerId) with { CopyFailedUnixMs = null }
            : !replica.IsRecordedAsComplete && CopyGuess.IsProbablyComplete(replica)
            ? shard.WithGuess(state, replica.WorkerId, isComplete: true) with { CopyFailedUnixMs = null }
            : shard;
    }

    /// <summary>
    /// Proves the replicas that have joined a shard, if the witness has just reported that it is still unwritten.
    /// Returns the updated shard.
    /// </summary>
    public static Shard ProveIfUnwritten(in Replica witness)
    {
        var (state, shard) = (witness.State, witness.Shard);
        if (state.FeatureLevel < FeatureLevels.ProvenRemovals || !IsRequired(state) || AreAllProven(state, shard)
            || !CanWitnessWrites(witness) || GetHighestAppliedIndex(state, shard) != 0)
        {
            return shard;
        }

        foreach (var replica in state.GetReplicas(witness.Shard))
        {
            // A replica that names a leader is in contact with its group.
            var hasJoined = replica.LeaderView != 0 && !(replica.IsCatchingUp && shard.Move!.Phase == MovePhase.Adding);
            shard = hasJoined && replica is { HasProof: false, IsLive: true } ? shard.WithProof(state, replica.WorkerId) : shard;
        }

        return shard;
    }

    /// <summary>
    /// Revokes a replica's proof if its shard was written while it was away. Elections compact the log too, and no
    /// heartbeat shows them, so even one missed write may have been replaced by a snapshot. Returns the updated shard.
    /// </summary>
    /// <param name="before">The replica as its worker was before the heartbeat. The state already contains the heartbeat.</param>
    public static Shard RevokeIfWritesWereMissed(in Replica before) =>
        before.State.FeatureLevel >= FeatureLevels.ProvenRemovals
        && WasAway(before)
        && before is { HasProof: true, Shard.Retiring: false }
        && GetHighestAppliedIndex(before.State, before.Shard) > before.HighestAppliedIndex
        && !ReceivesFullSnapshots(before, IsProvenSender)
            ? before.Shard.WithGuess(before.State, before.WorkerId, isComplete: true)
            : before.Shard;

    /// <summary>Whether the leader of a group sends all vectors to new members.</summary>
    public static bool CanSendAllVectors(IPlacementState state, Shard shard, ulong leaderId) =>
        state.GetReplica(shard, leaderId) is { Worker.HasFullSnapshots: true, HasProof: true, IsDiskLost: false, IsMarked: false };

    /// <summary>
    /// Whether any snapshot that a replica may have received had all vectors. The sender is normally the leader. If the
    /// replica is now the leader itself, any other replica may have been the sender.
    /// </summary>
    public static bool ReceivesFullSnapshots(in Replica receiver, Func<Replica, bool> hasAllVectors)
    {
        var leaderId = receiver.Shard.LeaderId;
        foreach (var replica in receiver.State.GetReplicas(receiver.Shard))
        {
            var mayBeSender = replica.WorkerId != receiver.WorkerId && (replica.WorkerId == leaderId || receiver.WorkerId == leaderId);
            if (replica.Worker is not { HasFullSnapshots: true } || (mayBeSender && (replica.IsMarked || !hasAllVectors(replica))))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The highest applied index that a replica of a shard has reported; 0 when none has.</summary>
    public static ulong GetHighestAppliedIndex(IPlacementState state, Shard shard, ulong exceptId = 0)
    {
        ulong highest = 0;
        foreach (var replica in state.GetReplicas(shard))
        {
            highest = replica.WorkerId == exceptId ? highest : Math.Max(highest, replica.HighestAppliedIndex);
        }

        return highest;
    }

    /// <summary>Whether nothing was ever written to a shard: no replica reports progress, although one would know of it.</summary>
    public static bool WasNeverWrittenTo(IPlacementState state, Shard shard) =>
        !state.GetReplicas(shard).Any(replica => replica.HighestAppliedIndex != 0) && state.GetReplicas(shard).Any(replica => CanWitnessWrites(replica));

    /// <summary>Whether a proven replica reports its number of vectors, which allows a comparison with a new replica.</summary>
    public static bool HasReferenceVectorCount(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { VectorCount: not null, IsProven: true });

    /// <summary>Whether all replicas of a shard are recorded as proven.</summary>
    public static bool AreAllProven(IPlacementState state, Shard shard)
    {
        var provenIds = shard.GetProvenIds(state);
        foreach (var id in shard.Replicas)
        {
            if (!provenIds.AsSpan().Contains(id))
            {
                return false;
            }
        }

        return true;
    }

    // A worker reports only the writes since its start, so the witness must be an initial member that has run since
    // before the shard existed. Basic workers never report writes.
    private static bool CanWitnessWrites(in Replica replica) =>
        replica is { IsInitialMember: true, IsLive: true, Worker: { } worker }
        && replica.Shard.Replicas.Contains(worker.Id)
        && ReplicaIndexes.AreTracked(worker)
        && replica.HasRunSinceCreation
        && (worker.Protocol == WorkerProtocol.Extended || BasicWorkers.FindBasicHost(replica.State, replica.Shard) == 0);

    // An initial member that is about to start for the first time was not away. CopyEvidence handles a late start.
    private static bool WasAway(in Replica before) =>
        before is { Worker.IsServing: false } or { HasJustRestarted: true } or { IsHung: true }
        || (before.IsStopped && !(before.AppliedIndex == 0 && before.IsInitialMember && CopyEvidence.WasRegisteredBeforeShardCreation(before)))
        || (before.LeaderView == 0 && before.AppliedIndex == before.State.GetReplica(before.Shard, before.WorkerId).AppliedIndex);

    private static bool IsProvenSender(Replica replica) => replica.HasProof || WasSentAllVectors(replica);

    // The senders were proven when they sent. If the shard has lost all its proofs since, the move proves nothing.
    private static bool WasSentAllVectors(in Replica replica) =>
        replica.WasSentFullSnapshots && replica.State.GetReplicas(replica.Shard).Any(other => other.HasProof);

    // If no replica is proven, all must have the same count. Then none of them is better than the others.
    private static bool HasEqualVectorCount(Replica replica)
    {
        if (replica is not { VectorCount: not null, HasJustRestarted: false })
        {
            return false;
        }

        var replicas = replica.State.GetReplicas(replica.Shard);
        return replicas.Any(other => other.HasProof)
            ? replicas.Any(other => other.IsProven && HaveEqualCounts(replica, other))
            : replica.Shard.Replicas.Length > 1 && !replicas.Any(other => !HaveEqualCounts(replica, other), exceptId: replica.WorkerId);
    }

    // Counts from different moments prove nothing: a replica that started empty could reach an older count through new
    // writes alone.
    private static bool HaveEqualCounts(in Replica replica, in Replica other) =>
        other is { IsLive: true, IsHung: false }
        && other.VectorCount == replica.VectorCount
        && (other.AppliedIndex == replica.AppliedIndex || other.AppliedIndex == 0 || replica.AppliedIndex == 0);
}
