using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Threading;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Appends this leader's entries to the log, and maps each result or exception to a replication outcome.
/// </summary>
internal sealed class EntryWriter(IRaftEngine engine)
{
    /// <summary>Holds entries back during a leadership transfer.</summary>
    public EntryGate Gate { get; } = new();

    /// <inheritdoc cref="RaftNode.ReplicateAsync"/>
    public async Task<ReplicationOutcome> ReplicateAsync(
        ReadOnlyMemory<byte> payload, long term, object? context, CancellationToken cancellationToken)
    {
        if (engine.LeadershipToken.IsCancellationRequested || term != engine.LeadershipTerm)
        {
            return ReplicationOutcome.NotLeader;
        }

        if (!Gate.TryEnter())
        {
            return ReplicationOutcome.NotLeader;
        }

        try
        {
            var entry = new BinaryLogEntry { Content = payload, Term = term, Context = context };
            await engine.ReplicateAsync(entry, cancellationToken);

            // Only the index is known to be applied: after a leader change, it may hold another leader's entry.
            return ReplicationOutcome.IndexApplied;
        }
        catch (Exception e) when (IsRefusalBeforeAppend(e))
        {
            return ReplicationOutcome.NotLeader;
        }
        catch (Exception e) when (IsInterruption(e) || IsLogFailure(e))
        {
            return ReplicationOutcome.Unknown;
        }
        finally
        {
            Gate.Leave();
        }
    }

    /// <summary>Whether this is an exception that the log throws once a flush or the state machine has failed.</summary>
    public static bool IsLogFailure(Exception e) =>
        e is IntegrityException or PendingTaskInterruptedException or ObjectDisposedException or IOException;

    // A NotLeaderException has an inner exception only if leadership was lost after the append had begun.
    private static bool IsRefusalBeforeAppend(Exception e) =>
        e is StaleTermException or NotLeaderException { InnerException: null };

    private static bool IsInterruption(Exception e) =>
        e is NotLeaderException { InnerException: not null } or OperationCanceledException;
}
