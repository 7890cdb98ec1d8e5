namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>Simulates a group's activities that take time: elections, and the first copy for an empty disk.</summary>
internal sealed partial class ShardGroup
{
    // When the current election ends; null while there is no election.
    private DateTimeOffset? electionEndsAt;

    // The time of the last call of ApplyDueEvents, which precedes every other call.
    private DateTimeOffset clock;

    // ApplyDueEvents has nothing to do before this time.
    private DateTimeOffset nextEventAt;

    // The Raft term, which grows with each new leader.
    private ulong term;

    // When the current leader took over.
    private DateTimeOffset electedAt;

    /// <summary>Applies all events that are due.</summary>
    public void ApplyDueEvents(DateTimeOffset now)
    {
        clock = now;
        if (now < nextEventAt)
        {
            return;
        }

        // MaxValue means that no event is scheduled. The calls below schedule the next event, if there is one.
        nextEventAt = DateTimeOffset.MaxValue;
        FinishDueInstalls(now);
        UpdateLeader(now);
        UpdateReplicas(now);
        UpdateRedundancyFloor(now);
    }

    private void ScheduleAt(DateTimeOffset dueAt)
    {
        if (dueAt < nextEventAt)
        {
            nextEventAt = dueAt;
        }
    }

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
        var keepsLeader = HasLeader && hasQuorum && IsLiveMember(Leader);
        if (keepsLeader)
        {
            return;
        }

        Leader = NoLeader;
        var candidates = hasQuorum ? FindLiveMembersWithLongestLog() : [];
        if (candidates.Length == 0)
        {
            electionEndsAt = null;

            // Members forget the old leader only if no election is possible. During an election, they still report it.
            ClearKnownLeader();
            return;
        }

        AdvanceElection(candidates, now);
    }

    private ulong[] FindLiveMembersWithLongestLog()
    {
        var liveIds = Array.FindAll(VoterIds, IsLive);
        if (liveIds.Length == 0)
        {
            return [];
        }

        // A member that is installing a snapshot is no candidate, but it refuses to vote for a shorter log.
        var mostWrites = VoterIds.Where(IsRunning).Max(nodeId => CountReceivedWrites(replicas[nodeId]));
        return Array.FindAll(liveIds, nodeId => CountAppliedWrites(replicas[nodeId]) == mostWrites);
    }

    private void ClearKnownLeader()
    {
        foreach (var replica in replicas.Values)
        {
            replica.KnownLeaderId = NoLeader;
        }
    }

    private void AdvanceElection(ulong[] candidates, DateTimeOffset now)
    {
        var randomBits = GetRandomBitsOfNextTerm();
        var duration = timings.ElectionTime * (1 + SplitMix.ToFraction(randomBits));
        electionEndsAt ??= now + duration;
        if (now < electionEndsAt.Value)
        {
            ScheduleAt(electionEndsAt.Value);
            return;
        }

        electionEndsAt = null;
        var winnerId = candidates[randomBits % (ulong)candidates.Length];
        SetLeader(winnerId, now);
    }

    // Returns the same bits throughout one election.
    private ulong GetRandomBitsOfNextTerm()
    {
        const int BitsForTerm = 20;
        var nextTerm = term + 1;
        var electionId = (shardId << BitsForTerm) ^ nextTerm;
        return SplitMix.Of(seed ^ electionId);
    }

    private void SetLeader(ulong nodeId, DateTimeOffset now)
    {
        term++;
        AppendControlEntry();
        Leader = nodeId;
        electedAt = now;
        if (!replicas[nodeId].FollowsLog)
        {
            // The winner has had no leader to follow since it started. No live member has a longer log, so nobody can
            // supply the writes that it missed. They stay missing from its copy.
            StartFollowingLog(replicas[nodeId]);
        }

        // Make the next ApplyDueEvents run, so that the other replicas follow the new leader.
        nextEventAt = now;
    }

    private void UpdateReplicas(DateTimeOffset now)
    {
        foreach (var nodeId in memberIds)
        {
            if (replicas.GetValueOrDefault(nodeId) is not { IsRunning: true } replica)
            {
                continue;
            }

            if (HasLeader)
            {
                FollowLeader(replica, GetFirstCopyTime(nodeId), now);
            }

            replica.HasEverHadCopy |= replica.HasFirstCopy;
        }
    }

    // A founder that has missed only a few writes needs no long copy, however large other shards are.
    private TimeSpan GetFirstCopyTime(ulong nodeId)
    {
        var lacksLittle = InitialMembers.ContainsKey(nodeId) && SnapshotCount == 0;
        var shortTime = GroupTimings.Realistic.CatchUpTime;
        return lacksLittle && shortTime < timings.CatchUpTime ? shortTime : timings.CatchUpTime;
    }

    private void FollowLeader(GroupReplica replica, TimeSpan firstCopyTime, DateTimeOffset now)
    {
        replica.KnownLeaderId = Leader;

        // The first copy, onto an empty disk, always takes time.
        if (!replica.HasFirstCopy)
        {
            replica.FirstCopyEndsAt ??= now + firstCopyTime;
            if (now < replica.FirstCopyEndsAt.Value)
            {
                ScheduleAt(replica.FirstCopyEndsAt.Value);
                return;
            }

            replica.HasFirstCopy = true;
        }

        if (replica.FollowsLog || replica.Install is not null)
        {
            return;
        }

        // A new or restarted replica gets the writes that it missed. Reading them from the log takes no time.
        if (NeedsSlowInstall(replica))
        {
            BeginInstall(replica, now);
        }
        else
        {
            StartFollowingLog(replica);
        }
    }

    // The floor is the minimum number of complete replicas that the driver must keep.
    private void UpdateRedundancyFloor(DateTimeOffset now)
    {
        var nextRaiseAt = redundancyFloor.RaiseIfStable(Members.Count, CompleteReplicaCount, now);
        if (nextRaiseAt is not null)
        {
            ScheduleAt(nextRaiseAt.Value);
        }
    }

    private void OnMembershipChanged(DateTimeOffset now)
    {
        ConfigChangeId = AppendControlEntry();
        redundancyFloor.RecordMembershipChange(now);
        Reevaluate(now);
    }
}
