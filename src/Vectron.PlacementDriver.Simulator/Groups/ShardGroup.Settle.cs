namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Simulates the things that take time in a group: elections and catching up.</summary>
internal sealed partial class ShardGroup
{
    /// <summary>Applies all events that are due.</summary>
    public void Settle(DateTimeOffset now)
    {
        if (now < nextDue)
        {
            return;
        }

        nextDue = DateTimeOffset.MaxValue;
        SettleLeader(now);
        SettleData(now);
        ScheduleAt(floor.Settle(Members.Count, memberIds.Count(IsWhole), now));
    }

    private void ScheduleAt(DateTimeOffset moment) => nextDue = moment < nextDue ? moment : nextDue;

    // Re-evaluates the group immediately, after a change that may affect it.
    private void SettleNow(DateTimeOffset now)
    {
        nextDue = now;
        Settle(now);
    }

    private void SettleLeader(DateTimeOffset now)
    {
        var hasQuorum = HasQuorum;
        Formed |= hasQuorum;
        if (Leader != 0 && !(hasQuorum && Members.ContainsKey(Leader) && IsLive(Leader)))
        {
            Leader = 0;
        }

        if (Leader != 0)
        {
            return;
        }

        var candidates = hasQuorum ? memberIds.Where(IsLive).ToArray() : [];
        // Only the candidates with the longest log can win an election.
        var longestLog = candidates.Select(id => AppliedBy(replicas[id])).DefaultIfEmpty().Max();
        candidates = [.. candidates.Where(id => AppliedBy(replicas[id]) == longestLog)];
        if (candidates.Length == 0)
        {
            electionEnds = null;
            ClearKnownLeader();
            return;
        }

        var randomBits = SplitMix.Of(seed ^ (shardId << 20) ^ (term + 1));
        electionEnds ??= now + (timings.Election * (1 + ((randomBits >> 40) / (double)(1 << 24))));
        if (now >= electionEnds)
        {
            electionEnds = null;
            Lead(candidates[randomBits % (ulong)candidates.Length], now);
        }
        else
        {
            ScheduleAt(electionEnds.Value);
        }
    }

    private void SettleData(DateTimeOffset now)
    {
        foreach (var id in memberIds)
        {
            if (replicas.GetValueOrDefault(id) is not { Running: true } replica)
            {
                continue;
            }

            if (!replica.Complete && Leader != 0)
            {
                replica.CompleteAt ??= now + timings.CatchUp;
                replica.Complete = now >= replica.CompleteAt;
                ScheduleAt(replica.Complete ? DateTimeOffset.MaxValue : replica.CompleteAt.Value);
            }

            if (replica is { Complete: true, IsInSync: false } && Leader != 0)
            {
                CatchUp(replica);
            }

            replica.WasComplete |= replica.Complete;
            // A member that starts late also learns the leader, from the leader's heartbeats.
            replica.LeaderSeen = Leader != 0 ? Leader : replica.LeaderSeen;
        }
    }

    // Clears the known leader when no election is possible. During a normal election, members still report the old
    // leader.
    private void ClearKnownLeader()
    {
        foreach (var replica in replicas.Values)
        {
            replica.LeaderSeen = 0;
        }
    }

    private void Lead(ulong id, DateTimeOffset now)
    {
        term++;
        Leader = id;
        if (!replicas[id].IsInSync)
        {
            CatchUp(replicas[id]);
        }

        nextDue = now;
    }

    private void Changed(DateTimeOffset now)
    {
        ConfigChangeId++;
        floor.Changed(now);
        SettleNow(now);
    }
}
