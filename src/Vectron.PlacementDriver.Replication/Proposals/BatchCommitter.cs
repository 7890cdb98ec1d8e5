using System.Collections.Immutable;
using DotNext.Buffers;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>Commits a batch of proposals on the leader as one log entry that carries the leader's time.</summary>
internal sealed class BatchCommitter(IConsensus node, ClusterClock clock, Func<PlacementSnapshot> getState, HeartbeatBuffer heartbeats)
{
    /// <summary>Makes the cluster skip shard ids after a restart of all nodes; null if it skips none.</summary>
    public RestartGuard? Restarts { get; init; }

    /// <summary>The cluster's feature level, according to the log entries that this node has applied.</summary>
    public int FeatureLevel => getState().FeatureLevel;

    /// <summary>Appends the proposals to the log, and waits for the result.</summary>
    /// <returns>The result of the attempt and, if the batch was applied, its outcomes and log index.</returns>
    public async Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> CommitAsync(
        ImmutableArray<Proposal> proposals, CancellationToken cancellationToken)
    {
        // Use the term in which this node became leader. The log's term may already be the next leader's term.
        var term = node.LeadershipTerm;
        if (!node.IsLeader)
        {
            return (SendResult.NotAppended, null);
        }

        if (Restarts is null || !Restarts.IsNeededFor(proposals))
        {
            return await AppendAsync(proposals, skip: null, term, cancellationToken);
        }

        if (!await Restarts.TryCatchUpAsync(cancellationToken))
        {
            return (SendResult.NotAppended, null);
        }

        var skip = Restarts.PlanSkip(term);
        var (result, applied) = await AppendAsync(proposals, skip, term, cancellationToken);
        if (applied is not null)
        {
            Restarts.RecordApplied(skip);
        }

        return (result, applied);
    }

    private async Task<(SendResult Result, PendingBatch.AppliedBatch? Applied)> AppendAsync(
        ImmutableArray<Proposal> proposals, Command? skip, long term, CancellationToken cancellationToken)
    {
        // The state machine cannot see buffered heartbeats. If a command needs some, as when a worker registers again,
        // they are put in front of the batch, as one extra proposal.
        var prepared = heartbeats.PrepareForLog(getState(), proposals, clock.NowUnixMs);
        if (skip is not null)
        {
            prepared = prepared.Insert(0, new Proposal(Guid.CreateVersion7(), skip));
        }

        var entry = Encode(new CommandBatch(clock.NowUnixMs, prepared));
        using var span = ReplicationTracing.Source.StartActivity("commit entry");
        span?.SetTag("vectron.term", term);
        span?.SetTag("vectron.proposals", prepared.Length);
        span?.SetTag("vectron.entry.bytes", entry.Length);

        // The state machine stores the outcomes in this object when it applies the entry.
        var pending = new PendingBatch(term, firstProposalId: prepared[0].Id) { TraceSpan = span };
        var replicationOutcome = await node.ReplicateAsync(entry, term, pending, cancellationToken);
        if (pending.Applied is { } applied)
        {
            span?.SetTag("vectron.index", applied.Index);

            // Leave out the outcomes of the extra proposals.
            var callerOutcomes = applied.Outcomes[^proposals.Length..];
            return (SendResult.Applied, applied with { Outcomes = callerOutcomes });
        }

        if (replicationOutcome == ReplicationOutcome.NotLeader)
        {
            return (SendResult.NotAppended, null);
        }

        return (SendResult.Unknown, null);
    }

    // The log keeps the entry in memory for a while, so return an array of the exact size, not the larger buffer.
    private byte[] Encode(CommandBatch batch)
    {
        using var buffer = new PoolingArrayBufferWriter<byte>();
        CommandBatchCodec.Write(batch, FeatureLevel, buffer);
        return buffer.WrittenMemory.ToArray();
    }
}
