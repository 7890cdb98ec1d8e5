using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Explains why a shard is where it is, why it is not elsewhere, and what it waits for. Pure functions of one state.</summary>
public static class Explainer
{
    /// <summary>Explains a shard.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <param name="candidate">
    /// An optional worker of that state. If given, the answer also explains why the shard is or is not on that worker.
    /// </param>
    public static ShardExplanation Explain(PlacementSnapshot snapshot, Shard shard, Worker? candidate = null)
    {
        var sentences = ImmutableArray.CreateBuilder<string>();
        sentences.Add(DescribeShard(snapshot, shard));
        if (!shard.PlacementReason.IsEmpty)
        {
            sentences.Add($"Initial placement: {shard.PlacementReason}.");
        }

        sentences.AddRange(shard.Hosts.Select(id => DescribeHost(snapshot, shard, id)));
        if (shard.FormerHosts.Where(former => former.WasMember).Select(former => former.WorkerId).ToArray() is [_, ..] formerMembers)
        {
            sentences.Add($"It used to be on {Wording.Workers(formerMembers)}. Former members cannot rejoin it.");
        }

        sentences.AddRange(LoadSentences.Of(snapshot, shard));
        sentences.AddRange(ShardOutlook.Of(snapshot, shard));
        ImmutableArray<Decision> decisions = [];
        if (candidate is not null)
        {
            (var answer, decisions) = ExplainWorker(snapshot, shard, candidate);
            sentences.Add(answer);
        }

        return new ShardExplanation(shard.Id, snapshot.Revision, sentences.ToImmutable(), decisions);
    }

    private static string DescribeShard(PlacementSnapshot snapshot, Shard shard) =>
        Sentence.Of($"Shard {shard.Id} of collection {QuotedText.Of(shard.Collection)} is at epoch {shard.Epoch} on {Wording.Workers(shard.Replicas)}, ")
        + $"{ShardTally.Of(snapshot, shard).Describe()}; "
        + (shard.LeaderId == 0 ? "no leader was reported yet." : Sentence.Of($"worker {shard.LeaderId} leads it."));

    private static string DescribeHost(PlacementSnapshot snapshot, Shard shard, ulong id)
    {
        var worker = snapshot.Workers[id];
        var role = id == shard.JoiningId ? "joining" : id == shard.LeavingId ? "leaving" : id == shard.LeaderId ? "leader" : "follower";
        var zone = worker.Location.Zone.Length == 0 ? "" : $", zone {worker.Location.Zone}";
        var stage = worker.IsDraining ? ", draining" : worker.IsInMaintenance ? ", in maintenance" : "";
        var copy = !shard.Bootstrapped || !shard.Replicas.Contains(id) || worker.IsRetired ? "" : HealthOf.Copy(snapshot, shard, id) switch
        {
            CopyHealth.Unverified => " Its copy is unverified and might lack vectors.",
            CopyHealth.Incomplete => " Its copy is incomplete: a scrub found missing vectors.",
            _ => "",
        };
        return Sentence.Of($"Worker {id} ({role}{zone}{stage}) {DescribeReplica(snapshot, shard, worker)}.{copy}")
            + (FindReasonForNoList(snapshot, worker) is { } reason ? $" It gets no assignment list, {reason}." : "");
    }

    private static string DescribeReplica(PlacementSnapshot snapshot, Shard shard, Worker worker)
    {
        var replica = HealthOf.Replica(snapshot, shard, worker);
        var stopped = $"stopped running it {Wording.Duration(snapshot.ClockUnixMs - worker.StoppedSince(shard.Id))} ago";
        return (HealthOf.Worker(worker), replica) switch
        {
            (WorkerHealth.Retired, _) => "is retired: its disk is lost",
            ((WorkerHealth.Silent or WorkerHealth.Down) and var health, _) =>
                $"is {HealthNames.Of(health)}: its last heartbeat came {Wording.Duration(snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs)} ago",
            (WorkerHealth.Joining, _) => "has restarted and has sent no heartbeat yet",
            (_, ReplicaHealth.Stopped) when !shard.Bootstrapped || worker.Id == shard.JoiningId => "has not started it yet",
            (_, ReplicaHealth.Stopped) => stopped,
            (_, ReplicaHealth.Dead) => stopped + ", so the replica is dead",
            (_, ReplicaHealth.Hung) => "sends heartbeats, but the replica is hung",
            _ => "is " + HealthNames.Of(replica),
        };
    }

    // A worker that gets no list keeps its current shards, and does not learn of any changes.
    private static string? FindReasonForNoList(PlacementSnapshot snapshot, Worker worker) => snapshot.Freeze is not null
        ? null
        : worker.ShowsLaterState == true ? "because it reports a state newer than the driver's"
        : worker.StrangeShardId != 0 ? Sentence.Of($"because it runs shard {worker.StrangeShardId}, which was never given to it")
        : ListSize.IsUndeliverable(snapshot, worker) ? "because its list is longer than the 4 MiB that its client accepts"
        : null;

    private static (string Answer, ImmutableArray<Decision> Decisions) ExplainWorker(
        PlacementSnapshot snapshot, Shard shard, Worker candidate)
    {
        if (shard.IsHost(candidate.Id))
        {
            return (
                snapshot.Freeze is not null ? Sentence.Of($"Worker {candidate.Id} should hold the shard, but gets empty assignment lists while the cluster is frozen.")
                    : FindReasonForNoList(snapshot, candidate) is { } reason ? Sentence.Of($"Worker {candidate.Id} should hold the shard, but gets no assignment list, {reason}.")
                    : Sentence.Of($"Worker {candidate.Id} has the shard in its assignment list."),
                []);
        }

        var context = new PlacementContext(snapshot);
        var question = new PlacementQuestion(context, candidate, shard, MoveKind.Rebalance, FindMostLoadedReplica(context, shard));
        if (FindMostUrgentMove(snapshot, shard) is { } urgent)
        {
            question = question with { Kind = urgent.Kind, SourceId = urgent.SourceId };
        }

        var decisions = DeciderChain.Explain(question);
        return decisions.FirstOrDefault(decision => decision.Verdict != Verdict.Yes) is { } refusal
            ? ($"Not on worker {Sentence.Of($"{candidate.Id}")}{(refusal.Verdict == Verdict.Throttle ? " now" : "")}: {refusal.Sentence}.", decisions)
            : (Sentence.Of($"Worker {candidate.Id} is eligible for this shard and currently holds {context.InFlight.ReplicasOf(candidate)} replicas. When a replica has to move, it goes to the eligible worker with the least load for its capacity."), decisions);
    }

    // The most urgent reason to place a replica on another worker.
    private static (MoveKind Kind, ulong SourceId)? FindMostUrgentMove(PlacementSnapshot snapshot, Shard shard)
    {
        var down = shard.Replicas.FirstOrDefault(id => snapshot.IsDead(shard, id));
        var draining = shard.Replicas.FirstOrDefault(id => snapshot.Workers[id].IsDraining);
        return down != 0 ? (MoveKind.Repair, down)
            : shard.Replicas.Length < shard.ReplicationFactor ? (MoveKind.FillUp, 0)
            : draining != 0 ? (MoveKind.Drain, draining)
            : null;
    }

    private static ulong FindMostLoadedReplica(PlacementContext context, Shard shard) => shard.Replicas
        .OrderByDescending(id => context.State.FindWorker(id) is { } worker ? context.InFlight.ReplicasOf(worker) : 0)
        .ThenBy(id => id)
        .FirstOrDefault();
}
