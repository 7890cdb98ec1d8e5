using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.StateMachine.Shards;

// These members are computed from the stored ones in Shard.cs.
public sealed partial record Shard
{
    /// <summary>The epoch that gateways get: the newest one that the leader is believed to know.</summary>
    [JsonIgnore]
    public ulong RouteEpoch => Published?.Epoch ?? Epoch;

    /// <summary>The replicas at <see cref="RouteEpoch"/>.</summary>
    [JsonIgnore]
    public ImmutableArray<ulong> RouteReplicas => Published?.Replicas ?? Replicas;

    /// <summary>Whether a move is in progress. The move of a retiring shard does not count.</summary>
    [JsonIgnore]
    public bool IsMoving => Move is not null && !Retiring;

    /// <summary>
    /// Whether the shard has yet to take over the keys of other shards. Until then no requests may be routed to it.
    /// </summary>
    [JsonIgnore]
    public bool IsForming => !Origins.IsEmpty;

    /// <summary>
    /// Whether a scrub has yet to compare the replicas after a restore, an import or the end of a freeze. The epoch
    /// shows this, because each of these events raises it by a large increment.
    /// </summary>
    [JsonIgnore]
    public bool NeedsScrub => WasRestoredSince(ScrubbedEpoch ?? 0);

    /// <summary>
    /// Whether a restore, an import or the end of a freeze has raised the epoch by its large increment. The epoch does
    /// not show which of them it was.
    /// </summary>
    internal bool WasRestoredOrImported => WasRestoredSince(epoch: 0);

    /// <summary>Whether a restore, an import or the end of a freeze has followed an epoch.</summary>
    internal bool WasRestoredSince(ulong epoch) => Epoch >= epoch + Restoring.EpochBump.Increment;

    /// <summary>A worker that must run the shard but is not among the replicas yet; 0 for none.</summary>
    [JsonIgnore]
    public ulong JoiningWorkerId => Move is { Phase: MovePhase.Starting } ? Move.TargetId : 0;

    /// <summary>A worker that is no longer among the replicas but may still be a member; 0 for none.</summary>
    [JsonIgnore]
    public ulong LeavingWorkerId => Move is { Phase: MovePhase.Removing } ? Move.SourceId : 0;

    /// <summary>How many workers may be members of the shard's group: the replicas plus any leaving member.</summary>
    [JsonIgnore]
    public int MemberCount => LeavingWorkerId == 0 ? Replicas.Length : Replicas.Length + 1;

    /// <summary>How many of the <see cref="Replicas"/> have a vote.</summary>
    [JsonIgnore]
    public int VoterCount => LearnerId is { } id && IndexOfReplica(id) >= 0 ? Replicas.Length - 1 : Replicas.Length;

    /// <summary>Every worker that is assigned this shard: the replicas, plus any joining or leaving worker.</summary>
    [JsonIgnore]
    public ImmutableArray<ulong> Hosts
    {
        get
        {
            // A move is in one phase at a time, so a shard never has both a leaving and a joining worker.
            var extraHostId = LeavingWorkerId != 0 ? LeavingWorkerId : JoiningWorkerId;
            return extraHostId == 0 ? Replicas : Replicas.Add(extraHostId);
        }
    }

    /// <summary>Whether gateways still get an older epoch than <see cref="Epoch"/>.</summary>
    internal bool HasUnpublishedEpoch => Published is not null;

    /// <summary>
    /// The index of a worker among the members, where a leaving member comes last; -1 if the worker is not a member.
    /// </summary>
    public int IndexOfMember(ulong workerId)
    {
        var position = IndexOfReplica(workerId);
        if (position >= 0)
        {
            return position;
        }

        return IsLeaving(workerId) ? Replicas.Length : -1;
    }

    /// <summary>Whether a worker is assigned this shard.</summary>
    public bool IsHost(ulong workerId) => IndexOfReplica(workerId) >= 0 || IsLeaving(workerId) || IsJoining(workerId);

    /// <summary>Whether a worker used to be assigned this shard.</summary>
    public bool IsFormerHost(ulong workerId)
    {
        foreach (var formerHost in FormerHosts)
        {
            if (formerHost.WorkerId == workerId)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a host is among the <see cref="StartedAsLearners"/>.</summary>
    internal bool BeganAsLearner(ulong workerId) => StartedAsLearners?.Contains(workerId) == true;

    /// <summary>A replica's entry in <see cref="ReportedEpochs"/>; 0 for none.</summary>
    internal ulong GetReportedEpoch(ulong workerId)
    {
        if (ReportedEpochs is not { } epochs)
        {
            return 0;
        }

        var position = Replicas.IndexOf(workerId);
        var hasEntry = position >= 0 && position < epochs.Length;
        return hasEntry ? epochs[position] : 0;
    }

    /// <summary>Whether a worker was removed from the shard's group, and has not become a member again.</summary>
    internal bool IsRemovedMember(ulong workerId)
    {
        foreach (var formerHost in FormerHosts)
        {
            if (formerHost.WasMember && formerHost.WorkerId == workerId)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The position of a worker in <see cref="Replicas"/>; -1 if it is not among them.</summary>
    /// <remarks>For so few replicas, a loop is faster than the library's search.</remarks>
    internal int IndexOfReplica(ulong workerId)
    {
        var replicas = Replicas;
        for (var i = 0; i < replicas.Length; i++)
        {
            if (replicas[i] == workerId)
            {
                return i;
            }
        }

        return -1;
    }

    private bool IsLeaving(ulong workerId) => workerId != 0 && workerId == LeavingWorkerId;

    private bool IsJoining(ulong workerId) => workerId != 0 && workerId == JoiningWorkerId;
}
