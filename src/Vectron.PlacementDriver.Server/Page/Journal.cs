using System.Globalization;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Health;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// The latest events of the cluster: changes that this node saw by comparing states, and decisions from the cluster's
/// history. The journal is bounded and lost on restart, so it is not an audit log.
/// </summary>
internal sealed class Journal
{
    /// <summary>Maximum number of entries.</summary>
    public const int MaxEntries = 500;

    private const int MaxSeededEntries = MaxEntries / 2;

    // If more than this many shards of a collection change leaders at once, a single entry summarizes them.
    private const int MaxIndividualShardEntries = 20;

    private readonly Lock sync = new();
    private readonly Queue<JournalEntry> entries = new();
    private long sequence;

    /// <summary>Compares two states and records what happened between them.</summary>
    public void RecordStateChanges(PlacementSnapshot before, PlacementSnapshot after)
    {
        var changes = StateChanges.Between(before, after);
        lock (sync)
        {
            RecordCollectionChanges(changes, after);
            RecordWorkerChanges(changes, after);
            RecordLeaderChanges(changes, after);
            RecordDecisions(after.History.Entries.Where(entry => entry.Revision > before.Revision));
        }
    }

    /// <summary>Fills a new journal with the latest decisions that are already in the cluster's history.</summary>
    public void SeedFromHistory(PlacementSnapshot state)
    {
        lock (sync)
        {
            RecordDecisions(state.History.Entries.TakeLast(MaxSeededEntries));
        }
    }

    /// <summary>Records a change of this node's role, leader or term.</summary>
    public void RecordRoleChange(RaftNodeStatus before, RaftNodeStatus after, long nowUnixMs)
    {
        if ((before.Role, DescribeLeader(before), before.Term) == (after.Role, DescribeLeader(after), after.Term))
        {
            return;
        }

        lock (sync)
        {
            var leader = DescribeLeader(after);
            var text = $"{leader} in term {after.Term}; node {after.NodeId} is {RoleName.Of(after.Role)}";
            Add(nowUnixMs, "node", FormatId(after.NodeId), text, reason: after.WaitingFor);
        }
    }

    /// <summary>Records the nodes that have stopped or resumed answering.</summary>
    public void RecordReachability(
        IReadOnlyList<MemberReport> before, IReadOnlyList<MemberReport> after, long nowUnixMs)
    {
        lock (sync)
        {
            foreach (var member in after.Where(member => HasReachabilityChanged(member, before)))
            {
                if (IsReachable(member))
                {
                    Add(nowUnixMs, "node", FormatId(member.NodeId), $"node {member.NodeId} is reachable");
                }
                else
                {
                    var reason = $"{member.RaftAddress}: {member.Problem}";
                    Add(nowUnixMs, "node", FormatId(member.NodeId), $"node {member.NodeId} is unreachable", reason);
                }
            }
        }
    }

    /// <summary>Returns the entries after a sequence number, oldest first.</summary>
    public IReadOnlyList<JournalEntry> GetEntriesAfter(long lastSeenSequence)
    {
        lock (sync)
        {
            if (sequence == lastSeenSequence)
            {
                return [];
            }

            return [.. entries.Where(entry => entry.Sequence > lastSeenSequence)];
        }
    }

    private static string DescribeLeader(RaftNodeStatus status)
    {
        // A leader that has lost its majority stops leading a moment before it forgets that it led.
        var hasSteppedDown = status.LeaderNodeId == status.NodeId && status.Role != RaftRole.Leader;
        return status.LeaderNodeId == 0 || hasSteppedDown ? "no leader is known" : $"node {status.LeaderNodeId} leads";
    }

    private static bool HasReachabilityChanged(MemberReport member, IReadOnlyList<MemberReport> before) => before
        .Where(earlier => earlier.NodeId == member.NodeId)
        .Any(earlier => IsReachable(earlier) != IsReachable(member));

    private static bool IsReachable(MemberReport member) => member.Status is not null;

    private void RecordCollectionChanges(StateChanges changes, PlacementSnapshot after)
    {
        foreach (var (previous, collection) in changes.Collections)
        {
            if (collection is null)
            {
                var reason = "its shards stay listed until their workers have dropped them";
                Add(after.ClockUnixMs, "collection", previous!.Name, "deleted", reason);
            }
            else if (previous is null)
            {
                RecordCreation(collection, after);
            }
        }
    }

    private void RecordCreation(Collection collection, PlacementSnapshot after)
    {
        var shardIds = collection.Routes.ShardIds;
        var shards = shardIds.Length == 1 ? "1 shard" : $"{shardIds.Length} shards";
        var text = $"created with {shards}, replication factor {collection.ReplicationFactor}";

        // The reason for the first shard's placement stands for the whole collection.
        var firstShard = after.Shards.GetValueOrDefault(shardIds.FirstOrDefault());
        var reason = firstShard?.PlacementReason ?? "";
        Add(after.ClockUnixMs, "collection", collection.Name, text, reason);
    }

