namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Simulates a group's activities that take time: elections and catching up.</summary>
internal sealed partial class ShardGroup
{
    /// <summary>Applies all events that are due.</summary>
    public void ApplyDueEvents(DateTimeOffset now)
    {
        if (now < nextEventAt)
        {
            return;
        }

        // MaxValue means that no event is scheduled. The calls below schedule the next event, if there is one.
        nextEventAt = DateTimeOffset.MaxValue;
        UpdateLeader(now);
        UpdateReplicas(now);

        // The floor is the minimum number of complete replicas. RaiseIfStable returns when to call it again.
        ScheduleAt(redundancyFloor.RaiseIfStable(Members.Count, memberIds.Count(IsLiveWithoutGaps), now));
    }

    private void ScheduleAt(DateTimeOffset dueAt) => nextEventAt = dueAt < nextEventAt ? dueAt : nextEventAt;

    // Re-evaluates the group immediately, after a change that may affect it.
    private void Reevaluate(DateTimeOffset now)
    {
        nextEventAt = now;
        ApplyDueEvents(now);
    }

    private void UpdateLeader(DateTimeOffset now)
    {
        var hasQuorum = HasQuorum;
        HasFormed |= hasQuorum;
        var keepsLeader = Leader != 0 && hasQuorum && Members.ContainsKey(Leader) && IsLive(Leader);
        if (keepsLeader)
        {
            return;
        }

        Leader = 0;
        var candidates = hasQuorum ? memberIds.Where(IsLive).ToArray() : [];
        // Only the candidates with the longest log can win an election.
        var longestLog = candidates.Select(workerId => GetAppliedCount(replicas[workerId])).DefaultIfEmpty().Max();
        candidates = [.. candidates.Where(workerId => GetAppliedCount(replicas[workerId]) == longestLog)];
        if (candidates.Length == 0)
        {
            electionEndsAt = null;
            ClearKnownLeader();
            return;
        }

        // The seed, the shard and the next term determine the election's winner and its duration. The top 24 bits give
        // a fraction from 0 to 1.
        var randomBits = SplitMix.Of(seed ^ (shardId << 20) ^ (term + 1));
        var randomFraction = (randomBits >> 40) / (double)(1 << 24);
        electionEndsAt ??= now + (timings.ElectionTime * (1 + randomFraction));
        if (now >= electionEndsAt)
        {
            electionEndsAt = null;
            SetLeader(candidates[randomBits % (ulong)candidates.Length], now);
        }
        else
        {
            ScheduleAt(electionEndsAt.Value);
        }
    }

    // A replica's first catch-up takes CatchUpTime, and IsComplete says that this time has passed. From then on, a
    // replica that does not follow the log (IsInSync is false) catches up as soon as there is a leader.
    private void UpdateReplicas(DateTimeOffset now)
    {
        foreach (var workerId in memberIds)
        {
            if (replicas.GetValueOrDefault(workerId) is not { IsRunning: true } replica)
            {
                continue;
            }

            if (!replica.IsComplete && Leader != 0)
            {
                replica.CatchUpEndsAt ??= now + timings.CatchUpTime;
                replica.IsComplete = now >= replica.CatchUpEndsAt;
                ScheduleAt(replica.IsComplete ? DateTimeOffset.MaxValue : replica.CatchUpEndsAt.Value);
            }

            if (replica is { IsComplete: true, IsInSync: false } && Leader != 0)
            {
                CatchUp(replica);
            }

            replica.WasComplete |= replica.IsComplete;
            // A member that starts late also learns the leader, from the leader's heartbeats.
            replica.KnownLeaderId = Leader != 0 ? Leader : replica.KnownLeaderId;
        }
    }

    // Clears the known leader when no election is possible. During a normal election, members still report the old
    // leader.
    private void ClearKnownLeader()
    {
        foreach (var replica in replicas.Values)
        {
            replica.KnownLeaderId = 0;
        }
    }

    private void SetLeader(ulong workerId, DateTimeOffset now)
    {
        term++;
        AppendControlEntry();
        Leader = workerId;
        if (!replicas[workerId].IsInSync)
        {
            CatchUp(replicas[workerId]);
        }

        nextEventAt = now;
    }

    private void OnMembershipChanged(DateTimeOffset now)
    {
        ConfigChangeId = AppendControlEntry();
        redundancyFloor.RecordMembershipChange(now);
        Reevaluate(now);
    }
}