    private void RecordWorkerChanges(StateChanges changes, PlacementSnapshot after)
    {
        foreach (var (previous, current) in changes.Workers)
        {
            if (DescribeWorkerChange(previous, current, after) is { } description)
            {
                var worker = current ?? previous!;
                Add(after.ClockUnixMs, "worker", FormatId(worker.Id), description.Text, description.Reason);
            }
        }
    }

    // Returns null for a change that needs no entry.
    private static (string Text, string Reason)? DescribeWorkerChange(
        Worker? previous, Worker? current, PlacementSnapshot after)
    {
        if (current is null)
        {
            return ("removed", Reason: "");
        }

        if (previous is null)
        {
            return ($"registered at {current.GrpcAddress}", Reason: "");
        }

        var health = HealthOf.Worker(current);
        var previousHealth = HealthOf.Worker(previous);
        if (health != previousHealth)
        {
            var text = $"{HealthNames.Of(previousHealth)} → {HealthNames.Of(health)}";
            return (text, WorkerHealthLog.ExplainHealth(current, after.ClockUnixMs));
        }

        if (previous.GrpcAddress != current.GrpcAddress)
        {
            var text = $"moved from {previous.GrpcAddress} to {current.GrpcAddress}";
            return (text, "it registered again with the same raft address");
        }

        var hasLeftMaintenance = previous.IsInMaintenance && !current.IsInMaintenance;
        if (hasLeftMaintenance && previous.MaintenanceUntilUnixMs <= after.ClockUnixMs)
        {
            return ("its maintenance has run out", Reason: "");
        }

        return null;
    }

    private void RecordLeaderChanges(StateChanges changes, PlacementSnapshot after)
    {
        var changesByCollection = changes.Shards.Where(HasLeaderChanged).ToLookup(change => change.After!.Collection);
        foreach (var group in changesByCollection)
        {
            if (group.Count() > MaxIndividualShardEntries)
            {
                Add(after.ClockUnixMs, "collection", group.Key, $"{group.Count()} shards have new leaders");
                continue;
            }

            foreach (var (previous, current) in group)
            {
                Add(after.ClockUnixMs, "shard", FormatId(current!.Id), DescribeLeaderChange(previous!, current));
            }
        }
    }

    private static bool HasLeaderChanged(EntityChange<Shard> change)
    {
        if (change.Before is null || change.After is null)
        {
            return false;
        }

        return change.Before.LeaderId != change.After.LeaderId;
    }

    private static string DescribeLeaderChange(Shard previous, Shard current)
    {
        var hadLeader = previous.LeaderId != 0;
        return hadLeader
            ? $"leader: worker {previous.LeaderId} → {current.LeaderId} ({current.Collection})"
            : $"worker {current.LeaderId} leads it ({current.Collection})";
    }

    // Adds decisions from the cluster's own history, which includes the reasons.
    private void RecordDecisions(IEnumerable<HistoryEntry> decisions)
    {
        foreach (var entry in decisions.Where(entry => !IsFoundByComparingStates(entry)))
        {
            var kind = entry.Subject.ToString().ToLowerInvariant();
            Add(entry.UnixMs, kind, GetSubjectName(entry), entry.Text);
        }
    }

    // RecordStateChanges finds by itself that a worker or collection came or went, or that a worker's health changed.
    // The history's entries about these events would be duplicates.
    private static bool IsFoundByComparingStates(HistoryEntry entry)
    {
        if (entry.Subject is not (HistorySubject.Worker or HistorySubject.Collection))
        {
            return false;
        }

        // A text without a message code could be about anything, so it is left out too.
        var mayBeAboutArrivalDepartureOrHealth = entry.Text is { MayIndicateStatus: true };
        return mayBeAboutArrivalDepartureOrHealth;
    }

    private static string GetSubjectName(HistoryEntry entry) => entry switch
    {
        { ShardId: not 0 } => FormatId(entry.ShardId),
        { WorkerId: not 0 } => FormatId(entry.WorkerId),
        { Subject: HistorySubject.Collection } => entry.Collection,
        _ => "",
    };

    private void Add(long unixMs, string kind, string subject, string text, string reason = "")
    {
        sequence++;
        entries.Enqueue(new JournalEntry(sequence, unixMs, kind, subject, text, reason));
        if (entries.Count > MaxEntries)
        {
            entries.Dequeue();
        }
    }

    private static string FormatId(ulong id) => id.ToString(CultureInfo.InvariantCulture);
}
